"""Holds up the deletion of a primary whose data is to be kept, until it has a last backup.

The volumes and objects that a deleted primary leaves cannot be attached again, so only a backup
keeps its data. Writers that are deleted with it keep running too: it fetches their last rows.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.contract.backup import Backup, BackupPhase, BackupReason
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.names import SKIP_LAST_BACKUP
from clickhouse_byoc.contract.service_status import BACKED_UP
from clickhouse_byoc.contract.warehouse_spec import Retention
from clickhouse_byoc.scaling.replicas import ObservedReplicas, ReplicaSeen
from clickhouse_byoc.scaling.selection import rids
from clickhouse_byoc.scaling.steps import Action, Reason, Step
from clickhouse_byoc.warehouses.lifecycle.status import Condition
from clickhouse_byoc.warehouses.lifecycle.steps import act, wait

START_TIMEOUT = timedelta(minutes=10)
"""After this time, a replica or a backup that has not started is reported. It is still awaited."""
SETTLE_TIMEOUT = timedelta(minutes=2)
"""A server that has just started gets this long to connect its tables to Keeper."""


@dataclass(frozen=True, kw_only=True)
class OwedBackup:
    primary: str
    backup: Backup | None = None
    staying: tuple[str, ...] = ()
    """Secondaries that are not being deleted."""
    trouble: str = ""
    """Why the warehouse cannot run servers."""


def wants_last_backup(primary: Service, warehouse: Warehouse) -> bool:
    """The data of a warehouse that is still being restored is in a backup already."""
    restoring = warehouse.restore_from and not (warehouse.restore and warehouse.restore.ended)
    is_kept = warehouse.retention is Retention.RETAIN and not restoring
    return primary.deleting and is_kept and not primary.requests.skip_last_backup


def owed_backup(
    primary: Service, warehouse: Warehouse, services: Sequence[Service], backups: Iterable[Backup]
) -> OwedBackup | None:
    """Returns None once the last backup is complete."""
    backup = next((each for each in backups if each.last_of == primary.uid), None)
    if backup is not None and backup.good and not backup.deleting:
        return None
    return OwedBackup(
        primary=primary.name,
        backup=backup,
        staying=tuple(sorted(each.name for each in services if not each.deleting)),
        trouble=warehouse.keeper_trouble,
    )


def last_backup_step(
    owed: OwedBackup, service: Service, seen: ObservedReplicas, now: datetime
) -> Step:
    """Takes the clients away, starts the replicas, asks for the backup and waits for it."""
    holders, soon = [r for r in seen.replicas if r.holds_data], seen.limits.look_soon
    if serving := rids(seen.replicas, lambda r: r.serving):
        return act(Action.UNSERVE, Reason.DELETE_WANTED, serving)
    if owed.trouble:
        return failed(owed, owed.trouble)
    if stopped := rids(holders, lambda r: r.stopped):
        return act(Action.START, Reason.LAST_BACKUP, stopped)
    if not service.is_primary:
        return wait(Reason.LAST_BACKUP, f"waiting for the last backup of {owed.primary}", soon)
    if owed.backup is not None:
        if why := why_failed(owed.backup, now):
            return failed(owed, why)
        return wait(Reason.LAST_BACKUP, f"making the last backup, {owed.backup.name}", soon)
    if any(r.usable for r in holders) and not any(is_settling(r, now) for r in holders):
        return act(Action.BACK_UP, Reason.LAST_BACKUP)
    if all(now - (r.pod_created_at or now) >= START_TIMEOUT for r in holders):
        details = "".join(f"; {r.rid}: {r.detail}" for r in holders if r.detail)
        return failed(owed, f"no replica with the data responds{details}")
    return wait(Reason.LAST_BACKUP, "starting the replicas for the last backup", soon)


def is_settling(replica: ReplicaSeen, now: datetime) -> bool:
    is_fit = replica.usable and replica.probe is not None and not replica.probe.readonly_tables
    since = replica.ready_at or replica.pod_created_at or now
    return not is_fit and now - since < SETTLE_TIMEOUT


def why_failed(backup: Backup, now: datetime) -> str:
    if backup.deleting or backup.running:
        return ""
    if backup.phase is not BackupPhase.PENDING:
        return (
            f"backup {backup.name} is {backup.phase.value}: {backup.message}."
            f" `byoc backup delete {backup.name}` makes the controller try again"
        )
    if backup.attempt:
        return f"backup {backup.name} has failed, and will be tried again: {backup.message}"
    is_late = now - backup.created_at >= START_TIMEOUT and backup.reason is not BackupReason.QUEUED
    if is_late or backup.reason is BackupReason.NO_BUCKET:
        return f"backup {backup.name} cannot start: {backup.message}"
    return ""


def failed(owed: OwedBackup, why: str) -> Step:
    return wait(
        Reason.LAST_BACKUP_FAILED,
        f"{owed.primary} is not deleted without a complete last backup, and {why}. To delete it"
        f" anyway, run `byoc service delete {owed.primary} --no-last-backup`, or annotate it with"
        f" {SKIP_LAST_BACKUP}=true",
    )


def last_backup_conditions(step: Step) -> list[Condition]:
    if step.reason not in (Reason.LAST_BACKUP, Reason.LAST_BACKUP_FAILED):
        return []
    return [Condition(type=BACKED_UP, holds=False, reason=step.reason.value, message=step.message)]
