"""Plain values from a stack file, for callers that do not know the configuration."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from ipaddress import IPv4Network, collapse_addresses
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config import ConfigError, load_file
from clickhouse_byoc.infra.config.aws.private_link import private_dns_name
from clickhouse_byoc.infra.config.aws.storage import Removal as AwsRemoval
from clickhouse_byoc.infra.config.azure.endpoints import LINK_SUBDOMAIN
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.gcp import private_service_connect
from clickhouse_byoc.infra.config.gcp.network import NetworkConfig, zones_of
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.platform import SharedEndpointsConfig
from clickhouse_byoc.infra.config.removal import Removal
from clickhouse_byoc.infra.config.stack import AwsStackConfig


@dataclass(frozen=True, kw_only=True)
class StackFacts:
    name: str
    cloud: str
    region: str
    account: str
    tags: Mapping[str, str]
    vpc_cidr: str
    zones: tuple[str, ...]
    keeps_data: bool
    """Whether the buckets with data survive the deletion of the deployment."""
    own_vpc: str | None
    """ID of the customer's VPC. None: the deployment creates one."""
    private_subnets: tuple[str, ...]
    pod_ranges: tuple[str, ...] = ()
    """The pod ranges of a customer's own network on Google Cloud."""
    host_project: str | None = None
    """The host project of a shared VPC on Google Cloud."""
    domain: str | None
    """Without a domain, there are no load balancers."""
    has_private_load_balancer: bool
    has_public_load_balancer: bool
    private_link_domain: str | None
    """Parent of the host names of services over private link. None: it is switched off."""


def stack_facts(file: Path) -> StackFacts:
    """Raises InvalidRequestError if the stack file is not valid."""
    try:
        config = load_file(file)
    except ConfigError as error:
        raise InvalidRequestError(str(error)) from None
    return FACTS[config.cloud](config)


def aws_facts(config: AwsStackConfig) -> StackFacts:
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
        keeps_data=config.storage.removal is AwsRemoval.GUARDED,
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
        keeps_data=config.storage.removal is Removal.GUARDED,
        own_vpc=network.vpc.name if network.vpc else None,
        private_subnets=(network.vpc.subnetwork,) if network.vpc else (),
        pod_ranges=(network.vpc.pods_range,) if network.vpc else (),
        host_project=network.vpc.host_project if network.vpc else None,
        private_link_domain=private_service_connect.private_dns_name(config) if offered else None,
        **load_balancers(config.endpoints),
    )


def azure_facts(config: AzureStackConfig) -> StackFacts:
    network, link = config.network, config.endpoints.private_link
    own, domain = network.vpc, config.endpoints.domain
    subnets = (own.nodes_subnet, own.api_subnet, link.subnet if link else None) if own else ()
    return StackFacts(
        name=config.name,
        cloud=config.cloud.value,
        region=config.region,
        account=config.subscription,
        tags=config.tags,
        vpc_cidr=str(enclosing_range(network.cidr, network.api_cidr)),
        zones=tuple(sorted({zone for pool in config.cluster.node_pools for zone in pool.zones})),
        keeps_data=config.storage.removal is Removal.GUARDED,
        own_vpc=own.network if own else None,
        private_subnets=tuple(each.rpartition("/")[2] for each in subnets if each),
        private_link_domain=f"{LINK_SUBDOMAIN}.{domain}" if link and domain else None,
        **load_balancers(config.endpoints),
    )


def kubernetes_facts(config: KubernetesStackConfig) -> StackFacts:
    return StackFacts(
        name=config.name,
        cloud=config.cloud.value,
        region=config.region,
        account=config.cluster.context,
        tags={},
        vpc_cidr="",
        zones=(),
        keeps_data=True,
        own_vpc=None,
        private_subnets=(),
        private_link_domain=None,
        **load_balancers(config.endpoints),
    )


FACTS: Mapping[Cloud, Callable[[Any], StackFacts]] = {
    Cloud.AWS: aws_facts,
    Cloud.GCP: gcp_facts,
    Cloud.AZURE: azure_facts,
    Cloud.KUBERNETES: kubernetes_facts,
}


def enclosing_range(nodes: IPv4Network, api: IPv4Network) -> IPv4Network:
    """Returns the supernet of the nodes' range if it contains the API server's, else that range."""
    return nodes.supernet() if api.subnet_of(nodes.supernet()) else nodes


def whole_range(network: NetworkConfig) -> IPv4Network:
    """Returns the range that nodes, pods and Services fill together, or else the nodes' range."""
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
