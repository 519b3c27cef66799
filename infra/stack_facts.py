"""Plain values from a stack file, for callers that do not know the configuration."""

from ipaddress import IPv4Network, collapse_addresses
from pathlib import Path
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config import ConfigError, load_file
from clickhouse_byoc.infra.config.aws.private_link import private_dns_name
from clickhouse_byoc.infra.config.aws.storage import Removal
from clickhouse_byoc.infra.config.gcp import private_service_connect
from clickhouse_byoc.infra.config.gcp.network import NetworkConfig, zones_of
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.gcp.storage import Removal as GcpRemoval
from clickhouse_byoc.infra.config.platform import SharedEndpointsConfig
from clickhouse_byoc.infra.config.stack import StackConfig
from clickhouse_byoc.operations.deployments.stack_facts import StackFacts


def stack_facts(file: Path) -> StackFacts:
    try:
        config = load_file(file)
    except ConfigError as error:
        raise InvalidRequestError(str(error)) from None
    return gcp_facts(config) if isinstance(config, GcpStackConfig) else aws_facts(config)


def aws_facts(config: StackConfig) -> StackFacts:
    network, endpoints = config.network, config.endpoints
    has_link = endpoints.domain is not None and endpoints.private_link is not None
    return StackFacts(
        name=config.name,
        cloud=config.cloud.value,
        region=config.region,
        account=config.account,
        tags=config.tags,
        vpc_cidr=str(network.cidr),
        zones=network.zones,
        keeps_data=config.storage.removal is Removal.GUARDED,
        own_vpc=network.vpc.id if network.vpc else None,
        private_subnets=tuple(network.vpc.private_subnets.values()) if network.vpc else (),
        private_link_domain=private_dns_name(config) if has_link else None,
        **load_balancers(endpoints),
    )


def gcp_facts(config: GcpStackConfig) -> StackFacts:
    network, offered = config.network, config.endpoints.private_service_connect
    return StackFacts(
        name=config.name,
        cloud=config.cloud.value,
        region=config.region,
        account=config.project,
        tags=config.labels,
        vpc_cidr=str(whole_range(network)),
        zones=zones_of(config),
        keeps_data=config.storage.removal is GcpRemoval.GUARDED,
        own_vpc=network.vpc.name if network.vpc else None,
        private_subnets=(network.vpc.subnetwork,) if network.vpc else (),
        pod_ranges=(network.vpc.pods_range,) if network.vpc else (),
        host_project=network.vpc.host_project if network.vpc else None,
        private_link_domain=private_service_connect.private_dns_name(config) if offered else None,
        **load_balancers(config.endpoints),
    )


def whole_range(network: NetworkConfig) -> IPv4Network:
    """The range that the nodes, pods and Services fill together; else that of the nodes."""
    ranges = (network.cidr, network.pods_cidr, network.services_cidr)
    first, *others = collapse_addresses(ranges)
    return network.cidr if others else first


def load_balancers(endpoints: SharedEndpointsConfig) -> dict[str, Any]:
    has_ingress = endpoints.domain is not None
    return {
        "domain": endpoints.domain,
        "has_private_load_balancer": has_ingress and endpoints.private,
        "has_public_load_balancer": has_ingress and bool(endpoints.public_source_ranges),
    }
