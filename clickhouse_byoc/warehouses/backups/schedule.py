"""Schedule of the backups of a warehouse."""

from collections.abc import Iterable
from datetime import datetime, timedelta

from clickhouse_byoc.contract.backup import DAY, Backup, BackupPlan, Trigger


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
    if plan.start_hour is not None:
        return next_at_hour(plan, plan.start_hour, last, created_at, now)
    anchor = min(last or created_at, now)
    return latest_occurrence(anchor + plan.period, plan.period, now)


def next_at_hour(
    plan: BackupPlan, hour: int, last: datetime | None, created_at: datetime, now: datetime
) -> datetime:
    """The first start time after the last backup that is at least the period minus one day
    later."""
    after = min(created_at, now) if last is None else last + plan.period - DAY
    return latest_occurrence(next_hour(after, hour), plan.period, now)


def next_hour(moment: datetime, hour: int) -> datetime:
    """The first `hour`:00 after `moment`."""
    same_day = moment.replace(hour=hour, minute=0, second=0, microsecond=0)
    return same_day if same_day > moment else same_day + DAY


def latest_occurrence(first: datetime, period: timedelta, now: datetime) -> datetime:
    """The last of `first`, `first + period`, ... that is not in the future, otherwise `first`."""
    if first > now:
        return first
    return first + (now - first) // period * period
