"""Choose backups to delete, but never the newest good one, a base that others need, or one being
restored."""

from collections.abc import Collection, Iterable
from datetime import datetime

from clickhouse_byoc.contract.backup import Backup, BackupPhase
from clickhouse_byoc.warehouses.backups.chain import bases, finish_order
from clickhouse_byoc.warehouses.backups.limits import BackupLimits


def expired_backups(
    backups: Iterable[Backup], restoring: Collection[str], limits: BackupLimits, now: datetime
) -> list[Backup]:
    """Increments come before their bases, so the remaining backups are always complete."""
    present = [backup for backup in backups if not backup.deleting]
    needed = kept_names(present, restoring, now)
    going = [b for b in present if b.done and b.name not in needed]
    stale = [b for b in present if b.phase is BackupPhase.FAILED and is_stale(b, limits, now)]
    return [*sorted(going, key=lambda b: (b.chain, finish_order(b)), reverse=True), *stale]


def kept_names(backups: Iterable[Backup], restoring: Collection[str], now: datetime) -> set[str]:
    present = list(backups)
    by_name = {backup.name: backup for backup in present}
    done = [backup for backup in present if backup.done]
    kept = [b for b in done if b.expires_at is None or b.expires_at > now or b.name in restoring]
    good = [backup for backup in done if backup.good]
    kept += [max(some, key=finish_order) for some in (done, good) if some]
    kept += [b for b in present if b.running]
    return {b.name for b in kept} | {base.name for b in kept for base in bases(b, by_name)}


def is_stale(backup: Backup, limits: BackupLimits, now: datetime) -> bool:
    ended = backup.finished_at or backup.created_at
    return now - ended >= limits.failed_kept
