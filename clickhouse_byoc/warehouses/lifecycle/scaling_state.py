"""Sizing state in the status of a Service, and the annotation that marks automatic changes."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.moments import (
    moment_from,
    moment_text,
    optional_moment,
    optional_text,
)
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.scaling.precedence import By, Held, Memory, SkippedRule, TargetChange
from clickhouse_byoc.scaling.slow_changes import NO_DEMAND, Demand

MIB = 1024**2

SCALED = f"{GROUP}/scaled"
"""Annotation written in the same request as every automatic change of the target size."""


def memory_from(status: Mapping[str, Any]) -> Memory:
    kept = status.get("scaling") or {}
    return Memory(
        seen_units=units_of(kept.get("seenGib")),
        seen_replicas=kept.get("seenReplicas"),
        checked_at=optional_moment(kept.get("checkedAt")),
        schedule=kept.get("schedule", ""),
        rule=kept.get("rule", ""),
        rule_began=optional_moment(kept.get("ruleBegan")),
        rule_ends=optional_moment(kept.get("ruleEnds")),
        replicas_before=kept.get("replicasBefore"),
        units_before=units_of(kept.get("gibBefore")),
        held=Held(
            by=By(kept["askedBy"]) if kept.get("askedBy") else None,
            until=optional_moment(kept.get("heldUntil")),
            floor_units=kept.get("floorUnits", 1),
            floor_replicas=kept.get("floorReplicas", 1),
            ceiling_units=kept.get("ceilingUnits"),
        ),
        last_horizontal=optional_moment(kept.get("lastHorizontal")),
        crash_bytes=kept.get("crashMib", 0) * MIB,
        crash_at=optional_moment(kept.get("crashAt")),
        demand=demand_from(kept.get("demand") or {}),
        skipped=skipped_from(kept.get("skippedRule")),
    )


def demand_from(kept: Mapping[str, Any]) -> Demand:
    return Demand(
        units=kept.get("units", 0),
        replicas=kept.get("replicas", 0),
        busy_since=optional_moment(kept.get("busySince")),
        busy_before=timedelta(seconds=kept.get("busySeconds", 0)),
        busy_until=optional_moment(kept.get("busyUntil")),
        crashes=kept.get("crashes", 0),
        crashed_at=optional_moment(kept.get("crashedAt")),
        quiet_since=optional_moment(kept.get("quietSince")),
    )


def skipped_from(kept: Mapping[str, Any] | None) -> SkippedRule | None:
    if not kept:
        return None
    return SkippedRule(
        name=kept["name"],
        at=moment_from(kept["at"]),
        lasts=timedelta(seconds=kept["lastsSeconds"]),
        takes=timedelta(seconds=kept["changeSeconds"]),
    )


def memory_status(memory: Memory) -> dict[str, Any]:
    """A value of None removes the previous value from the status."""
    held = memory.held
    return {
        "seenGib": gib_of(memory.seen_units),
        "seenReplicas": memory.seen_replicas,
        "checkedAt": optional_text(memory.checked_at),
        "schedule": memory.schedule or None,
        "rule": memory.rule or None,
        "ruleBegan": optional_text(memory.rule_began),
        "ruleEnds": optional_text(memory.rule_ends),
        "replicasBefore": memory.replicas_before,
        "gibBefore": gib_of(memory.units_before),
        "askedBy": held.by.value if held.by else None,
        "heldUntil": optional_text(held.until),
        "floorUnits": held.floor_units if held.floor_units > 1 else None,
        "floorReplicas": held.floor_replicas if held.floor_replicas > 1 else None,
        "ceilingUnits": held.ceiling_units,
        "lastHorizontal": optional_text(memory.last_horizontal),
        "crashMib": memory.crash_bytes // MIB or None,
        "crashAt": optional_text(memory.crash_at),
        "demand": demand_status(memory.demand) if memory.demand != NO_DEMAND else None,
        "skippedRule": skipped_status(memory.skipped) if memory.skipped else None,
    }


def demand_status(demand: Demand) -> dict[str, Any]:
    return {
        "units": demand.units,
        "replicas": demand.replicas,
        "busySince": optional_text(demand.busy_since),
        "busySeconds": int(demand.busy_before.total_seconds()) or None,
        "busyUntil": optional_text(demand.busy_until),
        "crashes": demand.crashes or None,
        "crashedAt": optional_text(demand.crashed_at),
        "quietSince": optional_text(demand.quiet_since),
    }


def skipped_status(skipped: SkippedRule) -> dict[str, Any]:
    return {
        "name": skipped.name,
        "at": moment_text(skipped.at),
        "lastsSeconds": int(skipped.lasts.total_seconds()),
        "changeSeconds": int(skipped.takes.total_seconds()),
    }


def scaled_mark(change: TargetChange, *, units: int, replicas: int, now: datetime) -> str:
    """Records the target after the change. If the object later differs, a user changed it."""
    about = {
        "by": change.by.value,
        "rule": change.rule or None,
        "memoryGib": units * UNIT_GIB,
        "replicas": replicas,
        "at": moment_text(now),
    }
    return json.dumps({name: value for name, value in about.items() if value is not None})


@dataclass(frozen=True, kw_only=True)
class Mark:
    """The last automatic change, as recorded in the object."""

    units: int | None = None
    replicas: int | None = None
    rule: str = ""
    at: datetime | None = None


def mark_from(annotations: Mapping[str, str]) -> Mark:
    """An invalid mark is ignored."""
    try:
        about = json.loads(annotations.get(SCALED, "{}"))
        return Mark(
            units=units_of(about.get("memoryGib")),
            replicas=about.get("replicas"),
            rule=about.get("rule", ""),
            at=optional_moment(about.get("at")),
        )
    except (ValueError, AttributeError, TypeError):
        return Mark()


def units_of(gib: int | None) -> int | None:
    return None if gib is None else gib // UNIT_GIB


def gib_of(units: int | None) -> int | None:
    return None if units is None else units * UNIT_GIB
