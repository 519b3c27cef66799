"""Checks whether a backup or a restore has ended, and describes it while it runs."""

from __future__ import annotations

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.backups.view import (
    BackupView,
    RestoreView,
    format_bytes,
)

REFUSAL_REASONS = ("NoWarehouse", "NoBackupBucket")


def has_ended(view: BackupView | None) -> bool:
    if view is None:
        return True
    if view.phase == "Failed" or view.reason in REFUSAL_REASONS:
        raise OperationError(
            f"Backup {view.name} failed: {view.message or view.reason}",
            f"`byoc backup show {view.name}` shows the details.",
        )
    if view.phase == "Incomplete":
        raise OperationError(
            f"Backup {view.name} is incomplete: {view.message}",
            "The rest of the backup can be restored."
            " docs/backups-reference.md#what-a-backup-contains says what to do in each case.",
        )
    return view.phase == "Done"


def is_restored(view: RestoreView | None) -> bool:
    if view is not None and view.phase == "Failed":
        raise OperationError(
            f"The restore into {view.warehouse} failed: {view.message or view.reason}",
            f"Check `byoc warehouse show {view.warehouse}`, then delete it and restore again.",
        )
    return view is None or view.phase == "Done"


def describe_backup(view: BackupView) -> str:
    parts = [view.phase]
    if view.phase == "Running":
        parts.append(f"{view.type} on replica {view.replica}, {view.files_written} files written")
    elif view.phase == "Done":
        parts.append(f"{view.type}, {format_bytes(view.size_bytes)}")
    if view.message:
        parts.append(view.message)
    return ", ".join(parts)


def describe_restore(view: RestoreView) -> str:
    message = view.message if view.message != view.step else ""
    return ", ".join(part for part in (view.phase, view.step, view.backup, message) if part)
