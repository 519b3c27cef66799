"""Decides which partitions to copy, and in which batches and pieces."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.operations.importing.catalog import Part, Table

MAX_BATCH_PARTITIONS = 100
BATCH_BYTES = 1 << 30
"""Small partitions are copied together up to this size. A larger part is copied on its own."""


class State(StrEnum):
    MISSING = "missing"
    """The warehouse has no rows in it."""
    OUTDATED = "outdated"
    """The warehouse has only rows of this import, and the source has changed since."""
    COPIED = "copied"
    FOREIGN = "foreign"
    """The warehouse has rows that this import has not written, or has changed them."""


@dataclass(frozen=True, kw_only=True)
class Record:
    """Records what an import has put into one partition of the warehouse."""

    source: str
    version: str = ""
    """The version of the source's rows when the copy began; empty if it must be copied again."""
    fingerprint: str = ""
    """The fingerprint of the source's parts at that time."""
    mark: int = -1
    """The highest version among the warehouse's parts right after the copy."""
    staging: str = ""
    """The table from which the partition is being replaced."""
    verified: str = ""
    """The state of both sides when their checksums were last equal."""
    verified_rows: int = 0


def decide(
    table: Table, source: str, theirs: Sequence[Part], ours: Sequence[Part], record: Record | None
) -> State:
    if not ours:
        return State.MISSING
    if record is None or record.source != source or mark(ours) > record.mark:
        return State.FOREIGN
    return State.COPIED if record.version == version(table, theirs) else State.OUTDATED


def has_gap(intent: Record, ours: Sequence[Part]) -> bool:
    """Whether a replacement has removed a write that came after the intent. Each write takes the
    partition's next block number; a replacement takes one, and then one for each of its parts."""
    first = min((each.first_block for each in ours), default=-1)
    return intent.mark >= 0 and first > intent.mark + 2


def mark(parts: Sequence[Part]) -> int:
    return max((each.version for each in parts), default=-1)


def version(table: Table, parts: Sequence[Part]) -> str:
    """Changes with inserts and mutations, but not with merges. The number of rows reveals a dropped
    part, and an insert that ended after a later one."""
    marks = sorted(mark([p for p in parts if p.shard == n]) for n in {p.shard for p in parts})
    return digest(table.uuid, table.columns, marks, 0 if table.merges_rows else count_rows(parts))


def fingerprint(table: Table, parts: Sequence[Part]) -> str:
    """Changes with anything that happens to the parts."""
    return digest(table.uuid, table.columns, sorted((each.name, each.hash) for each in parts))


def digest(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()[:20]


def count_rows(parts: Sequence[Part]) -> int:
    return sum(each.rows for each in parts if not each.is_patch)


def count_bytes(parts: Sequence[Part]) -> int:
    return sum(each.size_bytes for each in parts)


def batches(partitions: Mapping[str, Sequence[Part]], batch_bytes: int) -> Iterator[list[str]]:
    """A partition that is larger than a batch gets a batch of its own."""
    batch: list[str] = []
    size = 0
    for name in sorted(partitions):
        more = count_bytes(partitions[name])
        if batch and (size + more > batch_bytes or len(batch) == MAX_BATCH_PARTITIONS):
            yield batch
            batch, size = [], 0
        batch.append(name)
        size += more
    if batch:
        yield batch


def pieces(parts: Sequence[Part], batch_bytes: int) -> list[Part]:
    """The parts of a partition that are copied one by one: on each shard, the oldest up to the last
    large one. Small new parts are merged too often for that, and are read in one query."""
    found = []
    for shard in sorted({each.shard for each in parts}):
        own = [each for each in parts if each.shard == shard and not each.is_patch]
        own.sort(key=lambda each: each.first_block)
        large = [at for at, each in enumerate(own) if each.size_bytes > batch_bytes]
        found += own[: large[-1] + 1] if large and len(parts) > 1 else []
    return found
