"""Choose the parts of a table that together hold every row that any replica has, once.

Keeper gave out the block numbers in the names of parts, so they mean the same on all replicas: two
parts either share no row, or one covers the other.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby

from clickhouse_byoc.warehouses.server.parts import Part, part_from, uncovered_parts

PATCH = "patch-"
MAX_SHOWN = 3


@dataclass(frozen=True, kw_only=True)
class Holding:
    """The parts of a table on one replica."""

    rows: Mapping[str, int]
    """Row count of each active part, by name."""
    outdated: Collection[str] = ()
    detached: Collection[str] = ()
    unreadable: Collection[str] = ()
    """Parts with a column that the table has no name for, as after an unfinished RENAME COLUMN."""


@dataclass(frozen=True, kw_only=True)
class Piece:
    """Neighbouring parts of one partition that reach the recovered table in the same way."""

    partition: str
    parts: Sequence[str]
    source: str = ""
    """The replica from which their rows are copied; empty if the leader attaches its own."""
    position: int = 0
    """Position among the copied pieces of the same partition."""


@dataclass(frozen=True, kw_only=True)
class PartPlan:
    leader: str
    pieces: Sequence[Piece]
    """Pieces are in insert order, on which engines such as ReplacingMergeTree depend."""
    leftovers: Mapping[str, Sequence[str]]
    """Parts whose rows are all in the recovered table, by replica."""
    notes: Sequence[str] = field(default_factory=tuple)


def plan_parts(
    holdings: Mapping[str, Holding], leaders: Sequence[str], deleted: Collection[str]
) -> PartPlan:
    """`leaders` may write and have the current columns. `deleted` are those of `newest_parts` that
    one replica has already dropped."""
    chosen = [name for name in newest_parts(holdings) if name not in deleted]
    leader = max(leaders, key=lambda rid: sum(holdings[rid].rows.get(name, 0) for name in chosen))
    patches = by_partition({n for each in holdings.values() for n in each.rows if is_patch(n)})
    sources: dict[str, str] = {}
    unreadable, unpatched = [], []
    for name in chosen:
        pending = pending_patches(name, patches)
        holders = [rid for rid, holding in holdings.items() if name in holding.rows]
        rid = min(holders, key=lambda r: (lacks(holdings[r], pending), r != leader))
        holding = holdings[rid]
        if lacks(holding, pending):
            unpatched.append(name)
        if name in holding.unreadable:
            unreadable.append(name)
        as_it_is = not (pending or name in holding.unreadable or name in holding.detached)
        if holding.rows[name]:
            sources[name] = "" if rid == leader and as_it_is else rid
    doubts = {
        "were deleted on one replica before the loss, and are not restored": sorted(deleted),
        "have a column that an unfinished ALTER would have renamed or dropped": unreadable,
        "lack a lightweight UPDATE that only reached another replica": unpatched,
    }
    kept = [name for names in doubts.values() for name in names]
    return PartPlan(
        leader=leader,
        pieces=pieces_of(sources),
        leftovers={rid: leftovers_of(holding, kept) for rid, holding in holdings.items()},
        notes=[
            f"parts {format_names(names)} {why}; the originals are in system.detached_parts"
            for why, names in doubts.items()
            if names
        ],
    )


def newest_parts(holdings: Mapping[str, Holding]) -> list[str]:
    """The parts that no other one covers, by partition and block number."""
    names = {name for each in holdings.values() for name in each.rows if not is_patch(name)}
    parts = {name: part_from(name) for name in names}
    newest: list[str] = []
    for name in sorted(parts, key=lambda name: widest_first(parts[name])):
        if not newest or not overlap(parts[newest[-1]], parts[name]):
            newest.append(name)
    return newest


def absent_from(holding: Holding, names: Iterable[str]) -> list[str]:
    """Returns the parts of which this replica has no row: not yet fetched, or already dropped."""
    held = by_partition(holding.rows)
    parts = {name: part_from(name) for name in names if name not in holding.rows}
    return [
        name
        for name, part in parts.items()
        if not any(overlap(part, other) for other in held.get(part.partition, {}).values())
    ]


def widest_first(part: Part) -> tuple[str, int, int, int, int]:
    return part.partition, part.first, -part.last, -part.level, -part.mutation


def overlap(one: Part, other: Part) -> bool:
    return one.partition == other.partition and one.first <= other.last and other.first <= one.last


def is_patch(name: str) -> bool:
    return name.startswith(PATCH)


def by_partition(names: Iterable[str]) -> dict[str, dict[str, Part]]:
    """A patch, `patch-<hash of its columns>-<partition>_...`, is under the partition it changes."""
    found: dict[str, dict[str, Part]] = defaultdict(dict)
    for name in names:
        part = part_from(name)
        found[part.partition.split("-", 2)[2] if is_patch(name) else part.partition][name] = part
    return found


def pending_patches(name: str, patches: Mapping[str, Mapping[str, Part]]) -> list[str]:
    """Lightweight updates that may not be in the part yet. They refer to its block numbers, which
    change when it is attached."""
    part = part_from(name)
    version = part.mutation or part.first
    return [n for n, patch in patches.get(part.partition, {}).items() if patch.mutation > version]


def lacks(holding: Holding, patches: Sequence[str]) -> int:
    return len(uncovered_parts(patches, filter(is_patch, holding.rows))) if patches else 0


def pieces_of(sources: Mapping[str, str]) -> list[Piece]:
    pieces = []
    copied: dict[str, int] = defaultdict(int)
    runs = groupby(sources, key=lambda name: (part_from(name).partition, sources[name]))
    for (partition, source), names in runs:
        position = copied[partition] if source else 0
        pieces.append(
            Piece(partition=partition, parts=list(names), source=source, position=position)
        )
        copied[partition] += bool(source)
    return pieces


def leftovers_of(holding: Holding, kept: Sequence[str]) -> list[str]:
    doubtful = by_partition(kept)
    return sorted(
        name
        for partition, parts in by_partition([*holding.rows, *holding.outdated]).items()
        for name, part in parts.items()
        if name not in holding.detached
        and not any(
            is_patch(name) or overlap(part, k) for k in doubtful.get(partition, {}).values()
        )
    )


def format_names(names: Sequence[str]) -> str:
    more = f" and {len(names) - MAX_SHOWN} more" if len(names) > MAX_SHOWN else ""
    return ", ".join(names[:MAX_SHOWN]) + more
