"""Changes when a warehouse is backed up, and how long its backups are kept."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.contract.backup_plan import BackupPlan
from clickhouse_byoc.contract.limits import PERIOD_HOURS, PERIOD_HOURS_WITH_START, RETENTION_HOURS
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.backups.requests import check_retention
from clickhouse_byoc.operations.cluster import WAREHOUSE

START_TIMES = frozenset(f"{hour:02}:00" for hour in range(24))


def change_schedule(
    backups: Backups,
    warehouse: str,
    *,
    period_hours: int | None = None,
    start_time: str | None = None,
    keep_days: int | None = None,
    enabled: bool | None = None,
) -> BackupPlan:
    """Returns the new plan. None leaves a setting unchanged, but a period replaces a start time,
    and a start time replaces a period that does not fit it."""
    plan = requested_warehouse(backups.require_warehouse(warehouse)).backup
    change = dict(timing_change(plan, period_hours, start_time))
    if keep_days is not None:
        if keep_days * 24 not in RETENTION_HOURS:
            raise InvalidRequestError(
                f"Backups cannot be kept for {keep_days} days.",
                f"Use 1 to {RETENTION_HOURS[-1] // 24}.",
            )
        check_retention(backups.cluster, plan, keep_days * 24)
        change["retentionHours"] = keep_days * 24
    if enabled is not None:
        change["enabled"] = enabled
    if not change:
        return plan
    patch = {"spec": {"backup": change}}
    changed = backups.cluster.patch(WAREHOUSE, warehouse, backups.namespace, patch)
    return requested_warehouse(changed).backup


def timing_change(plan: BackupPlan, hours: int | None, start: str | None) -> Mapping[str, Any]:
    if hours is not None and hours not in PERIOD_HOURS:
        raise InvalidRequestError(
            f"Backups cannot run every {hours} hours.",
            f"Use one of {', '.join(map(str, PERIOD_HOURS))}.",
        )
    if start is None:
        return {} if hours is None else {"periodHours": hours, "startTime": None}
    if start.zfill(5) not in START_TIMES:
        raise InvalidRequestError(
            f"{start!r} is not a start time.", "Use a full hour in UTC, such as 03:00."
        )
    if hours not in (None, *PERIOD_HOURS_WITH_START):
        raise InvalidRequestError(
            f"Backups that run every {hours} hours cannot have a start time.",
            "Leave out the start time, or use a period of 24 or 48 hours.",
        )
    fitting = plan.period_hours if plan.period_hours in PERIOD_HOURS_WITH_START else 24
    return {"periodHours": hours or fitting, "startTime": start.zfill(5)}
