"""The networks and ports that servers and pipes may connect to, and the check of a source.

A network policy drops packets without an answer. The check turns that timeout into a message.
"""

import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network, IPv6Address, ip_address
from urllib.parse import urlsplit

from clickhouse_byoc.errors import InvalidRequestError

KEY = "byoc:destinations"
FACT = "destinations"
"""Key in the ConfigMap that describes the deployment. It is absent while the list is empty."""
OPEN_PORT = 443
"""Servers reach every address on this port, because object storage has no fixed addresses."""
METADATA_SERVICE = IPv4Address("169.254.169.254")
MAX_PORT = 65535
SCHEME_PORTS = {"http": 80, "https": 443}
BROKER = re.compile(r"(?<![\w.-])([A-Za-z0-9][\w.-]*):(\d{1,5})/(?:\d+|bootstrap)\b")
"""Matches a broker in librdkafka's messages: HOST:PORT/ID."""

Resolver = Callable[[str], Sequence[IPv4Address] | None]
"""The addresses of a host name as the cluster sees them. Empty if the name does not exist, and None
if that is not known."""


class DestinationError(InvalidRequestError):
    """Servers cannot connect to this address."""


@dataclass(frozen=True)
class PortRange:
    first: int
    """The lowest port."""
    last: int
    """The highest port, which may equal `first`."""

    @classmethod
    def parse(cls, text: int | str) -> PortRange:
        """Parses a text such as 5432 or 9092-9094, or raises ValueError."""
        found = re.fullmatch(r"([0-9]{1,5})(?: *- *([0-9]{1,5}))?", str(text).strip())
        first, last = (int(found[1]), int(found[2] or found[1])) if found else (0, 0)
        if not 1 <= first <= last <= MAX_PORT:
            raise ValueError(f"{text!r} is not a port or a range of ports")
        return cls(first, last)

    def __contains__(self, port: int) -> bool:
        return self.first <= port <= self.last

    def __str__(self) -> str:
        return str(self.first) if self.first == self.last else f"{self.first}-{self.last}"


@dataclass(frozen=True, kw_only=True)
class Destination:
    """Allows each of the TCP ports in each of the networks."""

    name: str
    """Names the destination in messages."""
    networks: tuple[IPv4Network, ...]
    """The networks that may be reached."""
    ports: tuple[PortRange, ...]
    """The TCP ports that may be reached."""

    def __post_init__(self) -> None:
        if not self.networks or not self.ports:  # in a network policy, an empty list means all
            raise ValueError(f"destination {self.name!r} needs at least one network and one port")

    def has_port(self, port: int) -> bool:
        return any(port in each for each in self.ports)

    def has_address(self, address: IPv4Address) -> bool:
        return any(address in each for each in self.networks)


@dataclass(frozen=True)
class Address:
    """The address of a source: a broker, a database or a bucket."""

    host: str
    port: int

    @classmethod
    def parse(cls, text: str, default_port: int | None = None) -> Address:
        """Parses HOST, HOST:PORT or a URL. The error omits the text, which may hold a password."""
        text = text.strip()
        try:
            url = urlsplit(text if "//" in text else f"//{text}")
            host, port = url.hostname, url.port
        except ValueError:
            host, port = None, None
        if host and port is None:
            port = SCHEME_PORTS.get(url.scheme, default_port)
        if not host or not port or re.search(r"[\s,]", host):
            raise InvalidRequestError(
                "The address of the source lacks a valid host or port.",
                "Write it as HOST:PORT, such as db.example.com:5432.",
            )
        return cls(host, port)

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


def check_source(
    destinations: Sequence[Destination], source: Address, resolve: Resolver | None = None
) -> None:
    """Raises DestinationError if network policies drop connections to the source.

    Outside the cluster, pass no resolver: a private name is unknown there, or has other addresses.
    Only the port of a name is checked then.
    """
    written = literal_address(source.host)
    if isinstance(written, IPv6Address):
        raise DestinationError(
            f"Servers cannot connect to {source}: the cluster has no IPv6.",
            f"Use an IPv4 address or a host name, in a network of {KEY}.",
        )
    if written == METADATA_SERVICE:
        raise DestinationError(
            f"Servers may not connect to {source}, the metadata service of their node.",
            f"Use the address of the source. {KEY} cannot open this one.",
        )
    if source.port == OPEN_PORT:
        return
    with_port = [each for each in destinations if each.has_port(source.port)]
    if not with_port:
        raise refusal(source, f"no entry of {KEY} has port {source.port}", written)
    addresses = (written,) if written else resolve(source.host) if resolve else None
    if addresses is not None and not addresses:
        raise DestinationError(
            f"Servers cannot connect to {source}: the cluster's DNS does not know {source.host}.",
            "Check the name. A private DNS zone must be shared with the deployment's network."
            f" Or use an address in a network of {KEY}.",
        )
    # A client may pick any address of a name, so one that is blocked makes the source unreliable.
    for address in addresses or ():
        if not any(each.has_address(address) for each in with_port):
            networks = ", ".join(str(network) for each in with_port for network in each.networks)
            reason = f"{KEY} opens port {source.port} only in {networks}"
            raise refusal(
                source, reason if written else f"it is at {address}, and {reason}", address
            )


def check_advertised(
    destinations: Sequence[Destination], kafka_errors: str, resolve: Resolver | None = None
) -> None:
    """Checks the brokers that a Kafka client names in its errors. After its first connection, it
    uses the addresses that the brokers advertise, which nobody else has seen."""
    for host, port in dict.fromkeys(BROKER.findall(kafka_errors)):
        try:
            check_source(destinations, Address(host, int(port)), resolve)
        except DestinationError as error:
            raise DestinationError(
                error.problem,
                f"{error.remedy} Kafka clients connect to every broker at the address in its"
                " advertised.listeners, so the list must include all of those.",
            ) from error


def literal_address(host: str) -> IPv4Address | IPv6Address | None:
    try:
        return ip_address(host)
    except ValueError:
        return None


def refusal(source: Address, reason: str, address: IPv4Address | None) -> DestinationError:
    network = f"{address}/32" if address else "NETWORK"
    return DestinationError(
        f"Servers may not connect to {source}: {reason}.",
        f"Add {{name: NAME, cidrs: [{network}], ports: [{source.port}]}} to {KEY} in the stack"
        " file, and run `byoc up`.",
    )


def destinations_fact(destinations: Iterable[Destination]) -> str:
    return json.dumps(
        [
            {
                "name": each.name,
                "cidrs": list(map(str, each.networks)),
                "ports": list(map(str, each.ports)),
            }
            for each in destinations
        ]
    )


def destinations_from(facts: Mapping[str, str]) -> tuple[Destination, ...]:
    return tuple(
        Destination(
            name=each["name"],
            networks=tuple(map(IPv4Network, each["cidrs"])),
            ports=tuple(map(PortRange.parse, each["ports"])),
        )
        for each in json.loads(facts.get(FACT, "[]"))
    )
