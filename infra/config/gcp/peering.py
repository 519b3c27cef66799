"""Peerings of the deployment's network."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pydantic import Field

from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.destinations import destinations_in
from clickhouse_byoc.infra.config.gcp.identifiers import ProjectId, ResourceName
from clickhouse_byoc.infra.config.networks import TAILNET, UsedRange, overlaps
from clickhouse_byoc.infra.config.section import Finding, Section

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig


class PeeringConfig(Section):
    """A peering is active once both networks have one."""

    name: ResourceName = Field(description="Name of the peering", examples=["applications"])
    network: ResourceName = Field(
        description="Name of the network to peer with", examples=["applications"]
    )
    project: ProjectId | None = Field(
        None, description="Project of that network; this deployment's project by default"
    )
    cidrs: tuple[Cidr, ...] = Field(
        min_length=1,
        description="Ranges of that network that may connect. Google Cloud adds the routes",
        examples=[["192.168.0.0/16"]],
    )
    both_sides: bool = Field(
        False,
        description="Create the peering in the other network as well. The account that applies the"
        " deployment needs roles/compute.networkAdmin there. If not set, its owner does that",
    )
    admit_servers: bool = Field(
        False,
        description="Create firewall rules in the other network that admit this deployment to the"
        " destinations there. The account that applies the deployment needs"
        " roles/compute.securityAdmin there",
    )


def check_peering(config: GcpStackConfig) -> Iterator[Finding]:
    if config.peering and config.network.vpc is not None:
        yield Finding(
            ("peering",),
            "although network.vpc is set, and the deployment does not change your network",
            "Remove it, and create the peering with your network",
            also=(("network", "vpc"),),
        )
    yield from check_duplicates(config)
    for index, peering in enumerate(config.peering):
        if peering.admit_servers and not destinations_in(peering.cidrs, config):
            yield Finding(
                ("peering", index, "admitServers"),
                "has no effect while no destination is in the ranges of the peering",
                "Add the source to byoc:destinations, or remove this key",
                also=(("destinations",), ("peering", index, "cidrs")),
            )
    # `check_ranges` compares the deployment's own three ranges.
    yield from overlaps(tuple(used_ranges(config)), {"endpoints", "peering"})


def used_ranges(config: GcpStackConfig) -> Iterator[UsedRange]:
    """Google Cloud refuses a peering between networks with the same addresses."""
    network, offered = config.network, config.endpoints.private_service_connect
    yield network.cidr, ("network", "cidr"), "this deployment's nodes"
    yield network.pods_cidr, ("network", "podsCidr"), "its pods"
    yield network.services_cidr, ("network", "servicesCidr"), "its Services"
    if offered is not None:
        path = ("endpoints", "privateServiceConnect", "cidr")
        yield offered.cidr, path, "connections over Private Service Connect"
    if config.tailscale.enabled:
        yield TAILNET, ("tailscale", "enabled"), "the tailnet"
    for index, peering in enumerate(config.peering):
        for position, cidr in enumerate(peering.cidrs):
            yield cidr, ("peering", index, "cidrs", position), f"peering {peering.name}"


def check_duplicates(config: GcpStackConfig) -> Iterator[Finding]:
    names = [peering.name for peering in config.peering]
    places = [(peering.project, peering.network) for peering in config.peering]
    for index, (name, place) in enumerate(zip(names, places, strict=True)):
        if name in names[:index]:
            yield Finding(("peering", index, "name"), "is used twice", "Use a unique name")
        if place in places[:index]:
            yield Finding(
                ("peering", index, "network"),
                f"already has a peering, {names[places.index(place)]}",
                "Use one peering for a network, with all of its ranges",
            )
