"""The deployment's VPC."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from ipaddress import IPv4Network
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.aws.egress import Egress, HubConfig
from clickhouse_byoc.infra.config.aws.interface_endpoints import InterfaceEndpoint
from clickhouse_byoc.infra.config.aws.own_vpc import OwnVpcConfig
from clickhouse_byoc.infra.config.cidr import Cidr, private_network
from clickhouse_byoc.infra.config.section import AnyCase, Finding, Section, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

SERVICE_NETWORKS = (IPv4Network("172.20.0.0/16"), IPv4Network("10.100.0.0/16"))
"""The ranges that EKS itself chooses from."""
SMALLEST_PREFIX, LARGEST_PREFIX = 22, 16


class FlowLogTraffic(StrEnum):
    ALL = "all"
    REJECT = "reject"
    NONE = "none"


def _vpc_network(network: IPv4Network) -> IPv4Network:
    if network.prefixlen > SMALLEST_PREFIX:
        larger = network.supernet(new_prefix=SMALLEST_PREFIX)
        raise wrong("is smaller than a /22", f"Use a /16 to /22, such as {larger}")
    if network.prefixlen < LARGEST_PREFIX:
        first = next(network.subnets(new_prefix=LARGEST_PREFIX))
        raise wrong("is larger than a /16, the AWS limit", f"Use a /16 to /22, such as {first}")
    return network


VpcCidr = Annotated[Cidr, AfterValidator(private_network), AfterValidator(_vpc_network)]


class NetworkConfig(Section):
    cidr: VpcCidr = Field(
        IPv4Network("10.0.0.0/16"),
        description="Address range of the VPC, /16 to /22. Cannot change after creation",
    )
    vpc: OwnVpcConfig | None = Field(
        None,
        description="Your existing VPC, which is not changed. If not set, the deployment"
        " creates a VPC",
    )
    zones: tuple[Annotated[str, AnyCase], ...] = Field(
        (),
        description="Three to six availability zones, by name or by ID (use1-az1 is the same"
        " zone in every account). Required for a deployment. Add new zones at the"
        " end, so that subnets keep their addresses",
        examples=[["us-east-1a", "us-east-1b", "us-east-1c"]],
    )
    egress: Egress = Field(
        Egress.NAT_PER_ZONE,
        description="Egress to the internet: natPerZone, singleNat (cheaper, but if its zone"
        " fails, the others lose access), hub (the transit gateway in network.hub),"
        " none, or own (the routes of network.vpc)",
    )
    hub: HubConfig | None = Field(
        None, description="Transit gateway for all egress, with egress: hub"
    )
    interface_endpoints: tuple[InterfaceEndpoint, ...] = Field(
        (),
        description="AWS services that get a private address in every zone. S3 always has an"
        " endpoint",
    )
    flow_logs: FlowLogTraffic = Field(
        FlowLogTraffic.ALL, description="Connections to log: all, reject or none"
    )


def check_service_cidr(config: AwsStackConfig) -> Iterator[Finding]:
    if config.cluster.service_cidr.overlaps(config.network.cidr):
        apart = next(each for each in SERVICE_NETWORKS if not each.overlaps(config.network.cidr))
        yield Finding(
            ("cluster", "serviceCidr"),
            f"overlaps the VPC's {config.network.cidr}",
            f"Use a private network outside the VPC, such as {apart}, or change network.cidr",
            also=(("network", "cidr"),),
        )
