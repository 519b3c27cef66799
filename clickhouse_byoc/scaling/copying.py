"""Progress of a replica that copies the data of its warehouse.

Two questions are kept apart. Does the copy move? Only work that is overdue counts, so inserts that
arrive at once do not hide a part that never does. Does it catch up? It does while the missing data
reaches new lows, which inserts, merges and drops cannot cause indefinitely.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.scaling.time_limits import Limits

ZERO = timedelta(0)
MAX_GAP = timedelta(minutes=5)
"""At most this much of the time between two measurements counts against a copy. A longer gap is an
outage of the controller or of Keeper."""
RATE_WINDOW = timedelta(minutes=10)
NEW_LOW = 0.999
"""Merges change sizes a little all the time, so missing bytes must fall below this share of their
last low."""


@dataclass(frozen=True, kw_only=True)
class Contents:
    """The replicated tables and data on one replica."""

    tables: int = 0
    bytes: int = 0
    """Size of the active parts, and of fetches that are still running."""
    parts: int = 0


@dataclass(frozen=True, kw_only=True)
class Work:
    """Replication work of one replica. A fetch is overdue once it keeps a replica from serving."""

    overdue: int = 0
    still_overdue: int = 0
    """Overdue fetches that were already overdue at the previous measurement."""
    fetched_bytes: int = 0
    """Bytes received so far by fetches that have been running for long."""
    merged_bytes: int = 0
    """Bytes read so far by running merges and mutations."""
    tasks: int = 0
    creates_tables: bool = False


@dataclass(frozen=True, kw_only=True)
class Measurement:
    own: Contents = field(default_factory=Contents)
    source: Contents = field(default_factory=Contents)
    work: Work = field(default_factory=Work)

    @property
    def missing(self) -> Missing:
        return Missing(
            tables=max(self.source.tables - self.own.tables, 0),
            bytes=max(self.source.bytes - self.own.bytes, 0),
            tasks=self.work.tasks,
        )


@dataclass(frozen=True, kw_only=True)
class Missing:
    tables: int
    bytes: int
    tasks: int


@dataclass(frozen=True, kw_only=True)
class Progress:
    """Progress is stored on the replica, so that a restarted controller continues with it."""

    started_at: datetime
    noted_at: datetime
    measured_at: datetime
    last: Measurement
    least: Missing
    stopped_for: timedelta = ZERO
    silent_for: timedelta = ZERO
    behind_for: timedelta = ZERO
    """Time since the last new low, or since the last setback."""
    setbacks: int = 0
    bytes_per_s: float = 0
    gain_per_s: float = 0
    """The part of the rate that is not taken up by new inserts."""

    @property
    def remaining(self) -> timedelta | None:
        """Returns None while there is no basis for an estimate."""
        missing = self.last.missing.bytes
        if not missing or self.gain_per_s < 1 or self.stopped_for + self.silent_for >= MAX_GAP:
            return None
        return timedelta(seconds=min(round(missing / self.gain_per_s), 10**9))


def begin(seen: Measurement, now: datetime) -> Progress:
    return Progress(started_at=now, noted_at=now, measured_at=now, last=seen, least=seen.missing)


def advance(before: Progress, seen: Measurement, limits: Limits, now: datetime) -> Progress:
    gap = min(now - before.noted_at, MAX_GAP)
    after = replace(with_rates(before, seen, now), noted_at=now, measured_at=now, last=seen)
    least = lows(before.least, seen.missing)
    if least != before.least:
        return replace(after, least=least, stopped_for=ZERO, silent_for=ZERO, behind_for=ZERO)
    stopped_for = ZERO if moves(before.last, seen, limits) else before.stopped_for + gap
    return fall_behind(replace(after, stopped_for=stopped_for, silent_for=ZERO), gap, limits)


def pause_progress(before: Progress, seen: Measurement, now: datetime) -> Progress:
    """The replica is in sync and waits for the others, so no time counts against it."""
    return replace(begin(seen, now), started_at=before.started_at)


def missing_contents(
    before: Progress, limits: Limits, now: datetime, *, responds: bool
) -> Progress:
    """No measurement was possible, which says nothing about whether the copy moves."""
    gap = min(now - before.noted_at, MAX_GAP)
    silent_for = ZERO if responds else before.silent_for + gap
    return fall_behind(replace(before, noted_at=now, silent_for=silent_for), gap, limits)


def lows(least: Missing, missing: Missing) -> Missing:
    if missing.tables < least.tables:
        return missing  # each new table brings its own tasks
    fewer_bytes = missing.bytes < least.bytes * NEW_LOW
    return replace(
        least,
        bytes=missing.bytes if fewer_bytes else least.bytes,
        tasks=min(missing.tasks, least.tasks),
    )


def moves(before: Measurement, seen: Measurement, limits: Limits) -> bool:
    earlier, work = before.work, seen.work
    if work.still_overdue < earlier.overdue or work.fetched_bytes > earlier.fetched_bytes:
        return True
    if work.creates_tables:
        return seen.own.tables > before.own.tables
    only_merges_left = not work.overdue and work.tasks > limits.synced_queue
    merges = work.merged_bytes != earlier.merged_bytes or work.tasks < earlier.tasks
    return only_merges_left and merges


def fall_behind(progress: Progress, gap: timedelta, limits: Limits) -> Progress:
    """After a bulk load or a restarted fetch, the last low may be days away. So after a while
    progress counts from the present state, but only a few times."""
    behind_for = progress.behind_for + gap
    if behind_for < limits.sync_behind:
        return replace(progress, behind_for=behind_for)
    return replace(
        progress, least=progress.last.missing, behind_for=ZERO, setbacks=progress.setbacks + 1
    )


def with_rates(before: Progress, seen: Measurement, now: datetime) -> Progress:
    """Updates the moving averages. Data that is dropped on either side counts for neither."""
    span = now - before.measured_at
    if span <= ZERO:
        return before
    arrived = max(seen.own.bytes - before.last.own.bytes, 0)
    gained = min(max(before.last.missing.bytes - seen.missing.bytes, 0), arrived)
    weight = span / max(span, min(now - before.started_at, RATE_WINDOW))

    def moving_average(rate: float, count: int) -> float:
        return rate + weight * (count / span.total_seconds() - rate)

    return replace(
        before,
        bytes_per_s=moving_average(before.bytes_per_s, arrived),
        gain_per_s=moving_average(before.gain_per_s, gained),
    )
