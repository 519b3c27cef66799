"""Convert backups to and from Kubernetes documents."""

from collections.abc import Mapping
from dataclasses import asdict
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.contract.backup import (
    Backup,
    BackupPhase,
    BackupPlan,
    BackupReason,
    BackupType,
    OwnBucket,
    Place,
    RequestedType,
    TableFigures,
    Trigger,
)
from clickhouse_byoc.contract.documents import DRAFT, ReadOnlyDocument
from clickhouse_byoc.contract.moments import moment_from, moment_text, optional_text
from clickhouse_byoc.contract.names import (
    API_VERSION,
    ERASE_FILES,
    FINALIZER,
    FOUND_IN,
    KEEP_FILES,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.unreadable import parser

Status = dict[str, Any]
MAX_MESSAGE_LENGTH = 1000


def plan_from(section: ReadOnlyDocument) -> BackupPlan:
    """The `backup` section of the spec of a warehouse."""
    start = section.get("startTime")
    own = section.get("bucket")
    return BackupPlan(
        enabled=section.get("enabled", BackupPlan.enabled),
        period_hours=section.get("periodHours", BackupPlan.period_hours),
        retention_hours=section.get("retentionHours", BackupPlan.retention_hours),
        start_hour=int(start[:2]) if start else None,
        own_bucket=own_bucket_from(own) if own else None,
    )


def own_bucket_from(section: ReadOnlyDocument) -> OwnBucket:
    return OwnBucket(
        bucket=section["name"],
        path=section.get("path", ""),
        region=section.get("region", ""),
        role_arn=section.get("roleArn", ""),
        role_session_name=section.get("roleSessionName", ""),
        secret=section.get("credentialsSecret", ""),
    )


def requested_backup(document: ReadOnlyDocument) -> Backup:
    """Ignores the status, in which a newer release may use unknown values."""
    return backup_from({**document, "status": None})


@parser
def backup_from(document: ReadOnlyDocument) -> Backup:
    meta, spec = DRAFT | document["metadata"], document["spec"]
    status: ReadOnlyDocument = document.get("status") or {}
    retention = spec.get("retentionHours")
    notes = meta.get("annotations") or {}
    started_at = moment_in(status, "startedAt") if FOUND_IN in notes else None
    return Backup(
        name=meta["name"],
        namespace=meta["namespace"],
        uid=meta["uid"],
        generation=meta.get("generation", 1),
        created_at=started_at or moment_from(meta["creationTimestamp"]),
        deleting="deletionTimestamp" in meta,
        finalizing=FINALIZER in meta.get("finalizers", ()),
        deleted_at=moment_in(meta, "deletionTimestamp"),
        keep_files=KEEP_FILES in notes,
        erase_files=ERASE_FILES in notes,
        found_in=notes.get(FOUND_IN, ""),
        warehouse=spec["warehouse"],
        requested_type=RequestedType(spec.get("type", Backup.requested_type)),
        trigger=Trigger(spec.get("trigger", Backup.trigger)),
        scheduled_for=moment_in(spec, "scheduledFor"),
        retention=timedelta(hours=retention) if retention else None,
        **recorded_fields(status),
        status=dict(status),
    )


def recorded_fields(status: ReadOnlyDocument) -> dict[str, Any]:
    """Backup fields stored in its status."""
    made = status.get("type")
    place = status.get("place")
    return {
        "phase": BackupPhase(status.get("phase", BackupPhase.PENDING)),
        "reason": BackupReason(status.get("reason", BackupReason.CREATED)),
        "message": status.get("message", ""),
        "attempt": status.get("attempt", 0),
        "id": status.get("id", ""),
        "rid": status.get("replica", ""),
        "sent": status.get("sent", False),
        "place": place_from(place) if place else None,
        "path": status.get("path", ""),
        "type": BackupType(made) if made else None,
        "base": status.get("base", ""),
        "chain": status.get("chain", 1),
        "started_at": moment_in(status, "startedAt"),
        "seen_at": moment_in(status, "silentSince"),
        "finished_at": moment_in(status, "finishedAt"),
        "retry_at": moment_in(status, "retryAt"),
        "expires_at": moment_in(status, "expiresAt"),
        "databases": tuple(status.get("databases") or ()),
        "local_databases": tuple(status.get("localDatabases") or ()),
        "missing_databases": tuple(status.get("missingDatabases") or ()),
        "not_included": tuple(status.get("notIncluded") or ()),
        "files_written": status.get("filesWritten", 0),
        "files": status.get("files", 0),
        "size_bytes": status.get("sizeBytes", 0),
        "total_bytes": status.get("totalBytes", 0),
        "tables": tuple(TableFigures(**table) for table in status.get("tables") or ()),
        "tables_omitted": status.get("tablesOmitted", 0),
        "counted": status.get("counted", bool(status.get("tables"))),
    }


def backup_status(backup: Backup, scheme: str) -> Status:
    duration = backup.duration
    place = backup.place
    return {
        "phase": backup.phase.value,
        "reason": backup.reason.value,
        "message": backup.message[:MAX_MESSAGE_LENGTH],
        "observedGeneration": backup.generation,
        "attempt": backup.attempt,
        "id": backup.id or None,
        "replica": backup.rid or None,
        "sent": backup.sent,
        "place": place_status(place) if place else None,
        "location": f"{scheme}://{place.bucket}/{place.prefix}{backup.path}" if place else None,
        "path": backup.path or None,
        "type": backup.type.value if backup.type else None,
        "base": backup.base or None,
        "chain": backup.chain if backup.type else None,
        "startedAt": optional_text(backup.started_at),
        "silentSince": optional_text(backup.seen_at),
        "finishedAt": optional_text(backup.finished_at),
        "retryAt": optional_text(backup.retry_at),
        "expiresAt": optional_text(backup.expires_at),
        "durationSeconds": int(duration.total_seconds()) if duration is not None else None,
        "databases": list(backup.databases),
        "localDatabases": list(backup.local_databases),
        "missingDatabases": list(backup.missing_databases),
        "notIncluded": list(backup.not_included),
        "filesWritten": backup.files_written,
        "files": backup.files,
        "sizeBytes": backup.size_bytes,
        "totalBytes": backup.total_bytes,
        "tables": [asdict(table) for table in backup.tables],
        "tablesOmitted": backup.tables_omitted,
        "counted": backup.counted,
        "rows": sum(table.rows for table in backup.tables) if backup.done else None,
    }


def place_from(section: ReadOnlyDocument) -> Place:
    return Place(
        bucket=section["bucket"],
        prefix=section["prefix"],
        region=section.get("region", ""),
        role_arn=section.get("roleArn", ""),
        role_session_name=section.get("roleSessionName", ""),
        secret=section.get("credentialsSecret", ""),
    )


def place_status(place: Place) -> Status:
    return {
        "bucket": place.bucket,
        "prefix": place.prefix,
        "region": place.region or None,
        "roleArn": place.role_arn or None,
        "roleSessionName": place.role_session_name or None,
        "credentialsSecret": place.secret or None,
    }


def scheduled_backup(warehouse: str, namespace: str, due: datetime) -> dict[str, Any]:
    """The name contains the scheduled time, so creating it twice has no effect."""
    return backup_document(
        f"{warehouse}-{due:%Y%m%d-%H%M}",
        namespace,
        {"warehouse": warehouse, "trigger": "schedule", "scheduledFor": moment_text(due)},
    )


def backup_document(name: str, namespace: str, spec: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "apiVersion": API_VERSION,
        "kind": "Backup",
        "metadata": {
            "name": name,
            "namespace": namespace,
            "labels": {WAREHOUSE_LABEL: spec["warehouse"]},
            "finalizers": [FINALIZER],
        },
        "spec": dict(spec),
    }


def deletion_request(document: ReadOnlyDocument, *, keep_files: bool) -> dict[str, Any]:
    """Returns the patch that precedes a deliberate deletion. Its finalizer makes the object wait
    for the controller."""
    meta = document["metadata"]
    wanted, other = (KEEP_FILES, ERASE_FILES) if keep_files else (ERASE_FILES, KEEP_FILES)
    change: dict[str, Any] = {"annotations": {wanted: "", other: None}}
    if "deletionTimestamp" not in meta:
        change["finalizers"] = list(dict.fromkeys([*(meta.get("finalizers") or ()), FINALIZER]))
    return {"metadata": change}


def moment_in(section: ReadOnlyDocument, name: str) -> datetime | None:
    return moment_from(section[name]) if section.get(name) else None
