"""A backup and a restore as people see them. Phases and reasons of a newer release are shown as
they are, so these are not read through the strict types of the controller."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.common import quantity
from clickhouse_byoc.contract.backup import Protections, TableFigures
from clickhouse_byoc.contract.backup_record import requested_backup
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.contract.timestamps import parse_optional_timestamp
from clickhouse_byoc.contract.unreadable import parser


@dataclass(frozen=True, kw_only=True)
class BackupView:
    name: str
    namespace: str
    warehouse: str
    trigger: str
    phase: str
    reason: str
    message: str
    attempt: int
    replica: str
    type: str
    base: str
    chain: int
    location: str
    started_at: datetime | None
    finished_at: datetime | None
    expires_at: datetime | None
    duration_seconds: int | None
    files_written: int
    files: int
    size_bytes: int
    total_bytes: int
    rows: int | None
    databases: tuple[str, ...]
    tables: tuple[TableFigures, ...]
    tables_omitted: int
    not_included: tuple[str, ...]
    created_at: datetime | None
    missing: tuple[str, ...] = ()
    bucket_expires_at: datetime | None = None
    expires_soon: bool = False
    trimmed_tables: int = 0
    protections: Protections | None = None


@dataclass(frozen=True, kw_only=True)
class RestoreView:
    warehouse: str
    phase: str
    reason: str
    message: str
    backup: str
    replica: str
    step: str
    started_at: datetime | None
    finished_at: datetime | None
    tables: int
    differing: tuple[str, ...]
    not_restored: tuple[str, ...]
    inactive: tuple[str, ...]
    """The first of `inactive_count` objects that wait for the activation."""
    inactive_count: int
    drill: bool
    activation_seen: str
    activation_error: str
    warnings: tuple[str, ...] = ()


@parser
def backup_view(document: ReadOnlyDocument) -> BackupView:
    backup = requested_backup(document)
    status: ReadOnlyDocument = document.get("status") or {}
    phase = status.get("phase", "Pending")
    expires_at = parse_optional_timestamp(status.get("expiresAt"))
    bucket_expires_at = parse_optional_timestamp(status.get("bucketExpiresAt"))
    return BackupView(
        name=backup.name,
        namespace=backup.namespace,
        warehouse=backup.warehouse,
        trigger=backup.trigger.value,
        phase="Deleting" if backup.deleting else phase,
        reason=status.get("reason", ""),
        message=status.get("message", ""),
        attempt=status.get("attempt", 0),
        replica=status.get("replica", ""),
        type=status.get("type", ""),
        base=status.get("base", ""),
        chain=status.get("chain", 0),
        location=status.get("location", ""),
        started_at=parse_optional_timestamp(status.get("startedAt")),
        finished_at=parse_optional_timestamp(status.get("finishedAt")),
        expires_at=min(filter(None, (expires_at, bucket_expires_at)), default=None),
        bucket_expires_at=bucket_expires_at,
        expires_soon=status.get("expiresSoon", False),
        protections=read(Protections, status["protections"]) if "protections" in status else None,
        duration_seconds=status.get("durationSeconds"),
        files_written=status.get("filesWritten", 0),
        files=status.get("files", 0),
        size_bytes=status.get("sizeBytes", 0),
        total_bytes=status.get("totalBytes", 0),
        rows=status.get("rows"),
        databases=(*status.get("databases", ()), *status.get("localDatabases", ())),
        tables=tuple(read(TableFigures, each) for each in status.get("tables") or ()),
        trimmed_tables=status.get("trimmedTables", 0),
        tables_omitted=status.get("tablesOmitted", 0),
        missing=tuple(status.get("missingDatabases") or ()),
        not_included=tuple(status.get("notIncluded") or ()),
        created_at=parse_optional_timestamp(document["metadata"].get("creationTimestamp")),
    )


def restore_view(document: ReadOnlyDocument) -> RestoreView:
    """The progress of a restore, read from its target warehouse."""
    restore: ReadOnlyDocument = (document.get("status") or {}).get("restore") or {}
    source = requested_warehouse(document).restore_from
    return RestoreView(
        warehouse=document["metadata"]["name"],
        phase=restore.get("phase", "Pending"),
        reason=restore.get("reason", ""),
        message=restore.get("message", ""),
        backup=restore.get("backup") or restore.get("path", ""),
        replica=restore.get("replica", ""),
        step=restore.get("step", ""),
        started_at=parse_optional_timestamp(restore.get("startedAt")),
        finished_at=parse_optional_timestamp(restore.get("finishedAt")),
        tables=restore.get("tables", 0),
        differing=tuple(restore.get("differing") or ()),
        not_restored=tuple(restore.get("notRestored") or ()),
        inactive=tuple(restore.get("inactive") or ()),
        inactive_count=restore.get("inactiveCount", 0),
        drill=source is not None and source.drill,
        activation_seen=restore.get("activationSeen", ""),
        activation_error=restore.get("activationError", ""),
        warnings=tuple(restore.get("warnings") or ()),
    )


format_bytes = quantity.format_bytes
BackedUpTable = TableFigures  # programs for earlier releases import this name
