"""Conditions of a Service for autoscaling and its schedule."""

from collections.abc import Iterator
from datetime import datetime

from clickhouse_byoc.contract.scaling import ScheduleRule
from clickhouse_byoc.contract.service_status import ServiceStatus
from clickhouse_byoc.warehouses.lifecycle.scaling_settings import schedule_problems
from clickhouse_byoc.warehouses.lifecycle.status import Condition

IDLE_SIZING = frozenset({"mode_off", "no_metrics", "not_running", "single_primary"})
"""Reasons that mean autoscaling is not active."""


def sizing_conditions(
    status: ServiceStatus, schedule: tuple[ScheduleRule, ...], now: datetime
) -> Iterator[Condition]:
    told = status.recommendation
    if told:
        yield Condition(
            type="Sizing",
            holds=told.mode == "apply" and told.reason not in IDLE_SIZING,
            reason=told.reason,
            message=told.message,
        )
    if schedule:
        wrong = schedule_problems(schedule, now.date())
        yield Condition(
            type="ScheduleSound",
            holds=not wrong,
            reason="Unsound" if wrong else "Sound",
            message=" ".join(wrong),
        )
