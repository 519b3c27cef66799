"""Size, scaling and schedule of a service as the API shows them.

While an entry of the schedule is active, the controller writes its sizes into the object and keeps
the previous ones in the status. The API calls the latter the base.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any
from uuid import UUID, uuid5

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.operations.services.weekly_schedule import WeeklyEntry, weekly_entries

VERTICAL, HORIZONTAL = "vertical", "horizontal"


@dataclass(frozen=True, kw_only=True)
class Sizes:
    """Memory is that of one replica in GiB."""

    mode: str
    min_gib: int
    max_gib: int
    min_replicas: int
    max_replicas: int
    sleeps: bool
    idle_minutes: int


def base_sizes(document: Mapping[str, Any]) -> Sizes:
    """In effect while no entry of the schedule is active."""
    spec, before = document["spec"], active_rule(document)
    memory, idle = spec["memory"], spec.get("idle") or {}
    band = (spec.get("scaling") or {}).get("horizontal")
    replicas = before.get("replicasBefore") or spec["replicas"]
    return Sizes(
        mode=HORIZONTAL if band else VERTICAL,
        min_gib=memory["minGib"],
        max_gib=memory["maxGib"],
        min_replicas=band["minReplicas"] if band else replicas,
        max_replicas=band["maxReplicas"] if band else replicas,
        sleeps=idle.get("enabled", False),
        idle_minutes=idle.get("timeoutMinutes", 15),
    )


def active_rule(document: Mapping[str, Any]) -> Mapping[str, Any]:
    """The state kept for the active rule; empty if none is active."""
    kept: Mapping[str, Any] = (document.get("status") or {}).get("scaling") or {}
    return kept if kept.get("ruleEnds") else {}


def scaling_fields(document: Mapping[str, Any]) -> Document:
    """The part of a service's document that is about its size."""
    base = base_sizes(document)
    fields: Document = {
        "minReplicaMemoryGb": base.min_gib,
        "maxReplicaMemoryGb": base.max_gib,
        "autoscalingMode": base.mode,
        "idleScaling": base.sleeps,
        "idleTimeoutMinutes": base.idle_minutes,
        "currentScaling": current_scaling(document, base),
    }
    if base.mode == HORIZONTAL:
        fields |= {
            "minReplicas": base.min_replicas,
            "maxReplicas": base.max_replicas,
            "replicaMemoryGb": base.min_gib,
        }
    else:
        fields["numReplicas"] = base.min_replicas
    if document["spec"].get("schedule"):
        fields["scalingSchedule"] = schedule_document(document)
    return fields


def current_scaling(document: Mapping[str, Any], base: Sizes) -> Document:
    spec, rule = document["spec"], active_rule(document)
    entry = next((each for each in entries_of(document) if each.name == rule.get("rule")), None)
    gib = entry.memory_gib and spec["memory"].get("gib") if entry else None
    replicas = spec["replicas"] if entry and entry.replicas else None
    found = {
        "effectiveAutoscalingMode": base.mode,
        "effectiveMinReplicaMemoryGb": gib or base.min_gib,
        "effectiveMaxReplicaMemoryGb": gib or base.max_gib,
        "effectiveMinReplicas": replicas or base.min_replicas,
        "effectiveMaxReplicas": replicas or base.max_replicas,
        "effectiveIdleScaling": base.sleeps,
        "effectiveIdleTimeoutMinutes": base.idle_minutes,
    }
    return found | ({"activeEntryId": entry_id(document, entry.name)} if entry else {})


def schedule_document(document: Mapping[str, Any]) -> Document:
    base, active = base_sizes(document), active_rule(document).get("rule")
    entries = entries_of(document)
    found: Document = {
        "entries": [entry_document(document, each, base, active) for each in entries],
        "baseConfig": {
            "autoscalingMode": base.mode,
            "minReplicaMemoryGb": base.min_gib,
            "maxReplicaMemoryGb": base.max_gib,
            "minReplicas": base.min_replicas,
            "maxReplicas": base.max_replicas,
            "idleScaling": base.sleeps,
            "idleTimeoutMinutes": base.idle_minutes,
        },
    }
    if any(each.name == active for each in entries):
        found["activeEntryId"] = entry_id(document, active)
    return found


def entry_document(
    document: Mapping[str, Any], entry: WeeklyEntry, base: Sizes, active: str | None
) -> Document:
    found: Document = {
        "id": entry_id(document, entry.name),
        "name": entry.name,
        "weekdays": list(entry.weekdays),
        "startHourUtc": entry.start_hour,
        "endHourUtc": entry.end_hour,
        "autoscalingMode": base.mode,
        "isActiveNow": entry.name == active,
    }
    if entry.memory_gib:
        found |= {"minReplicaMemoryGb": entry.memory_gib, "maxReplicaMemoryGb": entry.memory_gib}
    if entry.replicas:
        found |= {"minReplicas": entry.replicas, "maxReplicas": entry.replicas}
    return found


def entries_of(document: Mapping[str, Any]) -> list[WeeklyEntry]:
    return weekly_entries(document["spec"].get("schedule") or ())


def entry_id(document: Mapping[str, Any], name: str | None) -> str:
    """Stays the same when the schedule is replaced."""
    return str(uuid5(UUID(document["metadata"]["uid"]), name or ""))
