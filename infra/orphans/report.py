"""Leftovers as text or JSON."""

import dataclasses
from typing import Any

from clickhouse_byoc.infra.orphans.scan import Scan


def as_document(found: Scan) -> dict[str, Any]:
    return {
        "orphans": [dataclasses.asdict(each) for each in found.orphans],
        "unknown": [dataclasses.asdict(each) for each in found.unknown],
    }


def lines(name: str, found: Scan) -> list[str]:
    """Each resource with the command that deletes it, in an order that works."""
    if found.is_clean:
        return [f"{name}: nothing is left outside the state"]
    said = []
    if found.orphans:
        things = (
            "1 resource is" if len(found.orphans) == 1 else f"{len(found.orphans)} resources are"
        )
        said.append(f"{name}: {things} left in the account. Run these commands in order:")
    for each in found.orphans:
        said += [f"# {each.kind}: {each.id} ({each.why})", each.remove]
    if found.unknown:
        said.append(f"{name}: could not be checked, so resources may remain:")
        said += [f"# {each.kind}: {each.why}" for each in found.unknown]
    return said
