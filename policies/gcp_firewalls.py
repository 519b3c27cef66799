"""Inbound rules of firewalls in Google Cloud."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.cidrs import open_ranges
from clickhouse_byoc.policies.rule import Check, Props
from clickhouse_byoc.policies.shapes import as_list, at, is_on


def closed_to_world(port: int, what: str) -> Check:
    def check(props: Props) -> Iterator[str]:
        """By default, a rule is inbound and enabled."""
        if at(props, "direction") == "EGRESS" or is_on(at(props, "disabled")):
            return
        for cidr in open_ranges(as_list(at(props, "sourceRanges"))):
            if any(covers(block, port) for block in as_list(at(props, "allows"))):
                yield f"{what} (port {port}) accepts connections from {cidr}."

    return check


def covers(block: Mapping[str, Any], port: int) -> bool:
    """A block without ports allows every port."""
    if block["protocol"] not in {"tcp", "all", "6"}:
        return False
    ports = as_list(block.get("ports"))
    return not ports or any(_within(port, str(entry)) for entry in ports)


def _within(port: int, entry: str) -> bool:
    first, _, last = entry.partition("-")
    return int(first) <= port <= int(last or first)
