"""Networks that must not overlap, because the cloud routes between them."""

from collections.abc import Collection, Iterator, Sequence
from ipaddress import IPv4Network

from clickhouse_byoc.infra.config.section import Finding

TAILNET = IPv4Network("100.64.0.0/10")
UsedRange = tuple[IPv4Network, tuple[str | int, ...], str]
"""A network, its path in the configuration, and what uses it."""


def overlaps(taken: Sequence[UsedRange], sections: Collection[str]) -> Iterator[Finding]:
    """Reports networks in these sections that overlap an earlier one.

    CIDR blocks never overlap partially, so only blocks that contain each other are compared."""
    order = sorted(range(len(taken)), key=lambda at: (taken[at][0], at))
    around: list[int] = []
    for at in order:
        cidr = taken[at][0]
        around = [each for each in around if taken[each][0].overlaps(cidr)]
        for each in around:
            path, (other, other_path, owner) = taken[max(at, each)][1], taken[min(at, each)]
            if path[0] in sections:
                yield Finding(
                    path,
                    f"overlaps {other} ({owner})",
                    "Use networks that do not overlap",
                    (other_path,),
                )
        around.append(at)
