"""Connections with other networks: peerings, and Private Service Connect."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

import pulumi
from pulumi_gcp import compute

from clickhouse_byoc.components.errors import ComponentError
from clickhouse_byoc.components.gcp.network import Subnet
from clickhouse_byoc.components.gcp.peering import PeerFirewall, Peering, PeeringArgs
from clickhouse_byoc.components.gcp.private_service_connect import (
    NatSubnetwork,
    NatSubnetworkArgs,
    PrivateServiceConnect,
    PrivateServiceConnectArgs,
)
from clickhouse_byoc.infra.config.destinations import destinations_in
from clickhouse_byoc.infra.config.gcp.peering import PeeringConfig
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp import scope
from clickhouse_byoc.infra.nesting import nested_name


def create_peerings(
    config: GcpStackConfig, subnet: Subnet, opts: pulumi.ResourceOptions
) -> Mapping[str, Peering]:
    made: dict[str, Peering] = {}
    for peering in config.peering:
        project = peering.project or config.project
        made[peering.name] = Peering(
            nested_name(f"peering-{peering.name}", opts),
            PeeringArgs(
                name=peering.name,
                network=subnet.network,
                peer=f"projects/{project}/global/networks/{peering.network}",
                both_sides=peering.both_sides,
                after=tuple(made.values()),
                firewall=peer_firewall(config, peering) if peering.admit_servers else None,
            ),
            opts,
        )
    return made


def peer_firewall(config: GcpStackConfig, peering: PeeringConfig) -> PeerFirewall:
    """A connection has the address of its pod or of its node, depending on GKE's masquerading."""
    return PeerFirewall(
        prefix=scope.scope(config).prefix,
        source_ranges=(str(config.network.cidr), str(config.network.pods_cidr)),
        destinations=destinations_in(peering.cidrs, config),
    )


def create_private_service_connect(
    config: GcpStackConfig,
    subnet: Subnet,
    address: pulumi.Output[str] | None,
    provider: pulumi.ProviderResource,
    parent: pulumi.Resource | None = None,
) -> PrivateServiceConnect | None:
    """`address` is that of the ingress's private load balancer."""
    offered = config.endpoints.private_service_connect
    if offered is None:
        return None
    assert address is not None
    opts = pulumi.ResourceOptions(parent=parent, providers=[provider])
    of = scope.scope(config)
    if offered.subnetwork is None:
        nat = NatSubnetworkArgs(scope=of, network=subnet.network, cidr=str(offered.cidr))
        place: pulumi.Input[str] = NatSubnetwork(
            nested_name("private-service-nat", opts), nat, opts
        ).subnetwork
    else:
        place = pulumi.Output.from_input(subnet.subnetwork).apply(
            lambda nodes: f"{nodes.rpartition('/')[0]}/{offered.subnetwork}"
        )
    return PrivateServiceConnect(
        nested_name("private-service", opts),
        PrivateServiceConnectArgs(
            scope=of,
            load_balancer=find_load_balancer(config, address, provider),
            accepted_projects=offered.accepted_projects,
            connection_limit=offered.connection_limit,
            nat_subnetwork=place,
        ),
        opts,
    )


def find_load_balancer(
    config: GcpStackConfig, address: pulumi.Output[str], provider: pulumi.ProviderResource
) -> pulumi.Output[str]:
    """GKE names the forwarding rule, but the program chose its address. Skipped until the load
    balancer has it, so that the first preview makes no API call."""
    rules = compute.get_forwarding_rules_output(
        project=config.project,
        region=address.apply(lambda _: config.region),
        opts=pulumi.InvokeOutputOptions(provider=provider),
    ).rules
    return pulumi.Output.all(rules, address).apply(lambda found: rule_at(found[1], found[0]))


def rule_at(address: str, rules: Sequence[Any]) -> str:
    link = link_at(address, rules)
    if link is None:
        raise ComponentError(
            f"no load balancer has the address {address!r} yet: run the same command again"
        )
    return link


def link_at(address: str, rules: Iterable[Any]) -> str | None:
    for rule in rules:
        at = rule["ip_address"] if isinstance(rule, dict) else rule.ip_address
        if at == address:
            return str(rule["self_link"] if isinstance(rule, dict) else rule.self_link)
    return None
