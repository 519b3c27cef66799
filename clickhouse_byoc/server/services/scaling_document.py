"""Size, scaling and schedule of a service as the API shows them.

While an entry of the schedule is active, the controller writes its sizes into the object and keeps
the previous ones in the status. The API calls the latter the base.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from typing import Final
from uuid import UUID, uuid5

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.scaling_state import Memory
from clickhouse_byoc.contract.service_status import ServiceStatus
from clickhouse_byoc.operations.services.estimates import Duration
from clickhouse_byoc.operations.services.weekly_schedule import WeeklyEntry, weekly_entry
from clickhouse_byoc.server.api.answers import services as answers

VERTICAL: Final = "vertical"
HORIZONTAL: Final = "horizontal"


@dataclass(frozen=True, kw_only=True)
class Sizes:
    """Memory is that of one replica in GiB."""

    mode: answers.Mode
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


def current_scaling(service: Service, status: ServiceStatus, base: Sizes) -> answers.CurrentScaling:
    rule, asked = active_rule(status), service.asked_size
    entry = next((each for each in entries_of(service) if each.name == rule.rule), None)
    gib = asked.memory_gib if entry and entry.memory_gib and asked else None
    replicas = service.replicas if entry and entry.replicas else None
    return answers.CurrentScaling(
        effective_autoscaling_mode=base.mode,
        effective_min_replica_memory_gb=gib or base.min_gib,
        effective_max_replica_memory_gb=gib or base.max_gib,
        effective_min_replicas=replicas or base.min_replicas,
        effective_max_replicas=replicas or base.max_replicas,
        effective_idle_scaling=base.sleeps,
        effective_idle_timeout_minutes=base.idle_minutes,
        active_entry_id=entry_id(service, entry.name) if entry else None,
    )


def duration_document(duration: Duration | None) -> answers.Duration | None:
    return answers.Duration.from_record(duration) if duration else None


def schedule_document(service: Service, status: ServiceStatus) -> answers.Schedule:
    base, active = base_sizes(service, status), active_rule(status).rule
    entries = entries_of(service)
    is_active = any(each.name == active for each in entries)
    return answers.Schedule(
        entries=[entry_document(service, each, base, active) for each in entries],
        base_config=answers.BaseScaling(
            autoscaling_mode=base.mode,
            min_replica_memory_gb=base.min_gib,
            max_replica_memory_gb=base.max_gib,
            min_replicas=base.min_replicas,
            max_replicas=base.max_replicas,
            idle_scaling=base.sleeps,
            idle_timeout_minutes=base.idle_minutes,
        ),
        active_entry_id=entry_id(service, active) if is_active else None,
    )


def entry_document(
    service: Service, entry: WeeklyEntry, base: Sizes, active: str
) -> answers.ScheduleEntry:
    return answers.ScheduleEntry(
        id=entry_id(service, entry.name),
        name=entry.name,
        weekdays=list(entry.weekdays),
        start_hour_utc=entry.start_hour,
        end_hour_utc=entry.end_hour,
        autoscaling_mode=base.mode,
        is_active_now=entry.name == active,
        min_replica_memory_gb=entry.memory_gib,
        max_replica_memory_gb=entry.memory_gib,
        min_replicas=entry.replicas,
        max_replicas=entry.replicas,
    )


def entries_of(service: Service) -> list[WeeklyEntry]:
    return [weekly_entry(each) for each in service.schedule]


def entry_id(service: Service, name: str) -> UUID:
    """The id stays the same when the schedule is replaced."""
    return uuid5(UUID(service.uid), name)
