"""The deployment's virtual network, or subnets of an existing one, and its peerings."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from ipaddress import IPv4Network
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.azure.identifiers import NetworkId, ResourceId, SubnetId
from clickhouse_byoc.infra.config.azure.node_pools import agent_pools
from clickhouse_byoc.infra.config.azure.regions import WITHOUT_NAT_V2
from clickhouse_byoc.infra.config.cidr import Cidr, private_network
from clickhouse_byoc.infra.config.destinations import DestinationName
from clickhouse_byoc.infra.config.networks import TAILNET, UsedRange, overlaps
from clickhouse_byoc.infra.config.section import Finding, Section, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

RESERVED_BY_AKS = IPv4Network("172.30.0.0/15")
NOT_FOR_NODES = 6
"""Azure's five addresses in each subnet, and the private load balancer."""
POD_ADDRESSES_PER_NODE = 256


def prefix_between(largest: int, smallest: int) -> AfterValidator:
    def check(network: IPv4Network) -> IPv4Network:
        if not largest <= private_network(network).prefixlen <= smallest:
            raise wrong(f"is a /{network.prefixlen}", f"Use a /{largest} to /{smallest}")
        if network.overlaps(RESERVED_BY_AKS):
            raise wrong(f"overlaps {RESERVED_BY_AKS}, which AKS reserves", "Use another range")
        return network

    return AfterValidator(check)


class Egress(StrEnum):
    NAT_GATEWAY = "natGateway"
    ROUTE_TABLE = "routeTable"


class NatSku(StrEnum):
    STANDARD_V2 = "StandardV2"
    STANDARD = "Standard"


class OwnNetworkConfig(Section):
    """The ranges in network.cidr and apiCidr must be those of the subnets."""

    nodes_subnet: SubnetId = Field(
        description="Resource ID of the subnet for nodes. It needs the service endpoints"
        " Microsoft.Storage and Microsoft.KeyVault"
    )
    api_subnet: SubnetId = Field(
        description="Resource ID of the subnet for the API server, delegated to"
        " Microsoft.ContainerService/managedClusters"
    )
    egress: Egress = Field(
        Egress.NAT_GATEWAY,
        description="How the nodes' subnet reaches the internet: its NAT gateway, or its route"
        " table with a default route to your firewall",
    )

    @property
    def network(self) -> str:
        return self.nodes_subnet.rpartition("/subnets/")[0]


class NetworkConfig(Section):
    cidr: Annotated[Cidr, prefix_between(16, 27)] = Field(
        IPv4Network("10.0.0.0/22"),
        description="Addresses of nodes and private load balancers, /16 to /27. Cannot change after"
        " creation",
    )
    api_cidr: Annotated[Cidr, prefix_between(24, 28)] = Field(
        IPv4Network("10.0.4.0/28"),
        description="Addresses of the API server, /24 to /28. Cannot change after creation",
    )
    pods_cidr: Annotated[Cidr, prefix_between(9, 22)] = Field(
        IPv4Network("10.244.0.0/16"),
        description="Addresses of pods, /9 to /22, which only the cluster sees. A node takes a /24",
    )
    services_cidr: Annotated[Cidr, prefix_between(16, 26)] = Field(
        IPv4Network("10.0.32.0/20"), description="Addresses of Kubernetes Services, /16 to /26"
    )
    vpc: OwnNetworkConfig | None = Field(
        None,
        description="Subnets of your existing virtual network, which is not changed. If not set,"
        " the deployment creates a network",
    )
    nat_addresses: int = Field(
        1,
        ge=1,
        le=16,
        description="Number of public addresses from which nodes and pods reach the internet; each"
        " has 64,512 ports",
    )
    nat_sku: NatSku | None = Field(
        None,
        description="Type of the NAT gateway; by default StandardV2, which survives the loss of a"
        " zone, where the region has it. A change interrupts egress, and changes its addresses",
    )


class PeeringConfig(Section):
    """A peering is connected once both networks have one."""

    name: DestinationName = Field(description="Name of the peering", examples=["applications"])
    network: NetworkId = Field(description="Resource ID of the virtual network to peer with")
    cidrs: tuple[Cidr, ...] = Field(
        min_length=1,
        description="Ranges of that network that may connect. Azure adds the routes",
        examples=[["192.168.0.0/16"]],
    )
    both_sides: bool = Field(
        False,
        description="Create the peering in the other network as well. The identity that applies the"
        " deployment needs Network Contributor there. If not set, its owner does that",
    )


def nat_sku(config: AzureStackConfig) -> NatSku:
    usual = NatSku.STANDARD if config.region in WITHOUT_NAT_V2 else NatSku.STANDARD_V2
    return config.network.nat_sku or usual


def check_ranges(config: AzureStackConfig) -> Iterator[Finding]:
    return overlaps(tuple(used_ranges(config)), {"network", "endpoints", "peering"})


def used_ranges(config: AzureStackConfig) -> Iterator[UsedRange]:
    network, link = config.network, config.endpoints.private_link
    yield network.cidr, ("network", "cidr"), "this deployment's nodes"
    yield network.api_cidr, ("network", "apiCidr"), "its API server"
    yield network.pods_cidr, ("network", "podsCidr"), "its pods"
    yield network.services_cidr, ("network", "servicesCidr"), "its Services"
    if link is not None:
        yield link.cidr, ("endpoints", "privateLink", "cidr"), "connections over Private Link"
    if config.tailscale.enabled:
        yield TAILNET, ("tailscale", "enabled"), "the tailnet"
    for index, peering in enumerate(config.peering):
        for position, cidr in enumerate(peering.cidrs):
            yield cidr, ("peering", index, "cidrs", position), f"peering {peering.name}"


def check_room(config: AzureStackConfig) -> Iterator[Finding]:
    """Nodes without addresses never start."""
    network = config.network
    pools = agent_pools(config.cluster.node_pools)
    needed = sum(each.max_nodes + each.pool.max_surge for each in pools)
    for key, room in (
        ("cidr", network.cidr.num_addresses - NOT_FOR_NODES),
        ("podsCidr", network.pods_cidr.num_addresses // POD_ADDRESSES_PER_NODE),
    ):
        if room < needed:
            yield Finding(
                ("network", key),
                f"has room for {room} nodes, but the node pools grow to {needed}, including those"
                " that upgrades add",
                "Use a larger range, or fewer nodes",
                also=(("cluster", "nodePools"),),
            )


def check_own_network(config: AzureStackConfig) -> Iterator[Finding]:
    own, link = config.network.vpc, config.endpoints.private_link
    if own is None:
        return
    nodes = ("network", "vpc", "nodesSubnet")
    if ResourceId.parse(own.nodes_subnet).subscription != config.subscription:
        right = f"Use a subnet in {config.subscription}: AKS cannot use others"
        yield Finding(nodes, "is in another subscription", right, (("subscription",),))
    taken = [own.nodes_subnet.lower()]
    for path, subnet in (
        (("network", "vpc", "apiSubnet"), own.api_subnet),
        (("endpoints", "privateLink", "subnet"), link.subnet if link else None),
    ):
        if subnet is None:
            continue
        if subnet.lower() in taken or not subnet.lower().startswith(f"{own.network.lower()}/"):
            right = f"Use a subnet of its own in {own.network}"
            yield Finding(path, "is not another subnet of the nodes' network", right, (nodes,))
        taken.append(subnet.lower())
    for key, is_set in (
        (("peering",), bool(config.peering)),
        (("network", "natAddresses"), "nat_addresses" in config.network.model_fields_set),
        (("network", "natSku"), "nat_sku" in config.network.model_fields_set),
    ):
        if is_set:
            yield Finding(
                key,
                "although network.vpc is set, and the deployment does not change your network",
                "Remove it, and set it up with your network",
                also=(("network", "vpc"),),
            )


def check_peering(config: AzureStackConfig) -> Iterator[Finding]:
    for key in ("name", "network"):
        values = [getattr(peering, key).lower() for peering in config.peering]
        for index, value in enumerate(values):
            if value in values[:index]:
                right = "Use one peering with a unique name for each network"
                yield Finding(("peering", index, key), "is used twice", right)
