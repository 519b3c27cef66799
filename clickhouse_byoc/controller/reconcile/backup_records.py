"""Keeps the records in the bucket and the Backup objects in step, during a pass."""

from collections.abc import Iterable
from datetime import datetime, timedelta

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.controller.backups.records import BackupRecords
from clickhouse_byoc.warehouses.backups.removal import backups_to_record
from clickhouse_byoc.warehouses.backups.steps import BackupAction, BackupStep

DESTRUCTIVE_ACTIONS = (BackupAction.EXPIRE, BackupAction.ERASE)
REFUSAL_TIMEOUT = timedelta(minutes=3)

log = structlog.get_logger("controller")


def finds_more_backups(step: BackupStep, place: Place | None, records: BackupRecords) -> bool:
    """Returns whether the step was decided without backups whose objects are missing. Those may
    need the files that it erases, or be the backup that it schedules."""
    backup = step.backup
    if step.action in DESTRUCTIVE_ACTIONS and backup and backup.done and backup.place:
        return records.find_in(backup.place)
    if step.action is BackupAction.SCHEDULE and place is not None:
        try:
            return records.find_in(place)
        except ClusterError as error:
            log.warning("cannot search for backups", error=str(error))
    return False


def try_to_record(backup: Backup, records: BackupRecords) -> bool:
    """A bucket that refuses the record must not hold up other backups."""
    try:
        records.write(backup)
    except ClusterError as error:
        log.warning("cannot record backup in the bucket", backup=backup.name, error=str(error))
        return False
    return True


def record_backups(backups: Iterable[Backup], records: BackupRecords) -> None:
    for backup in backups_to_record(backups):
        if not try_to_record(backup, records):
            return
        records.tools.objects.release_recorded(backup)


def hand_over_files(backup: Backup, records: BackupRecords, now: datetime) -> None:
    """Notes in the record that the files are not to be found again. A bucket that is gone must not
    keep the object forever."""
    try:
        records.write(backup)
    except ClusterError as error:
        if now - (backup.deleted_at or now) < REFUSAL_TIMEOUT:
            raise
        message = f"The backup may be found again, and then expires: {error}"
        records.tools.objects.announce(backup, "RecordNotWritten", message, warning=True)
    records.tools.objects.set_finalizer(backup, present=False)
