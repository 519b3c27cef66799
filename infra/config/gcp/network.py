"""The deployment's network: ranges for nodes, pods and Services, or an existing network."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from ipaddress import IPv4Network
from itertools import combinations
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.cidr import Cidr, private_network
from clickhouse_byoc.infra.config.gcp.addresses import (
    nodes_for_machines,
    nodes_for_pods,
    prefix_for,
)
from clickhouse_byoc.infra.config.gcp.identifiers import ProjectId, ResourceName
from clickhouse_byoc.infra.config.gcp.regions import REGION_ZONES, zone_names
from clickhouse_byoc.infra.config.section import AnyCase, Finding, Section, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

MIN_ZONES = 3
DOCKER = IPv4Network("172.17.0.0/16")


def _prefix_between(largest: int, smallest: int) -> AfterValidator:
    def check(network: IPv4Network) -> IPv4Network:
        if not largest <= network.prefixlen <= smallest:
            raise wrong(f"is a /{network.prefixlen}", f"Use a /{largest} to /{smallest}")
        if network.overlaps(DOCKER):
            raise wrong(f"overlaps {DOCKER}, which nodes use themselves", "Use another range")
        return network

    return AfterValidator(check)


NodeCidr = Annotated[Cidr, AfterValidator(private_network), _prefix_between(16, 27)]
PodCidr = Annotated[Cidr, AfterValidator(private_network), _prefix_between(9, 23)]
ServiceCidr = Annotated[Cidr, AfterValidator(private_network), _prefix_between(16, 26)]


class FlowLogs(StrEnum):
    ALL = "all"
    SAMPLED = "sampled"
    NONE = "none"


class OwnNetworkConfig(Section):
    """The ranges in network.cidr, podsCidr and servicesCidr must be those of the subnetwork."""

    name: ResourceName = Field(description="Name of the network", examples=["shared-network"])
    subnetwork: ResourceName = Field(
        description="Name of the subnetwork in the deployment's region", examples=["clickhouse"]
    )
    pods_range: ResourceName = Field(
        description="Name of its secondary range for pods", examples=["pods"]
    )
    services_range: ResourceName = Field(
        description="Name of its secondary range for Services", examples=["services"]
    )
    host_project: ProjectId | None = Field(
        None, description="Project of a shared VPC; the deployment's own project by default"
    )


class NetworkConfig(Section):
    cidr: NodeCidr = Field(
        IPv4Network("10.0.0.0/22"),
        description="Addresses of nodes and private load balancers, /16 to /27. Cannot change after"
        " creation",
    )
    pods_cidr: PodCidr = Field(
        IPv4Network("10.0.16.0/20"),
        description="Addresses of pods, /9 to /23. A node takes twice cluster.maxPodsPerNode,"
        " rounded up to a power of two: a /20 has room for 64 nodes with 32 pods each",
    )
    services_cidr: ServiceCidr = Field(
        IPv4Network("10.0.32.0/20"), description="Addresses of Kubernetes Services, /16 to /26"
    )
    vpc: OwnNetworkConfig | None = Field(
        None,
        description="Your existing network or shared VPC, which is not changed. It needs Private"
        " Google Access and a route to the internet. If not set, the deployment creates a network",
    )
    zones: tuple[Annotated[str, AnyCase], ...] = Field(
        (),
        description="Three zones of the region or more; the first three by default",
        examples=[["europe-west4-a", "europe-west4-b", "europe-west4-c"]],
    )
    nat_addresses: int = Field(
        1,
        ge=1,
        le=16,
        description="Number of public addresses from which nodes and pods reach the internet; each"
        " has 64,512 ports",
    )
    flow_logs: FlowLogs = Field(
        FlowLogs.SAMPLED, description="Connections to log: all, sampled (half of them) or none"
    )


def check_ranges(config: GcpStackConfig) -> Iterator[Finding]:
    network = config.network
    ranges = (
        ("cidr", network.cidr),
        ("podsCidr", network.pods_cidr),
        ("servicesCidr", network.services_cidr),
    )
    for (first, one), (second, other) in combinations(ranges, 2):
        if one.overlaps(other):
            yield Finding(
                ("network", second),
                f"overlaps network.{first}, {one}",
                "Use a range that overlaps no other",
                also=(("network", first),),
            )


def check_room(config: GcpStackConfig) -> Iterator[Finding]:
    """Nodes without addresses never start, and the ranges cannot shrink or move later."""
    network, cluster = config.network, config.cluster
    needed = sum(pool.max_nodes + pool.max_surge for pool in cluster.node_pools)
    also = (("cluster", "nodePools"), ("cluster", "maxPodsPerNode"))
    said = f"but the node pools grow to {needed}, including those that upgrades add"
    for_pods = nodes_for_pods(network.pods_cidr, cluster.max_pods_per_node)
    if for_pods < needed:
        prefix = prefix_for(needed, cluster.max_pods_per_node)
        yield Finding(
            ("network", "podsCidr"),
            f"has room for {for_pods} nodes, {said}",
            f"Use a /{prefix} or larger, fewer nodes, or a smaller cluster.maxPodsPerNode",
            also,
        )
    if nodes_for_machines(network.cidr) < needed:
        yield Finding(
            ("network", "cidr"),
            f"has room for {nodes_for_machines(network.cidr)} nodes, {said}",
            "Use a larger range, or fewer nodes",
            also,
        )


def check_zones(config: GcpStackConfig) -> Iterator[Finding]:
    zones, region = config.network.zones, config.region
    if region not in REGION_ZONES or not zones:
        return
    path, also, offered = ("network", "zones"), (("region",),), zone_names(region)
    for index, zone in enumerate(zones):
        if zone not in offered:
            right = f"Use one of {', '.join(offered)}"
            yield Finding((*path, index), f"is not a zone of {region}", right, also)
        elif zone in zones[:index]:
            yield Finding((*path, index), "is listed twice", "List each zone once", also)
    if len(set(zones)) < MIN_ZONES:
        right = f"Use three zones or more, such as {', '.join(offered[:3])}"
        yield Finding(path, "has fewer than three zones", right, also)


def zones_of(config: GcpStackConfig) -> tuple[str, ...]:
    return config.network.zones or zone_names(config.region)[:MIN_ZONES]
