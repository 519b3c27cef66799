"""What the status of a warehouse says about its backups."""

from datetime import datetime

from clickhouse_byoc.contract.backup import BackupReason
from clickhouse_byoc.contract.bucket_expiry import why_too_long
from clickhouse_byoc.contract.warehouse_status import BackupsStatus
from clickhouse_byoc.warehouses.backups.chain import finish_order
from clickhouse_byoc.warehouses.backups.decision import is_covered, running_backup
from clickhouse_byoc.warehouses.backups.expiry import describe_expiry
from clickhouse_byoc.warehouses.backups.schedule import next_due
from clickhouse_byoc.warehouses.backups.steps import BackupsSeen
from clickhouse_byoc.warehouses.lifecycle.status import Condition

WARNING_REASONS = (
    BackupReason.DATABASES_MISSING,
    BackupReason.GAVE_UP,
    BackupReason.STATEMENT_FAILED,
    BackupReason.REPLICA_LOST,
)


def summary(seen: BackupsSeen, now: datetime) -> BackupsStatus:
    done = sorted((b for b in seen.backups if b.good and not b.deleting), key=finish_order)
    latest = max(seen.backups, key=lambda b: (b.created_at, b.name), default=None)
    current = running_backup(seen)
    newest = done[-1] if done else None
    scheduled = seen.plan is not None and seen.made_at is not None and seen.place is not None
    # The first backup that a sleeping primary does not need stays due, which saves a write an hour.
    as_of = latest.created_at if latest and is_covered(seen) else now
    due = next_due(seen.plan, seen.made_at, seen.backups, as_of) if scheduled else None  # type: ignore[arg-type]
    failing = latest is not None and latest.reason in WARNING_REASONS
    return BackupsStatus(
        count=len(done),
        newest=newest.name if newest else None,
        newest_at=newest.finished_at if newest else None,
        next_at=due,
        running=current.name if current else None,
        failing=latest.name if latest and failing else None,
        problem=describe_problem(seen) or None,
    )


def describe_problem(seen: BackupsSeen) -> str:
    for backup in (each for each in seen.backups if each.expires_soon):
        expiry = describe_expiry(backup.name, backup.bucket_expires_at)
        command = f"byoc backup create {backup.warehouse}"
        return f"{expiry}; while the primary is not stopped, `{command}` makes a new one"
    why = why_too_long(seen.plan.retention if seen.plan else None, seen.expiry)
    return f"{why}; lower spec.backup.retentionHours" if why else ""


def backup_conditions(status: BackupsStatus) -> list[Condition]:
    """Returns a condition only while there is a problem."""
    if not status.problem:
        return []
    return [
        Condition(type="BackupsKept", holds=False, reason="BucketExpiry", message=status.problem)
    ]
