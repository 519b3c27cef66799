"""Schedule of the backups of a warehouse."""

from collections.abc import Iterable
from datetime import datetime, timedelta

from clickhouse_byoc.contract.backup import Backup, Trigger
from clickhouse_byoc.contract.backup_plan import DAY, BackupPlan

FIRST_BACKUP_AFTER = timedelta(minutes=55)
"""A new warehouse has its first tables by then, and does not go a whole period without a backup."""


def next_due(
    plan: BackupPlan, created_at: datetime, backups: Iterable[Backup], now: datetime
) -> datetime | None:
    """Time of the next scheduled backup; due unless it is in the future.

    Only the latest missed backup is made up for. A backup scheduled in the future, by a wrong
    clock, is ignored.
    """
    if not plan.enabled:
        return None
    slots = [b.scheduled_for for b in backups if b.trigger is Trigger.SCHEDULE]
    last = max((slot for slot in slots if slot is not None and slot <= now), default=None)
    if last is None:
        first = min(created_at, now) + FIRST_BACKUP_AFTER
        if plan.start_hour is not None:
            regular = next_hour(min(created_at, now), plan.start_hour)
            first = regular if regular <= max(first, now) else first
        return latest_occurrence(first, plan.period, now)
    if plan.start_hour is None:
        return latest_occurrence(last + plan.period, plan.period, now)
    first = next_hour(last + plan.period - DAY, plan.start_hour)
    return latest_occurrence(first, plan.period, now)


def next_hour(moment: datetime, hour: int) -> datetime:
    """Returns the first `hour`:00 after `moment`."""
    same_day = moment.replace(hour=hour, minute=0, second=0, microsecond=0)
    return same_day if same_day > moment else same_day + DAY


def latest_occurrence(first: datetime, period: timedelta, now: datetime) -> datetime:
    """The last of `first`, `first + period`, ... that is not in the future, otherwise `first`."""
    if first > now:
        return first
    return first + (now - first) // period * period
