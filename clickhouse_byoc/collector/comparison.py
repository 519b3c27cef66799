"""Compares the bucket's listing with the lists of all volumes, one key at a time."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.clouds.data_bucket import ListedObject
from clickhouse_byoc.collector.layout import Layout
from clickhouse_byoc.collector.sorted_rows import Row, join
from clickhouse_byoc.contract.storage import StorageReport

MAX_EXAMPLES = 3
SUDDEN_LOSS_RATIO = 100
"""A loss is sudden if recent garbage exceeds the remaining data by this factor."""


class Kind(StrEnum):
    UNREFERENCED = "unreferenced"
    MISSING = "missing"


@dataclass(frozen=True, kw_only=True)
class Rules:
    between_passes: timedelta = timedelta(hours=24)
    """Minimum time from the end of the pass that first found an object unreferenced to the start of
    the pass that may delete it."""
    longest_write: timedelta = timedelta(days=7)
    """A server uploads the files of a part before it writes their pointers, and one merge can take
    days. Younger objects stay while their writer exists."""
    after_sudden_loss: timedelta = timedelta(days=7)
    """If nearly all data has become garbage at once, its owner may be looking for snapshots of lost
    volumes. New replicas hide that loss: they refer to a few objects as soon as they start."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Finding:
    key: str
    size_bytes: int
    kind: Kind
    since: datetime
    """A time at which the first pass that found it had all its lists."""
    due: bool = False
    """The object may be deleted."""

    @property
    def row(self) -> Row:
        return self.key, self.kind.value, self.since.isoformat()


@dataclass(kw_only=True)
class Comparison:
    layout: Layout
    rules: Rules
    replicas: Collection[str]
    """IDs of the replicas that exist."""
    started_at: datetime
    """A time before the first list of this pass was taken."""
    now: datetime
    """A time after the last list was taken."""
    resting: Mapping[int, datetime] = field(default_factory=dict)
    """When the lists of volumes without a server were taken, by their position."""
    resting_holders: set[int] = field(default_factory=set)
    totals: Counter[str] = field(default_factory=Counter)
    """Keys are the field names of StorageReport."""
    volume_bytes: Counter[int] = field(default_factory=Counter)
    examples: list[str] = field(default_factory=list)
    recent_garbage_bytes: int = 0

    def findings(
        self, listing: Iterable[ListedObject], lists: Sequence[Iterable[Row]], last: Iterable[Row]
    ) -> Iterator[Finding]:
        """`last` are the findings of the previous pass. One that is not repeated is forgotten."""
        stored = ((each.key, each) for each in listing)
        for key, (listed, earlier, *volumes) in join(stored, last, *lists):
            sizes = {number: int(rows[0][1]) for number, rows in enumerate(volumes) if rows}
            for number, size in sizes.items():
                self.volume_bytes[number] += size
            if listed and sizes and sizes.keys() <= self.resting.keys():
                self.totals["resting_bytes"] += listed[0][1].size_bytes
                self.resting_holders.update(sizes)
            if listed:
                found = self.count_stored(listed[0][1], len(sizes), earlier)
            else:
                found = self.count_absent(key, max(sizes.values()), earlier) if sizes else None
            if found:
                yield found

    def count_stored(self, each: ListedObject, users: int, earlier: list[Row]) -> Finding | None:
        self.totals["stored_objects"] += 1
        self.totals["stored_bytes"] += each.size_bytes
        if users > 1:
            self.totals["shared_bytes"] += each.size_bytes
        if users or each.written_at >= self.started_at:
            return None
        writer = self.layout.writer_of(each.key)
        if writer is None:
            return None
        self.totals["garbage_objects"] += 1
        self.totals["garbage_bytes"] += each.size_bytes
        since = self.first_found(Kind.UNREFERENCED, earlier)
        if since < each.written_at:  # it was restored, or written again
            since = self.now
        if self.started_at - since < self.rules.after_sudden_loss:
            self.recent_garbage_bytes += each.size_bytes
        young = self.started_at - each.written_at < self.rules.longest_write
        due = self.started_at - since >= self.rules.between_passes
        return Finding(
            key=each.key,
            size_bytes=each.size_bytes,
            kind=Kind.UNREFERENCED,
            since=since,
            due=due and not (young and (not writer or writer in self.replicas)),
        )

    def count_absent(self, key: str, size_bytes: int, earlier: list[Row]) -> Finding:
        """A server may have removed the part after its list was taken. The object is missing only
        if a list that was taken later still has it."""
        since = self.first_found(Kind.MISSING, earlier)
        confirmed = since <= self.started_at
        self.totals["missing_objects" if confirmed else "unconfirmed_objects"] += 1
        if confirmed and len(self.examples) < MAX_EXAMPLES:
            self.examples.append(key)
        return Finding(key=key, size_bytes=size_bytes, kind=Kind.MISSING, since=since)

    def first_found(self, kind: Kind, earlier: list[Row]) -> datetime:
        same = earlier and earlier[0][1] == kind
        return datetime.fromisoformat(earlier[0][2]) if same else self.now

    def is_sudden_loss(self) -> bool:
        """The result is only valid once all findings have been read."""
        return self.recent_garbage_bytes > SUDDEN_LOSS_RATIO * self.report().data_bytes

    def report(self) -> StorageReport:
        """The report is only complete once all findings have been read."""
        totals = self.totals
        return StorageReport(
            measured_at=self.started_at,
            data_bytes=max(self.volume_bytes.values(), default=0),
            stored_objects=totals["stored_objects"],
            stored_bytes=totals["stored_bytes"],
            shared_bytes=totals["shared_bytes"],
            resting_bytes=totals["resting_bytes"],
            resting_since=min((self.resting[n] for n in self.resting_holders), default=None),
            garbage_objects=totals["garbage_objects"],
            garbage_bytes=totals["garbage_bytes"],
            missing_objects=totals["missing_objects"],
            unconfirmed_objects=totals["unconfirmed_objects"],
            missing_examples=tuple(self.examples),
        )
