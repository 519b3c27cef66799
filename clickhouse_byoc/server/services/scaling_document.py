"""Size, scaling and schedule of a service as the API shows them.

While an entry of the schedule is active, the controller writes its sizes into the object and keeps
the previous ones in the status. The API calls the latter the base.
"""

from __future__ import annotations

from dataclasses import asdict, dataclass
from datetime import timedelta
from uuid import UUID, uuid5

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.scaling_state import Memory
from clickhouse_byoc.contract.service_status import ServiceStatus
from clickhouse_byoc.operations.services.estimates import Duration
from clickhouse_byoc.operations.services.weekly_schedule import WeeklyEntry, weekly_entry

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


def base_sizes(service: Service, status: ServiceStatus) -> Sizes:
    """Returns the sizes that apply while no entry of the schedule is active."""
    band = service.autoscaling.horizontal
    replicas = active_rule(status).replicas_before or service.replicas
    return Sizes(
        mode=HORIZONTAL if band else VERTICAL,
        min_gib=service.smallest.memory_gib,
        max_gib=service.largest.memory_gib,
        min_replicas=band.min_replicas if band else replicas,
        max_replicas=band.max_replicas if band else replicas,
        sleeps=service.idle.enabled,
        idle_minutes=service.idle.after // timedelta(minutes=1),
    )


def active_rule(status: ServiceStatus) -> Memory:
    """Returns the state that is kept for the active rule; an empty one if none is active."""
    return status.scaling if status.scaling.rule_ends else Memory()


def scaling_fields(service: Service, status: ServiceStatus) -> Document:
    """The part of a service's document that is about its size."""
    base = base_sizes(service, status)
    fields: Document = {
        "minReplicaMemoryGb": base.min_gib,
        "maxReplicaMemoryGb": base.max_gib,
        "autoscalingMode": base.mode,
        "idleScaling": base.sleeps,
        "idleTimeoutMinutes": base.idle_minutes,
        "currentScaling": current_scaling(service, status, base),
    }
    if base.mode == HORIZONTAL:
        fields |= {
            "minReplicas": base.min_replicas,
            "maxReplicas": base.max_replicas,
            "replicaMemoryGb": base.min_gib,
        }
    else:
        fields["numReplicas"] = base.min_replicas
    if service.schedule:
        fields["scalingSchedule"] = schedule_document(service, status)
    return fields


def current_scaling(service: Service, status: ServiceStatus, base: Sizes) -> Document:
    rule, asked = active_rule(status), service.asked_size
    entry = next((each for each in entries_of(service) if each.name == rule.rule), None)
    gib = asked.memory_gib if entry and entry.memory_gib and asked else None
    replicas = service.replicas if entry and entry.replicas else None
    found = {
        "effectiveAutoscalingMode": base.mode,
        "effectiveMinReplicaMemoryGb": gib or base.min_gib,
        "effectiveMaxReplicaMemoryGb": gib or base.max_gib,
        "effectiveMinReplicas": replicas or base.min_replicas,
        "effectiveMaxReplicas": replicas or base.max_replicas,
        "effectiveIdleScaling": base.sleeps,
        "effectiveIdleTimeoutMinutes": base.idle_minutes,
    }
    return found | ({"activeEntryId": entry_id(service, entry.name)} if entry else {})


def duration_document(duration: Duration) -> Document:
    """The cloud's API has no such document."""
    return asdict(duration)


def schedule_document(service: Service, status: ServiceStatus) -> Document:
    base, active = base_sizes(service, status), active_rule(status).rule
    entries = entries_of(service)
    found: Document = {
        "entries": [entry_document(service, each, base, active) for each in entries],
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
        found["activeEntryId"] = entry_id(service, active)
    return found


def entry_document(service: Service, entry: WeeklyEntry, base: Sizes, active: str) -> Document:
    found: Document = {
        "id": entry_id(service, entry.name),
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


def entries_of(service: Service) -> list[WeeklyEntry]:
    return [weekly_entry(each) for each in service.schedule]


def entry_id(service: Service, name: str) -> str:
    """The id stays the same when the schedule is replaced."""
    return str(uuid5(UUID(service.uid), name))
