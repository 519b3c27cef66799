"""The network layer: a virtual network whose only way out is its NAT gateway."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Network

import pulumi
from pulumi_azure import network

from clickhouse_byoc.components.azure.group import Group, named_child

NODES, API, LINK = "nodes", "api", "private-link"
ZONES = ["1", "2", "3"]
SERVICE_ENDPOINTS = ["Microsoft.KeyVault", "Microsoft.Storage"]
"""These endpoints let the firewalls of storage accounts and vaults recognize the nodes' subnet."""
NAT_IDLE_TIMEOUT_MINUTES = 20
"""By default, the gateway forgets a connection that waits 4 minutes for a query's result."""
AKS_DELEGATION: network.SubnetDelegationArgsDict = {
    "name": "aks",
    "service_delegation": {
        "name": "Microsoft.ContainerService/managedClusters",
        "actions": ["Microsoft.Network/virtualNetworks/subnets/join/action"],
    },
}


@dataclass(frozen=True, kw_only=True)
class Subnets:
    """The subnets in use, whether the deployment's own or the customer's."""

    network: pulumi.Input[str]
    ids: Mapping[str, pulumi.Input[str]]
    """The keys are NODES, API and, if there is one, LINK."""
    nat_addresses: tuple[pulumi.Output[str], ...] = ()
    egress: tuple[pulumi.Resource, ...] = field(default=())
    """Nodes can start only after these."""


@dataclass(frozen=True, kw_only=True)
class NetworkArgs:
    group: Group
    ranges: Mapping[str, IPv4Network]
    """The keys are NODES, API and optionally LINK."""
    nat_addresses: int = 1
    nat_sku: str = "StandardV2"


class Network(pulumi.ComponentResource):
    subnets: Subnets

    def __init__(
        self, name: str, args: NetworkArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:azure:Network", name, None, opts)
        group = args.group
        created = network.VirtualNetwork(
            name,
            name=group.scope.name,
            address_spaces=[str(cidr) for cidr in args.ranges.values()],
            **group.placement,
            opts=named_child(self),
        )
        ids = {
            purpose: network.Subnet(
                f"{name}-{purpose}",
                name=purpose,
                resource_group_name=group.name,
                virtual_network_name=created.name,
                address_prefixes=[str(cidr)],
                default_outbound_access_enabled=False,
                service_endpoints=SERVICE_ENDPOINTS if purpose == NODES else None,
                delegations=[AKS_DELEGATION] if purpose == API else None,
                private_link_service_network_policies_enabled=purpose != LINK,
                opts=named_child(self),
            ).id
            for purpose, cidr in args.ranges.items()
        }
        addresses, egress = self._create_nat(f"{name}-nat", args, ids[NODES])
        self.subnets = Subnets(network=created.id, ids=ids, nat_addresses=addresses, egress=egress)
        self.register_outputs({"network": created.id})

    def _create_nat(
        self, name: str, args: NetworkArgs, subnet: pulumi.Output[str]
    ) -> tuple[tuple[pulumi.Output[str], ...], tuple[pulumi.Resource, ...]]:
        group = args.group
        gateway = network.NatGateway(
            name,
            name=f"{group.scope.name}-nat",
            sku_name=args.nat_sku,
            idle_timeout_in_minutes=NAT_IDLE_TIMEOUT_MINUTES,
            **group.placement,
            opts=named_child(self),
        )
        addresses = [
            network.PublicIp(
                f"{name}-{number}",
                name=f"{group.scope.name}-nat-{number}",
                allocation_method="Static",
                sku=args.nat_sku,
                zones=ZONES,
                **group.placement,
                opts=named_child(self),
            )
            for number in range(1, args.nat_addresses + 1)
        ]
        attached: list[pulumi.Resource] = [
            network.NatGatewayPublicIpAssociation(
                f"{name}-{number}",
                nat_gateway_id=gateway.id,
                public_ip_address_id=address.id,
                opts=named_child(self),
            )
            for number, address in enumerate(addresses, 1)
        ]
        route = network.SubnetNatGatewayAssociation(
            name, subnet_id=subnet, nat_gateway_id=gateway.id, opts=named_child(self, *attached)
        )
        return tuple(address.ip_address for address in addresses), (*attached, route)
