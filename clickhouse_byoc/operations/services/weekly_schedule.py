"""A schedule of weekly entries with whole hours in UTC, as rules of a Service object.

Rules with other time zones or minutes, which people write with `byoc` or `kubectl`, show up as far
as they can be expressed.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.objects import draft_service
from clickhouse_byoc.contract.scaling import DAYS, ScheduleRule
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.scaling.schedule import problems
from clickhouse_byoc.warehouses.lifecycle.scaling_settings import entry_from

SUNDAY_FIRST = (DAYS[-1], *DAYS[:-1])
MIDNIGHT = 24
ALL_DAY = "23:59"
"""A rule cannot end at the time at which it starts."""


@dataclass(frozen=True, kw_only=True)
class WeeklyEntry:
    name: str
    weekdays: tuple[int, ...]
    """0 is Sunday."""
    start_hour: int
    end_hour: int
    """Exclusive. An end before the start is on the next day."""
    memory_gib: int | None = None
    replicas: int | None = None


def rules(entries: Sequence[WeeklyEntry], spec: Mapping[str, Any], today: date) -> list[Document]:
    """Returns the rules for `spec.schedule`. Raises InvalidRequestError with all problems."""
    found = [rule(each) for each in entries]
    wrong = [*sizes_out_of_bounds(entries, spec), *problems(list(map(entry_from, found)), today)]
    if wrong:
        raise InvalidRequestError(" ".join(wrong))
    return found


def rule(entry: WeeklyEntry) -> Document:
    until = f"{entry.end_hour % MIDNIGHT:02}:00"
    at = f"{entry.start_hour:02}:00"
    found: Document = {
        "name": entry.name,
        "at": at,
        "until": ALL_DAY if until == at else until,
        "timeZone": "UTC",
        "days": [SUNDAY_FIRST[number] for number in sorted(set(entry.weekdays))],
    }
    sizes = {"memoryGib": entry.memory_gib, "replicas": entry.replicas}
    return found | {name: value for name, value in sizes.items() if value is not None}


def sizes_out_of_bounds(entries: Sequence[WeeklyEntry], spec: Mapping[str, Any]) -> Iterator[str]:
    """The controller would adjust them, because bounds take precedence over the schedule."""
    service = draft_service(spec)
    low, high = service.smallest.memory_gib, service.largest.memory_gib
    for each in entries:
        if each.memory_gib is not None and not low <= each.memory_gib <= high:
            yield (
                f"{each.name!r} sets {each.memory_gib} GiB, but the service is limited to {low} to"
                f" {high} GiB: change its limits first."
            )


def weekly_entries(schedule: Sequence[Mapping[str, Any]]) -> list[WeeklyEntry]:
    return [weekly_entry(read(ScheduleRule, each)) for each in schedule]


def weekly_entry(rule: ScheduleRule) -> WeeklyEntry:
    return WeeklyEntry(
        name=rule.name,
        weekdays=tuple(sorted(SUNDAY_FIRST.index(day) for day in rule.days)),
        start_hour=int(rule.at[:2]),
        end_hour=end_hour(rule),
        memory_gib=rule.memory_gib,
        replicas=rule.replicas,
    )


def end_hour(rule: ScheduleRule) -> int:
    until = rule.until or rule.at
    hour = int(until[:2]) + (until[3:] != "00")
    return hour or MIDNIGHT
