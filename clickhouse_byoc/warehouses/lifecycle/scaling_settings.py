"""Autoscaling settings of a Service object."""

import hashlib
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, time
from functools import lru_cache
from typing import Any

from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.objects import schedule_text
from clickhouse_byoc.contract.scaling import DAYS, WEEKDAYS, Horizontal, Mode, Policy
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


def scaling_settings_from(spec: Mapping[str, Any], most: Mode) -> ScalingSettings:
    """`most` is the highest mode that the installation allows."""
    scaling, rules = spec.get("scaling") or {}, spec.get("schedule") or []
    asked, counted = Mode(scaling.get("mode", Mode.OFF)), scaling.get("horizontal")
    return ScalingSettings(
        mode=min(asked, most, key=STRENGTH.index),
        policy=Policy(scaling.get("policy", Policy.CLASSIC)),
        horizontal=Horizontal(
            min_replicas=counted["minReplicas"], max_replicas=counted["maxReplicas"]
        )
        if counted
        else None,
        entries=tuple(sound_entries(rules)) if most is not Mode.OFF else (),
        schedule=schedule_name(rules),
    )


def sound_entries(rules: Sequence[Mapping[str, Any]]) -> Iterator[Entry]:
    """Valid entries; a condition reports the others."""
    for entry in map(entry_from, rules):
        if not any(True for _ in entry_problems(entry)):
            yield entry


def entry_from(rule: Mapping[str, Any]) -> Entry:
    memory_gib = rule.get("memoryGib")
    return Entry(
        name=rule["name"],
        weekdays=frozenset(WEEKDAYS[day] for day in rule.get("days") or DAYS),
        start=time.fromisoformat(rule["at"]),
        end=time.fromisoformat(rule["until"]) if rule.get("until") else None,
        zone=rule.get("timeZone", "UTC"),
        target=Target(
            units=memory_gib // UNIT_GIB if memory_gib else None, replicas=rule.get("replicas")
        ),
    )


@lru_cache(maxsize=4096)
def schedule_problems(schedule: str, today: date) -> tuple[str, ...]:
    """`schedule` is the list of rules as JSON. A year is checked once a day."""
    return tuple(problems([entry_from(rule) for rule in json.loads(schedule)], today))


def schedule_name(rules: Sequence[Mapping[str, Any]]) -> str:
    if not rules:
        return ""
    return hashlib.sha256(schedule_text(rules).encode()).hexdigest()[:16]
