"""The network of a deployment, its peerings, and the addresses of its load balancers."""

from collections.abc import Iterator
from ipaddress import IPv4Network

import pulumi

from clickhouse_byoc.components.azure.cloud import private_address
from clickhouse_byoc.components.azure.connections import (
    Endpoint,
    EndpointArgs,
    Peering,
    PeeringArgs,
)
from clickhouse_byoc.components.azure.group import Group
from clickhouse_byoc.components.azure.network import API, LINK, NODES, Network, NetworkArgs, Subnets
from clickhouse_byoc.infra.azure.provider import Providers
from clickhouse_byoc.infra.cluster_layers import private_hosts, public_hosts
from clickhouse_byoc.infra.config.azure.network import nat_sku
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.permissions.azure.names import ResourceId


def ranges(config: AzureStackConfig) -> dict[str, IPv4Network]:
    """Returns the address ranges of the subnets."""
    link = config.endpoints.private_link
    offered = {} if link is None else {LINK: link.cidr}
    return {NODES: config.network.cidr, API: config.network.api_cidr, **offered}


def create_network(config: AzureStackConfig, group: Group, opts: pulumi.ResourceOptions) -> Subnets:
    network, link = config.network, config.endpoints.private_link
    if (own := network.vpc) is not None:
        offered = {LINK: link.subnet} if link and link.subnet else {}
        ids = {NODES: own.nodes_subnet, API: own.api_subnet, **offered}
        nodes = pulumi.Output.from_input(own.nodes_subnet)  # the library passes outputs
        return Subnets(network=nodes.apply(lambda id_: id_.rpartition("/subnets/")[0]), ids=ids)
    args = NetworkArgs(
        group=group,
        ranges=ranges(config),
        nat_addresses=network.nat_addresses,
        nat_sku=nat_sku(config).value,
    )
    return Network(nested_name("network", opts), args, opts).subnets


def create_peerings(
    config: AzureStackConfig,
    group: Group,
    subnets: Subnets,
    providers: Providers,
    opts: pulumi.ResourceOptions,
) -> dict[str, Peering]:
    return {
        peering.name: Peering(
            nested_name(f"peering-{peering.name}", opts),
            PeeringArgs(
                group=group,
                name=peering.name,
                network=subnets.network,
                ranges=[str(cidr) for cidr in ranges(config).values()],
                peer=peering.network,
                peer_provider=providers.of(ResourceId.parse(peering.network).subscription)
                if peering.both_sides
                else None,
            ),
            opts,
        )
        for peering in config.peering
    }


def create_endpoints(
    config: AzureStackConfig, group: Group, providers: Providers, opts: pulumi.ResourceOptions
) -> Iterator[Endpoint]:
    endpoints, zone = config.endpoints, config.endpoints.dns_zone
    if endpoints.domain is None:
        return
    dns_provider = None if zone is None else providers.of(ResourceId.parse(zone).subscription)
    for exposure, is_wanted, address, hosts in (
        ("public", bool(endpoints.public_source_ranges), None, public_hosts),
        ("private", endpoints.private, private_address(config.network.cidr), private_hosts),
    ):
        if is_wanted:
            args = EndpointArgs(
                group=group,
                private_address=address,
                hosts=hosts(config),
                dns_zone=zone,
                dns_provider=dns_provider,
            )
            yield Endpoint(nested_name(f"endpoint-{exposure}", opts), args, opts)
