"""The file with which a finished backup describes itself, so that it needs no Backup object.

Servers can write to the bucket too. So a record says nothing about where files are or how to reach
them: that is always the place in which it was found.
"""

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from clickhouse_byoc.contract.backup import Backup, BackupStatus, TableFigures
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.backup_record import (
    backup_document,
    backup_from,
    backup_status,
)
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.names import FOUND_IN
from clickhouse_byoc.contract.schemas.records import read, write
from clickhouse_byoc.contract.separation import SEPARATE_PREFIX, SHARED_PREFIX, account_prefix
from clickhouse_byoc.contract.timestamps import format_optional_timestamp
from clickhouse_byoc.errors import UnreadableObjectError
from clickhouse_byoc.warehouses.backups.storage import backup_place

RECORD = "backup.json"
MAX_RECORD_BYTES = 2 * 1024**2
"""This is more than the API server stores for one object."""


class RecordError(ValueError):
    """The file is not the record of the backup in its folder."""


def record_of(backup: Backup, deployment: Deployment) -> bytes:
    located = ("place", "location")
    status = {key: value for key, value in backup_status(backup, "").items() if key not in located}
    record = {
        "deployment": identity_of(deployment),
        "name": backup.name,
        "keepFiles": backup.keep_files,
        "spec": spec_of(backup),
        "status": status,
    }
    return json.dumps(record).encode()


def identity_of(deployment: Deployment) -> str:
    """Deployments may share a customer's bucket. The names of their own buckets are unique."""
    return f"{deployment.name}/{deployment.backup_bucket}"


def spec_of(backup: Backup) -> dict[str, Any]:
    spec = {
        "warehouse": backup.warehouse,
        "type": backup.requested_type.value,
        "trigger": backup.trigger.value,
        "scheduledFor": format_optional_timestamp(backup.scheduled_for),
        "lastOf": backup.last_of,
        "retentionHours": backup.retention and int(backup.retention.total_seconds()) // 3600,
    }
    return {key: value for key, value in spec.items() if value}


def recorded_backup(
    content: bytes, place: Place, folder: str, namespace: str, deployment: Deployment
) -> Backup | None:
    """Returns None for another deployment's backup, or if its owner has taken over the files."""
    try:
        record = json.loads(content)
        if record["deployment"] != identity_of(deployment) or record["keepFiles"]:
            return None
        status = record["status"] | {"place": write(place)}
        document = backup_document(record["name"], namespace, record["spec"])
        document["metadata"]["creationTimestamp"] = status["startedAt"]
        backup = backup_from(document | {"status": status})
        matches = (
            backup.done
            and folder.startswith(backup.name)
            and re.fullmatch(rf"{re.escape(folder)}/\d+", backup.path)
            and is_folder_of(backup.warehouse, place.warehouse_folder)
        )
    except (ValueError, LookupError, TypeError, AttributeError, UnreadableObjectError) as error:
        raise RecordError(f"it cannot be read: {error!r}") from error
    if not matches:
        raise RecordError("it describes no finished backup in this folder")
    return replace(backup, found_in=folder, finalizing=False, status={})


def recorded_tables(content: bytes) -> tuple[TableFigures, ...]:
    try:
        return read(BackupStatus, json.loads(content)["status"]).tables
    except (ValueError, LookupError, TypeError, AttributeError, UnreadableObjectError) as error:
        raise RecordError(f"it cannot be read: {error!r}") from error


def is_folder_of(warehouse: str, folder: str) -> bool:
    start = f"({SEPARATE_PREFIX}[^_]+_|{SHARED_PREFIX})"
    return bool(re.fullmatch(f"{start}{re.escape(warehouse)}-.{{1,8}}", folder))


def is_foreign(backup: Backup, warehouse: Warehouse) -> bool:
    """Checks whether the backup is stored where only the servers of other warehouses can write.
    A warehouse that still waits for the backup to restore has none of its own yet."""
    if not warehouse.source_known:
        return False
    folder = backup.place.warehouse_folder if backup.place else ""
    return not folder.startswith(f"{account_prefix(warehouse.service_account)}{warehouse.name}-")


def unknown_folders(place: Place, folders: Iterable[str], backups: Iterable[Backup]) -> list[str]:
    known = {b.folder for b in backups if b.place is not None and b.place.disk == place.disk}
    return sorted(set(folders) - known)


def with_free_name(found: Backup, backups: Sequence[Backup]) -> Backup:
    """Renames the backup after its folder if another backup has taken its name."""
    taken = any(b.name == found.name and b.found_in != found.folder for b in backups)
    return replace(found, name=found.folder) if taken else found


def found_document(backup: Backup) -> dict[str, Any]:
    """The annotation keeps the object from counting as a request until it has its status."""
    document = backup_document(backup.name, backup.namespace, spec_of(backup))
    document["metadata"] |= {"finalizers": [], "annotations": {FOUND_IN: backup.folder}}
    return document


def bucket_roots(deployment: Deployment, warehouses: Iterable[Warehouse]) -> set[Place]:
    """The places that hold a folder for each warehouse."""
    buckets = (deployment.backup_bucket, *(backup for _, backup in deployment.identities.values()))
    roots = {Place(bucket=each, prefix="") for each in buckets if each}
    for warehouse in warehouses:
        if place := backup_place(deployment, warehouse):
            above = place.prefix.removesuffix(f"{warehouse.prefix}/backups/")
            roots.add(replace(place, prefix=above))
    return roots
