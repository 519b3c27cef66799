"""Networks that stand for all pods, where network policies do not match pods by address."""

from collections.abc import Iterable
from ipaddress import IPv4Network, collapse_addresses, ip_network


def includes_all_pods(cidrs: Iterable[str], pod_cidr: str | None) -> bool:
    """A part of the range does not count: no selector could admit exactly its pods."""
    if not pod_cidr:
        return False
    networks = (ip_network(cidr, strict=False) for cidr in cidrs)
    merged = collapse_addresses(each for each in networks if isinstance(each, IPv4Network))
    return any(IPv4Network(pod_cidr).subnet_of(each) for each in merged)
