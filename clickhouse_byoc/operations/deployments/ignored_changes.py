"""Excludes changes to properties that the program ignores.

For example, an autoscaler that resizes a node group causes no drift.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import ReadOnlyDocument
    from clickhouse_byoc.operations.deployments.deployment import Deployment

Ignored = Mapping[str, Sequence[str]]
"""Property paths by URN."""
SEGMENT = re.compile(r"""\["((?:[^"\\]|\\.)*)"\]|\[(\*|\d+)\]|([^.\[\]]+)""")
ANY = "*"


def read_ignored(deployment: Deployment) -> Ignored:
    return ignored_paths(deployment.state().get("resources") or ())


def ignored_paths(resources: Iterable[ReadOnlyDocument]) -> Ignored:
    return {
        str(each["urn"]): tuple(each["ignoreChanges"])
        for each in resources
        if each.get("ignoreChanges")
    }


def all_ignored(paths: Sequence[str], ignored: Sequence[str]) -> bool:
    """Returns False if the changed paths are unknown."""
    return bool(paths) and all(any(within(path, one) for one in ignored) for path in paths)


def within(path: str, outer: str) -> bool:
    """Returns whether `path` is `outer` or part of it."""
    inside, around = segments(path), segments(outer)
    return len(inside) >= len(around) and all(
        wanted in (ANY, found) for found, wanted in zip(inside, around, strict=False)
    )


def segments(path: str) -> list[str]:
    """Splits `a.b[0]["c.d"]` into a, b, 0 and c.d."""
    return [quoted or index or name for quoted, index, name in SEGMENT.findall(path)]
