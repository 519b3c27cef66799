"""Convert backups to and from Kubernetes documents."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from clickhouse_byoc.contract.backup import (
    Backup,
    BackupSpec,
    BackupStatus,
)
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.metadata import metadata_fields
from clickhouse_byoc.contract.names import (
    API_VERSION,
    ERASE_FILES,
    FINALIZER,
    FOUND_IN,
    KEEP_FILES,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.schemas.records import read_fields, write
from clickhouse_byoc.contract.timestamps import (
    format_timestamp,
    parse_optional_timestamp,
)
from clickhouse_byoc.contract.unreadable import parser


def requested_backup(document: ReadOnlyDocument) -> Backup:
    """Ignores the status, in which a newer release may use unknown values."""
    return backup_from({**document, "status": None})


@parser
def backup_from(document: ReadOnlyDocument) -> Backup:
    meta, status = document["metadata"], document.get("status") or {}
    notes = meta.get("annotations") or {}
    known = metadata_fields(document) | read_fields(BackupStatus, status)
    if FOUND_IN in notes and "started_at" in known:
        known["created_at"] = known["started_at"]
    known.setdefault("counted", "tables" in known)  # earlier releases did not record it
    return Backup(
        **known,
        **read_fields(BackupSpec, document["spec"]),
        deleted_at=parse_optional_timestamp(meta.get("deletionTimestamp")),
        keep_files=KEEP_FILES in notes,
        erase_files=ERASE_FILES in notes,
        found_in=notes.get(FOUND_IN, ""),
        status=dict(status),
    )


def backup_status(backup: Backup, scheme: str) -> Document:
    duration, place = backup.duration, backup.place
    rows = backup.trimmed_rows + sum(table.rows for table in backup.tables)
    return write(backup, BackupStatus) | {
        "observedGeneration": backup.generation,
        "location": f"{scheme}://{place.bucket}/{place.prefix}{backup.path}" if place else None,
        "chain": backup.chain if backup.type else None,
        "durationSeconds": int(duration.total_seconds()) if duration is not None else None,
        "rows": rows if backup.done else None,
    }


def scheduled_backup(warehouse: str, namespace: str, due: datetime) -> dict[str, Any]:
    """The name contains the scheduled time, so creating it twice has no effect."""
    return backup_document(
        f"{warehouse}-{due:%Y%m%d-%H%M}",
        namespace,
        {"warehouse": warehouse, "trigger": "schedule", "scheduledFor": format_timestamp(due)},
    )


def last_backup(warehouse: str, namespace: str, primary_uid: str) -> dict[str, Any]:
    spec = {"warehouse": warehouse, "lastOf": primary_uid}
    return backup_document(f"{warehouse}-last-{primary_uid[-8:]}", namespace, spec)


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
