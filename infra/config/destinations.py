"""Networks and ports that servers and pipes may connect to."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from ipaddress import IPv4Network
from typing import TYPE_CHECKING, Annotated, Any

from pydantic import AfterValidator, BeforeValidator, Field

from clickhouse_byoc.contract.destinations import MAX_PORT, Destination, PortRange
from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig

DESCRIPTION = (
    "Networks and TCP ports that servers and pipes may connect to, such as Kafka brokers and"
    " databases. Port 443 is always open"
)
LINK_LOCAL = IPv4Network("169.254.0.0/16")
MAX_PORT_ENTRIES = 16
"""The limit per address. AWS's agent keeps 24 and drops the rest, and other rules need up to 8."""


def _port(value: Any) -> int | str:
    try:
        ports = PortRange.parse(value)
    except ValueError:
        right = f"Use a port from 1 to {MAX_PORT}, such as 5432, or a range such as 9092-9094"
        raise wrong("is not a port or a range of ports", right) from None
    return ports.first if ports.first == ports.last else str(ports)


def _reachable_network(network: IPv4Network) -> IPv4Network:
    if network.subnet_of(LINK_LOCAL):
        raise wrong(
            "is link-local, where nodes have their metadata service",
            "Use the network of the source",
        )
    return network


DestinationName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z]([a-z0-9-]{0,18}[a-z0-9])?",
            "is not a valid name",
            "Use 1 to 20 lower-case letters, digits and hyphens, beginning with a letter",
        )
    ),
]


class DestinationConfig(Section):
    name: DestinationName = Field(description="Name of the entry", examples=["kafka"])
    cidrs: tuple[Annotated[Cidr, AfterValidator(_reachable_network)], ...] = Field(
        min_length=1,
        description="Networks of the source. For Kafka, include the addresses that all brokers"
        " advertise",
        examples=[["192.168.8.0/24"]],
    )
    ports: tuple[Annotated[str | int, BeforeValidator(_port)], ...] = Field(
        min_length=1,
        description="TCP ports, or ranges such as 9092-9094",
        examples=[[9092]],
    )


def destinations_of(config: AnyConfig) -> tuple[Destination, ...]:
    return tuple(
        Destination(
            name=each.name,
            networks=tuple(dict.fromkeys(each.cidrs)),
            ports=tuple(dict.fromkeys(map(PortRange.parse, each.ports))),
        )
        for each in config.destinations
    )


def destinations_in(networks: Sequence[IPv4Network], config: AnyConfig) -> tuple[Destination, ...]:
    """Returns the parts of destinations that are in these networks. An entry for the whole internet
    is not meant for a peer."""
    found = []
    for each in destinations_of(config):
        shared = (
            max(own, other, key=lambda network: network.prefixlen)
            for own in each.networks
            for other in networks
            if own.prefixlen and own.overlaps(other)
        )
        if inside := tuple(dict.fromkeys(shared)):
            found.append(replace(each, networks=inside))
    return tuple(found)


def check_destinations(config: AnyConfig) -> Iterator[Finding]:
    destinations = destinations_of(config)
    names = [each.name for each in destinations]
    for index, destination in enumerate(destinations):
        if destination.name in names[:index]:
            yield Finding(("destinations", index, "name"), "is used twice", "Use a unique name")
        count, network = max(
            (len(ports_in(each, destinations)), each) for each in destination.networks
        )
        if count > MAX_PORT_ENTRIES:
            yield Finding(
                ("destinations", index, "ports"),
                f"opens {network} with {count} ports and ranges, including those of other entries",
                f"Use {MAX_PORT_ENTRIES} or fewer: a range such as 9092-9094 counts as one",
            )


def ports_in(network: IPv4Network, destinations: tuple[Destination, ...]) -> set[PortRange]:
    """A network also gets the ports of the networks that contain it."""
    return {
        ports
        for each in destinations
        if any(map(network.subnet_of, each.networks))
        for ports in each.ports
    }
