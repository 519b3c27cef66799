"""Choose backups to delete, but never the newest good one, the one from which the retention period
begins, the last one of a deleted primary, a base that others need, or one being restored."""

from collections.abc import Collection, Iterable, Sequence
from datetime import datetime

from clickhouse_byoc.contract.backup import Backup, BackupPhase
from clickhouse_byoc.warehouses.backups.chain import bases, finish_order
from clickhouse_byoc.warehouses.backups.limits import BackupLimits


def expired_backups(
    backups: Iterable[Backup], restoring: Collection[str], limits: BackupLimits, now: datetime
) -> list[Backup]:
    """Increments come before their bases, so the remaining backups are always complete."""
    present = [backup for backup in backups if not backup.given_up]
    needed = kept_names(present, restoring, now)
    going = [b for b in present if b.done and not b.deleting and b.name not in needed]
    stale = [b for b in present if b.phase is BackupPhase.FAILED and is_stale(b, limits, now)]
    return [*sorted(going, key=lambda b: (b.chain, finish_order(b)), reverse=True), *stale]


def kept_names(backups: Iterable[Backup], restoring: Collection[str], now: datetime) -> set[str]:
    present = list(backups)
    by_name = {backup.name: backup for backup in present}
    done = [backup for backup in present if backup.done]
    kept = [b for b in done if b.expires_at is None or b.expires_at > now or b.name in restoring]
    kept += [b for b in done if b.last_of]  # a new primary of the warehouse has other data
    for history in histories(done):
        kept += newest(history) + newest(before_retention(history, now))
    kept += [b for b in present if b.running or b.expired]  # its files may come back
    return {b.name for b in kept} | {base.name for b in kept for base in bases(b, by_name)}


def histories(backups: Iterable[Backup]) -> list[list[Backup]]:
    """A new warehouse with the name of an earlier one has other data, so its backups do not
    replace those of the earlier one."""
    by_folder: dict[str, list[Backup]] = {}
    for backup in backups:
        folder = backup.place.warehouse_folder if backup.place else ""
        by_folder.setdefault(folder, []).append(backup)
    return list(by_folder.values())


def newest(backups: Sequence[Backup]) -> list[Backup]:
    """Selects the newest backup and the newest good one."""
    good = [backup for backup in backups if backup.good]
    return [max(some, key=finish_order) for some in (backups, good) if some]


def before_retention(backups: Iterable[Backup], now: datetime) -> list[Backup]:
    """Restoring to the start of the retention period needs a backup that is older than that. A
    backup with its own retention is only meant to last that long."""
    return [b for b in backups if b.retention is None and b.expires_at and b.expires_at <= now]


def is_stale(backup: Backup, limits: BackupLimits, now: datetime) -> bool:
    if backup.expired:
        is_over = any(end and end <= now for end in (backup.expires_at, backup.bucket_expires_at))
        return is_over and now - (backup.vanished_at or now) >= limits.failed_kept
    ended = backup.finished_at or backup.created_at
    return now - ended >= limits.failed_kept
