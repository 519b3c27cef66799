"""Scheduled scaling: entries with their own time zones, and which of them is active."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from itertools import pairwise
from zoneinfo import ZoneInfo

from clickhouse_byoc.contract.scaling import MAX_SCHEDULE_RULES, Weekday

CHECKED_DAYS = 370
"""How far ahead to check for overlaps. This covers every clock change of a year."""
DAY = timedelta(days=1)
MINUTE = timedelta(minutes=1)


@dataclass(frozen=True, kw_only=True)
class Target:
    """Settings while an entry is active; None keeps the service's own setting."""

    min_units: int | None = None
    max_units: int | None = None
    units: int | None = None
    """Size to apply when the entry starts."""
    replicas: int | None = None


@dataclass(frozen=True, kw_only=True)
class Entry:
    """Active from `start` to `end` on each of `weekdays`, in local time of `zone`. An `end` before
    `start` is on the next day. Without an `end`, the entry only applies at its start."""

    name: str
    weekdays: frozenset[Weekday]
    start: time
    end: time | None
    zone: str
    target: Target


@dataclass(frozen=True, kw_only=True)
class Occurrence:
    """One period in which an entry is active, in UTC; `begins` is inclusive, `ends` is
    exclusive."""

    entry: Entry
    begins: datetime
    ends: datetime


def latest_begun(entries: Sequence[Entry], since: datetime, now: datetime) -> Occurrence | None:
    """The last entry that started after `since`. After a restart, only that one is applied."""
    days = (last_day(now) - first_day(since)).days + 1
    begun = [
        occurrence
        for occurrence in all_occurrences(entries, first_day(since), days=days)
        if since < occurrence.begins <= now
    ]
    return max(begun, key=lambda occurrence: occurrence.begins, default=None)


def next_occurrence(entries: Sequence[Entry], now: datetime) -> Occurrence | None:
    coming = all_occurrences(entries, first_day(now), days=11)
    later = (each for each in coming if each.begins > now)
    return min(later, key=lambda each: each.begins, default=None)


def lasts_until(entries: Sequence[Entry], due: Occurrence) -> datetime | None:
    """Returns the entry's end, or the start of the next entry with another target, or else None."""
    if due.entry.end is not None:
        return due.ends
    others = [entry for entry in entries if entry.target != due.entry.target]
    starts = (each.begins for each in all_occurrences(others, first_day(due.begins), days=11))
    return min((start for start in starts if start > due.begins), default=None)


def problems(entries: Sequence[Entry], today: date) -> Iterator[str]:
    """Problems with a schedule, one sentence each."""
    if len(entries) > MAX_SCHEDULE_RULES:
        yield f"{len(entries)} entries; the limit is {MAX_SCHEDULE_RULES}."
    names = [entry.name for entry in entries]
    for name in sorted({name for name in names if names.count(name) > 1}):
        yield f"More than one entry is named {name!r}."
    sound = []
    for entry in entries:
        found = list(entry_problems(entry))
        yield from found
        if not found:
            sound.append(entry)
    yield from overlaps(sound, today)


def entry_problems(entry: Entry) -> Iterator[str]:
    if not entry.weekdays:
        yield f"{entry.name!r} has no weekdays."
    if entry.start == entry.end:
        yield f"{entry.name!r} starts and ends at {entry.start:%H:%M}."
    target = entry.target
    if target == Target():
        yield f"{entry.name!r} changes nothing: set bounds or replicas."
    if (target.min_units is None) != (target.max_units is None):
        yield f"{entry.name!r} has only one bound: set both or neither."
    elif target.min_units and target.max_units and target.min_units > target.max_units:
        yield f"{entry.name!r} has a lower bound above its upper bound."
    try:
        ZoneInfo(entry.zone)
    except KeyError, ValueError, OSError:
        yield (
            f"{entry.name!r} has the time zone {entry.zone!r}, which is not a valid IANA time zone."
        )


def overlaps(entries: Sequence[Entry], today: date) -> Iterator[str]:
    seen: set[frozenset[str]] = set()
    ordered = sorted(
        all_occurrences(entries, today, days=CHECKED_DAYS), key=lambda each: each.begins
    )
    for earlier, later in pairwise(ordered):
        pair = frozenset((earlier.entry.name, later.entry.name))
        meets = later.begins < earlier.ends or later.begins == earlier.begins
        if meets and pair not in seen:
            seen.add(pair)
            yield (
                f"{earlier.entry.name!r} and {later.entry.name!r} overlap, first at "
                f"{later.begins:%Y-%m-%d %H:%M} UTC."
            )


def all_occurrences(entries: Sequence[Entry], first: date, *, days: int) -> Iterator[Occurrence]:
    for entry in entries:
        zone = ZoneInfo(entry.zone)
        for number in range(days):
            day = first + number * DAY
            if Weekday(day.weekday()) in entry.weekdays:
                begins = instant(day, entry.start, zone)
                yield Occurrence(entry=entry, begins=begins, ends=end_of(entry, day, zone, begins))


def end_of(entry: Entry, day: date, zone: ZoneInfo, begins: datetime) -> datetime:
    if entry.end is None:
        return begins
    return instant(day if entry.end > entry.start else day + DAY, entry.end, zone)


def first_day(now: datetime) -> date:
    """Returns a day that is early enough for an overnight entry in any time zone."""
    return now.astimezone(UTC).date() - 2 * DAY


def last_day(now: datetime) -> date:
    """Returns a day that is late enough for time zones in which it is already tomorrow."""
    return now.astimezone(UTC).date() + DAY


def instant(day: date, clock: time, zone: ZoneInfo) -> datetime:
    """The instant at which clocks in `zone` show this time: the first if it occurs twice, and the
    next valid minute if it is skipped."""
    shown = datetime.combine(day, clock)
    while True:
        moment = shown.replace(tzinfo=zone, fold=0).astimezone(UTC)
        if moment.astimezone(zone).replace(tzinfo=None, fold=0) == shown:
            return moment
        shown += MINUTE
