"""CIDR blocks in the configuration, and what is wrong with one."""

from ipaddress import IPv4Network, ip_network
from typing import Annotated, Any

from pydantic import BeforeValidator, PlainSerializer, WithJsonSchema

from clickhouse_byoc.infra.config.section import wrong

MIN_LIKELY_PREFIX = 16
PRIVATE_RANGES = tuple(
    IPv4Network(cidr) for cidr in ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")
)


def _network(value: Any) -> Any:
    if isinstance(value, IPv4Network) or not isinstance(value, str):
        return value
    value = "/".join(".".join(map(str.strip, part.split("."))) for part in value.split("/"))
    try:
        network = ip_network(value, strict=False)
    except ValueError:
        raise wrong("is not a valid network", "Use a CIDR block such as 10.0.0.0/16") from None
    if not isinstance(network, IPv4Network):
        raise wrong("is an IPv6 network", "Use an IPv4 CIDR block such as 10.0.0.0/16")
    if "/" not in value:
        raise wrong("has no prefix length", f"Use a CIDR block such as {likely_network(network)}")
    if str(network.network_address) != value.split("/")[0]:
        raise wrong(f"has host bits set after its /{network.prefixlen} prefix", f"Use {network}")
    return network


def likely_network(address: IPv4Network) -> str:
    """Guesses the prefix: /16 for 10.40.0.0, /32 for 198.51.100.7."""
    octets = str(address.network_address).split(".")
    while len(octets) > MIN_LIKELY_PREFIX // 8 and octets[-1] == "0":
        octets.pop()
    return f"{address.network_address}/{8 * len(octets)}"


Cidr = Annotated[
    IPv4Network,
    BeforeValidator(_network),
    PlainSerializer(str, return_type=str),
    WithJsonSchema({"type": "string", "format": "cidr"}),
]


def is_private(network: IPv4Network) -> bool:
    return any(network.subnet_of(private) for private in PRIVATE_RANGES)


def private_network(network: IPv4Network) -> IPv4Network:
    if not is_private(network):
        raise wrong(
            "is not private",
            "Use a network inside 10.0.0.0/8, 172.16.0.0/12 or 192.168.0.0/16",
        )
    return network
