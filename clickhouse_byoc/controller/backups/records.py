"""Writes the records of backups to the bucket, and creates missing Backup objects from them."""

import threading
from dataclasses import dataclass

import structlog

from clickhouse_byoc.contract.backup import Backup, BackupReason, TableFigures
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.controller.backups.interfaces import BackupTools, keys_of
from clickhouse_byoc.controller.cluster import Cluster, Key
from clickhouse_byoc.warehouses.backups.bucket_record import (
    MAX_RECORD_BYTES,
    RECORD,
    RecordError,
    is_foreign,
    record_of,
    recorded_backup,
    recorded_tables,
    unknown_folders,
    with_free_name,
)

CREATING = threading.Lock()
"""Passes and the periodic search can find the same backup at the same time."""

log = structlog.get_logger("controller")


@dataclass(frozen=True, kw_only=True)
class BackupRecords:
    tools: BackupTools
    cluster: Cluster
    namespace: str

    def write(self, backup: Backup) -> None:
        if backup.place is not None:
            keys = keys_of(self.tools, self.namespace, backup.place)
            content = record_of(backup, self.cluster.deployment())
            self.tools.store.put(backup.place, keys, f"{backup.folder}/{RECORD}", content)

    def find_in(self, place: Place) -> bool:
        """Returns whether a backup had no object. The objects are read before the bucket, so that a
        backup that is being erased is either known or gone."""
        known = self.tools.objects.backups(self.namespace)
        folders = self.tools.store.folders(place, keys_of(self.tools, self.namespace, place), "")
        unknown = unknown_folders(place, folders, known)
        found = [backup for folder in unknown if (backup := self.read(place, folder))]
        for backup in sorted(found, key=lambda backup: backup.chain):
            self.create(backup, place)
        return bool(found)

    def read(self, place: Place, folder: str) -> Backup | None:
        """Returns None for a folder without a usable record, which is left alone."""
        store, path = self.tools.store, f"{folder}/{RECORD}"
        keys = keys_of(self.tools, self.namespace, place)
        if not 0 < (store.size(place, keys, path) or 0) <= MAX_RECORD_BYTES:
            return None
        content, deployment = b"".join(store.read(place, keys, path)), self.cluster.deployment()
        try:
            backup = recorded_backup(content, place, folder, self.namespace, deployment)
        except RecordError as error:
            log.warning("ignoring the record of a backup", file=place.prefix + path, why=str(error))
            return None
        if backup is None or store.size(place, keys, f"{backup.path}/.backup") is None:
            return None
        namesake = self.cluster.warehouse(Key(self.namespace, backup.warehouse))
        return None if namesake and is_foreign(backup, namesake[0]) else backup

    def create(self, backup: Backup, place: Place) -> None:
        objects = self.tools.objects
        with CREATING:
            known = objects.backups(self.namespace)
            if not unknown_folders(place, [backup.folder], known):
                return
            created = objects.create_found(with_free_name(backup, known))
        message = (
            "The backup had no object, and was found in the bucket. To delete it with its files,"
            f" run `byoc backup delete {created.name}`."
        )
        log.info("backup found", backup=f"{self.namespace}/{created.name}", folder=backup.folder)
        objects.announce(created, BackupReason.FOUND.value, message, warning=True)


def all_statistics(backup: Backup, tools: BackupTools) -> tuple[TableFigures, ...]:
    """Returns the statistics of a backup's tables, also those that its status no longer has."""
    if not backup.trimmed_tables or backup.place is None:
        return backup.tables
    keys, path = keys_of(tools, backup.namespace, backup.place), f"{backup.folder}/{RECORD}"
    if not 0 < (tools.store.size(backup.place, keys, path) or 0) <= MAX_RECORD_BYTES:
        log.warning("no record of a backup, so fewer tables are compared", backup=backup.name)
        return backup.tables
    try:
        return recorded_tables(b"".join(tools.store.read(backup.place, keys, path)))
    except RecordError as error:
        log.warning("ignoring the record of a backup", backup=backup.name, why=str(error))
        return backup.tables
