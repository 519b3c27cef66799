"""Autoscaling settings of a Service object."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, time
from functools import lru_cache

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.scaling import WEEKDAYS, Horizontal, Mode, Policy, ScheduleRule
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.scaling.schedule import Entry, Target, entry_problems, problems

STRENGTH = (Mode.OFF, Mode.RECOMMEND, Mode.APPLY)


@dataclass(frozen=True, kw_only=True)
class ScalingSettings:
    mode: Mode = Mode.OFF
    policy: Policy = Policy.CLASSIC
    horizontal: Horizontal | None = None
    entries: Sequence[Entry] = ()
    schedule: str = ""
    """Identifies the schedule; changes whenever the schedule does."""


def scaling_settings_from(service: Service, most: Mode) -> ScalingSettings:
    """`most` is the highest mode that the installation allows."""
    asked = service.autoscaling
    return ScalingSettings(
        mode=min(asked.mode, most, key=STRENGTH.index),
        policy=asked.policy,
        horizontal=asked.horizontal,
        entries=tuple(sound_entries(service.schedule)) if most is not Mode.OFF else (),
        schedule=service.schedule_id,
    )


def sound_entries(rules: Sequence[ScheduleRule]) -> Iterator[Entry]:
    """Yields the valid entries; a condition reports the others."""
    for entry in map(entry_for, rules):
        if not any(True for _ in entry_problems(entry)):
            yield entry


def entry_from(rule: ReadOnlyDocument) -> Entry:
    """Converts a rule that is not yet stored in an object."""
    return entry_for(read(ScheduleRule, rule))


def entry_for(rule: ScheduleRule) -> Entry:
    units = rule.memory_gib // UNIT_GIB if rule.memory_gib else None
    return Entry(
        name=rule.name,
        weekdays=frozenset(WEEKDAYS[day] for day in rule.days),
        start=time.fromisoformat(rule.at),
        end=time.fromisoformat(rule.until) if rule.until else None,
        zone=rule.zone,
        target=Target(units=units, replicas=rule.replicas),
    )


@lru_cache(maxsize=4096)
def schedule_problems(rules: tuple[ScheduleRule, ...], today: date) -> tuple[str, ...]:
    """A year is checked once a day."""
    return tuple(problems([entry_for(rule) for rule in rules], today))
