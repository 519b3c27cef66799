"""Address ranges."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from ipaddress import IPv4Network, IPv6Network, ip_network

Network = IPv4Network | IPv6Network
Block = tuple[int, int, int]
"""IP version, prefix length and the bits of the prefix."""


def overlap(first: str, second: str) -> bool:
    """Ranges of different IP versions never overlap."""
    return ip_network(first, strict=False).overlaps(ip_network(second, strict=False))


def is_inside(inner: str, outer: str) -> bool:
    one, other = ip_network(inner, strict=False), ip_network(outer, strict=False)
    return one.version == other.version and one.subnet_of(other)  # type: ignore[arg-type]


def is_everything(cidr: str) -> bool:
    return ip_network(cidr, strict=False).prefixlen == 0


def open_ranges(cidrs: Iterable[str]) -> list[str]:
    return [cidr for cidr in cidrs if is_everything(cidr)]


class Ranges:
    """Ranges that are searched for overlaps without comparing all pairs.

    A range is read when a search first reaches it: one that is unknown during a preview does not
    hide the overlaps before it.
    """

    def __init__(self, cidrs: Iterable[str] = ()) -> None:
        self._unread = iter(cidrs)
        self._count = 0
        self._exact: dict[Block, list[int]] = defaultdict(list)
        self._within: dict[Block, list[int]] = defaultdict(list)

    def add(self, cidr: str) -> None:
        blocks = enclosing_blocks(cidr)
        self._exact[blocks[0]].append(self._count)
        for block in blocks:
            self._within[block].append(self._count)
        self._count += 1

    def find_overlaps(self, cidr: str) -> Iterator[int]:
        """Positions of the ranges that overlap this one, in order."""
        if self._count:
            own, *wider = enclosing_blocks(cidr)
            found = [place for block in wider for place in self._exact.get(block, ())]
            yield from sorted([*found, *self._within.get(own, ())])
        for other in self._unread:
            place, overlaps = self._count, overlap(cidr, other)
            self.add(other)
            if overlaps:
                yield place


def enclosing_blocks(cidr: str) -> list[Block]:
    """The range itself, then each wider one that contains it."""
    network = ip_network(cidr, strict=False)
    address, size = int(network.network_address), network.max_prefixlen
    return [
        (network.version, length, address >> (size - length))
        for length in range(network.prefixlen, -1, -1)
    ]
