"""What clients use to reach a deployment: peerings, the public address and DNS records."""

from collections.abc import Sequence
from dataclasses import dataclass

import pulumi
from pulumi_azure import dns, network

from clickhouse_byoc.components.azure.group import Group, named_child
from clickhouse_byoc.components.azure.network import ZONES
from clickhouse_byoc.permissions.azure.names import ResourceId

TTL_S = 300


@dataclass(frozen=True, kw_only=True)
class PeeringArgs:
    group: Group
    name: str
    network: pulumi.Input[str]
    ranges: Sequence[str]
    """The address ranges of this network. The peer learns of a new one only when it is
    synchronized."""
    peer: str
    peer_provider: pulumi.ProviderResource | None = None
    """The provider for the peer's subscription, or None if the peer's owner creates that side."""


class Peering(pulumi.ComponentResource):
    peering_id: pulumi.Output[str]

    def __init__(
        self, name: str, args: PeeringArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:azure:Peering", name, None, opts)
        own = pulumi.Output.from_input(args.network)
        ours = network.VirtualNetworkPeering(
            name,
            name=args.name,
            resource_group_name=args.group.name,
            virtual_network_name=own.apply(lambda id_: ResourceId.parse(id_).names[0]),
            remote_virtual_network_id=args.peer,
            opts=named_child(self),
        )
        if args.peer_provider is not None:
            peer = ResourceId.parse(args.peer)
            network.VirtualNetworkPeering(
                f"{name}-back",
                name=args.group.scope.group,
                resource_group_name=peer.group,
                virtual_network_name=peer.names[0],
                remote_virtual_network_id=own,
                triggers={"ranges": ",".join(args.ranges)},
                opts=named_child(self, ours).merge(
                    pulumi.ResourceOptions(provider=args.peer_provider)
                ),
            )
        self.peering_id = ours.id
        self.register_outputs({"peering_id": ours.id})


@dataclass(frozen=True, kw_only=True)
class EndpointArgs:
    group: Group
    private_address: str | None
    """The value is None for the public endpoint, which reserves an address."""
    hosts: tuple[str, ...] = ()
    dns_zone: str | None = None
    """Resource ID of the zone for the records of the hosts; None to create none."""
    dns_provider: pulumi.ProviderResource | None = None
    """The provider for the DNS zone's subscription."""


class Endpoint(pulumi.ComponentResource):
    """The address of a load balancer that AKS creates later, and the names that lead to it."""

    reserved: network.PublicIp | None = None

    def __init__(
        self, name: str, args: EndpointArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:azure:Endpoint", name, None, opts)
        address: pulumi.Input[str] | None = args.private_address
        if address is None:
            self.reserved = network.PublicIp(
                name,
                name=args.group.scope.public_address_name,
                allocation_method="Static",
                sku="Standard",
                zones=ZONES,
                **args.group.placement,
                opts=named_child(self),
            )
            address = self.reserved.ip_address
        if args.dns_zone is not None:
            zone = ResourceId.parse(args.dns_zone)
            for host in args.hosts:
                dns.ARecord(
                    f"{name}-{host}",
                    name=host.removesuffix(f".{zone.names[0].lower()}"),
                    zone_name=zone.names[0],
                    resource_group_name=zone.group,
                    ttl=TTL_S,
                    records=[address],
                    tags=args.group.own_tags,
                    opts=named_child(self).merge(
                        pulumi.ResourceOptions(provider=args.dns_provider)
                    ),
                )
        self.register_outputs({"address": address})
