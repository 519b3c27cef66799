"""The newest backup of each warehouse, which is all that can be restored after a destroy."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.backup_record import backup_from
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.warehouses.backups.chain import bases


@dataclass(frozen=True, kw_only=True)
class LastBackup:
    started_at: datetime
    oldest_object_at: datetime
    """The start time of the full backup that it builds on. A bucket deletes those objects first."""
    is_complete: bool
    bucket: str
    prefix: str
    path: str

    def is_in(self, bucket: str) -> bool:
        """On Azure, the state names an account, and a backup names ACCOUNT.CONTAINER."""
        return bucket in (self.bucket, self.bucket.partition(".")[0])


def last_backups(documents: Iterable[Document]) -> dict[str, LastBackup]:
    """Returns them by warehouse, also for warehouses that were deleted earlier."""
    backups = {each.name: each for each in parse_readable(backup_from, documents)}
    return {
        backup.warehouse: LastBackup(
            started_at=start_of(backup),
            oldest_object_at=min(map(start_of, (backup, *bases(backup, backups)))),
            is_complete=backup.good,
            bucket=backup.place.bucket,
            prefix=backup.place.prefix,
            path=backup.path,
        )
        for backup in sorted(backups.values(), key=start_of)
        if backup.done and backup.place and not backup.deleting
    }


def start_of(backup: Backup) -> datetime:
    return backup.started_at or backup.created_at
