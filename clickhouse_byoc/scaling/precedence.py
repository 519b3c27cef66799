"""Precedence of size changes: bounds, then users, the schedule and metrics."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.scaling_state import (
    FREE,
    By,
    Held,
    Memory,
    SkippedRule,
)
from clickhouse_byoc.scaling.estimates import needs_new_replicas
from clickhouse_byoc.scaling.schedule import Entry, Occurrence, lasts_until, latest_begun
from clickhouse_byoc.scaling.slow_changes import is_slow

PROTECTION = timedelta(hours=3)
"""Metrics do not undo a requested size for this long. We chose this value."""


@dataclass(frozen=True, kw_only=True)
class Present:
    """The current target in the object, and the last value that we wrote."""

    units: int
    replicas: int
    min_units: int
    max_units: int
    our_units: int | None = None
    our_replicas: int | None = None
    our_rule: str = ""
    our_change_at: datetime | None = None
    operation_in_flight: bool = False
    entries: Sequence[Entry] = ()
    schedule: str = ""
    metrics_decide_size: bool = False
    """Whether metrics choose the size when a rule ends, instead of restoring the previous one."""
    new_replicas_take: timedelta = timedelta(0)


@dataclass(frozen=True, kw_only=True)
class TargetChange:
    """New target to write into the object; None leaves a field unchanged."""

    by: By
    units: int | None = None
    replicas: int | None = None
    rule: str = ""


def notice(memory: Memory, present: Present, now: datetime) -> Memory:
    """Detect a change by a user: a value that is neither the last one seen nor the last one we
    wrote."""
    seen = replace(memory, seen_units=present.units, seen_replicas=present.replicas)
    if memory.schedule != present.schedule or memory.checked_at is None:
        seen = replace(seen, schedule=present.schedule, checked_at=now)
    if memory.schedule != present.schedule:
        seen = replace(seen, skipped=None)
    if memory.seen_units is None or memory.seen_replicas is None:
        return seen
    resized = present.units not in (memory.seen_units, present.our_units)
    recounted = present.replicas not in (memory.seen_replicas, present.our_replicas)
    if not resized and not recounted:
        return seen
    held = replace(memory.held.at(now), by=By.PERSON, until=now + PROTECTION)
    ours = our_change_is_newer(memory, present)
    units_before = (ours and present.our_units) or memory.seen_units
    replicas_before = (ours and present.our_replicas) or memory.seen_replicas
    if resized:
        larger = present.units > units_before
        held = replace(
            held,
            floor_units=present.units if larger else 1,
            ceiling_units=None if larger else present.units,
        )
    if recounted:
        more = present.replicas > replicas_before
        held = replace(held, floor_replicas=present.replicas if more else 1)
        seen = replace(seen, last_horizontal=now)
    return replace(seen, held=held)


def our_change_is_newer(memory: Memory, present: Present) -> bool:
    """Checks whether our last change came after the last check, so that a user's change replaced
    it."""
    if present.our_change_at is None or memory.checked_at is None:
        return False
    return present.our_change_at >= memory.checked_at


def follow_schedule(
    memory: Memory, present: Present, now: datetime
) -> tuple[Memory, TargetChange | None]:
    """The rule that started since the last check. If several did, only the latest counts."""
    since = max(filter(None, (memory.checked_at, memory.rule_began)), default=now)
    checked = replace(memory, checked_at=now)
    due = latest_begun(present.entries, since, now)
    if due is not None and holds_still(due, now):
        if is_changed_by_user(memory, present, now):
            return replace(checked, rule=due.entry.name, rule_began=due.begins), None
        following, change = begin_entry(checked, present, due)
        skipped = skipped_rule(present, due, change, now) if change else None
        if skipped is None:
            other = memory.skipped is not None and memory.skipped.name != due.entry.name
            return following if other else replace(following, skipped=None), change
        checked = replace(checked, skipped=skipped)
    if memory.rule_ends is not None and now >= memory.rule_ends:
        return end_entry(checked, present)
    return checked, pending_change(memory, present, now)


def skipped_rule(
    present: Present, due: Occurrence, change: TargetChange, now: datetime
) -> SkippedRule | None:
    """A rule with an end needs new replicas in any case: on the way there, or on the way back."""
    takes = present.new_replicas_take
    creates = due.entry.end is not None or needs_new_replicas(
        resized=change.units not in (None, present.units),
        replicas=present.replicas,
        wanted_replicas=change.replicas or present.replicas,
    )
    ends = lasts_until(present.entries, due) if creates and is_slow(takes) else None
    if ends is None or now + takes < ends:
        return None
    return SkippedRule(name=due.entry.name, at=now, lasts=ends - now, takes=takes)


def pending_change(memory: Memory, present: Present, now: datetime) -> TargetChange | None:
    """The target of a rule that started, if the process stopped before writing it."""
    held = memory.held.at(now)
    if held.by is not By.SCHEDULE or memory.rule_began is None:
        return None
    written = present.our_change_at is not None and present.our_change_at >= memory.rule_began
    if written and present.our_rule == memory.rule:
        return None
    change = TargetChange(
        by=By.SCHEDULE,
        units=clamp_units(held.floor_units, present) if held.floor_units > 1 else None,
        replicas=held.floor_replicas if held.floor_replicas > 1 else None,
        rule=memory.rule,
    )
    return change if differs(change, present) else None


def holds_still(due: Occurrence, now: datetime) -> bool:
    return due.entry.end is None or now < due.ends


def is_changed_by_user(memory: Memory, present: Present, now: datetime) -> bool:
    """A manual change that is new or still being applied takes precedence over the schedule."""
    held = memory.held.at(now)
    if held.by is not By.PERSON or held.until is None:
        return False
    return present.operation_in_flight or held.until == now + PROTECTION


def begin_entry(
    memory: Memory, present: Present, due: Occurrence
) -> tuple[Memory, TargetChange | None]:
    target, entry = due.entry.target, due.entry
    pinned = present.min_units == present.max_units
    units = None if target.units is None or pinned else clamp_units(target.units, present)
    until = due.begins + PROTECTION if entry.end is None else due.ends
    # If one rule directly follows another, the end restores the size from before the first.
    chained = memory.rule_ends is not None and memory.rule_ends >= due.begins
    units_before = memory.units_before if chained else None
    replicas_before = memory.replicas_before if chained else None
    if entry.end is not None:
        units_before = units_before or (present.units if units else None)
        replicas_before = replicas_before or (present.replicas if target.replicas else None)
    following = replace(
        memory,
        rule=entry.name,
        rule_began=due.begins,
        rule_ends=None if entry.end is None else due.ends,
        units_before=units_before,
        replicas_before=replicas_before,
        held=Held(
            by=By.SCHEDULE,
            until=until,
            floor_units=units or 1,
            floor_replicas=target.replicas or 1,
        ),
    )
    change = TargetChange(by=By.SCHEDULE, units=units, replicas=target.replicas, rule=entry.name)
    return following, change if differs(change, present) else None


def end_entry(memory: Memory, present: Present) -> tuple[Memory, TargetChange | None]:
    """Restore the previous size, unless someone has changed it since."""
    over = replace(memory, rule_ends=None, units_before=None, replicas_before=None)
    held = memory.held
    if held.by is not By.SCHEDULE:
        return over, None
    over = replace(over, held=FREE)
    back_units = memory.units_before if present.units == held.floor_units else None
    back_replicas = memory.replicas_before if present.replicas == held.floor_replicas else None
    if present.metrics_decide_size:
        back_units = None
    change = TargetChange(
        by=By.SCHEDULE,
        units=clamp_units(back_units, present) if back_units else None,
        replicas=back_replicas,
        rule=memory.rule,
    )
    return over, change if differs(change, present) else None


def clamp_units(units: int, present: Present) -> int:
    return min(max(units, present.min_units), present.max_units)


def differs(change: TargetChange, present: Present) -> bool:
    return change.units not in (None, present.units) or change.replicas not in (
        None,
        present.replicas,
    )
