"""Backup objects in the Kubernetes API."""

import base64
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from datetime import datetime

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.backup_record import (
    backup_from,
    backup_status,
    deletion_request,
    last_backup,
    scheduled_backup,
)
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.names import FINALIZER, WAKE
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.restore import RestorePhase
from clickhouse_byoc.contract.service_status import BACKUP_CALL
from clickhouse_byoc.contract.table_restore import current_table_restore
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.controller.backups.interfaces import RefusedError
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import (
    BACKUP,
    SERVICE,
    WAREHOUSE,
    KubeClient,
    KubeConflictError,
)
from clickhouse_byoc.controller.kubernetes.events import event_document
from clickhouse_byoc.controller.kubernetes.indexes import (
    RESTORES_TABLES,
    in_restore_phase,
    of_warehouse,
)
from clickhouse_byoc.controller.kubernetes.parsed_objects import ParsedObjects
from clickhouse_byoc.warehouses.backups.bucket_record import found_document
from clickhouse_byoc.warehouses.backups.external_id import new_role_secret, role_secret_name
from clickhouse_byoc.warehouses.backups.isolation import Isolated
from clickhouse_byoc.warehouses.backups.isolation_record import (
    KEY,
    isolation_secret,
    read_isolated,
    secret_name,
)
from clickhouse_byoc.warehouses.backups.steps import Sleeping
from clickhouse_byoc.warehouses.backups.storage import places
from clickhouse_byoc.warehouses.lifecycle.status import would_change

ACTIVE_RESTORE_PHASES = (RestorePhase.CHOSEN, RestorePhase.RESTORING)
MAX_SECRET_BYTES = 1024**2


class KubeBackups:
    def __init__(
        self, kube: KubeClient, *, clock: Callable[[], datetime], scheme: str = "s3"
    ) -> None:
        """`scheme` is the scheme of the bucket's URLs."""
        self.kube = kube
        self.clock = clock
        self.scheme = scheme
        self.parse = ParsedObjects(backup_from)
        self.parse_warehouse = ParsedObjects(warehouse_from)

    def backups(self, namespace: str) -> Sequence[Backup]:
        return [self.parse(found) for found in self.kube.list(BACKUP, namespace, {})]

    def backups_of(self, warehouse: Key) -> Sequence[Backup]:
        found = self.kube.look_up(BACKUP, warehouse.namespace, of_warehouse(warehouse.name))
        return [self.parse(each) for each in found]

    def create(self, warehouse: str, namespace: str, due: datetime) -> None:
        self.kube.create(scheduled_backup(warehouse, namespace, due))

    def create_last(self, primary: Service) -> None:
        self.kube.create(last_backup(primary.warehouse, primary.namespace, primary.uid))

    def create_found(self, backup: Backup) -> Backup:
        existing = self.kube.find(BACKUP, backup.namespace, backup.name)
        if existing is None or self.parse(existing).found_in != backup.folder:
            self.kube.create(found_document(backup))
        status = backup_status(backup, self.scheme)
        return self.parse(self.kube.patch_status(BACKUP, backup.namespace, backup.name, status))

    def warehouses(self, namespace: str) -> Sequence[Warehouse]:
        return parse_readable(self.parse_warehouse, self.kube.list(WAREHOUSE, namespace, {}))

    def report(self, backup: Backup) -> None:
        status = backup_status(backup, self.scheme)
        before = {name: backup.status.get(name) for name in status}
        if would_change(before, status):
            self.kube.patch_status(BACKUP, backup.namespace, backup.name, status)

    def set_finalizer(self, backup: Backup, *, present: bool) -> None:
        found = self.kube.find(BACKUP, backup.namespace, backup.name)
        if found is not None:
            self.patch_finalizers(found, present=present)

    def release_recorded(self, backup: Backup) -> None:
        found = self.kube.find(BACKUP, backup.namespace, backup.name)
        if found is not None and not self.parse(found).has_request:
            self.patch_finalizers(found, present=False)

    def patch_finalizers(self, found: Document, *, present: bool) -> None:
        meta = found["metadata"]
        others = [name for name in meta.get("finalizers") or () if name != FINALIZER]
        change = {
            "resourceVersion": meta["resourceVersion"],
            "finalizers": [*others, FINALIZER] if present else others,
        }
        self.kube.patch(BACKUP, meta["namespace"], meta["name"], {"metadata": change})

    def request_wake(self, namespace: str, primary: Sleeping) -> None:
        """Repeated requests count as one for each sleep."""
        call = {"metadata": {"annotations": {WAKE: f"{BACKUP_CALL}{primary.sleep}"}}}
        self.kube.patch(SERVICE, namespace, primary.service, call)

    def delete(self, backup: Backup) -> None:
        found = self.kube.find(BACKUP, backup.namespace, backup.name)
        if found is None:
            return
        request = deletion_request(found, keep_files=backup.keep_files)
        request["metadata"]["resourceVersion"] = found["metadata"]["resourceVersion"]
        self.kube.patch(BACKUP, backup.namespace, backup.name, request)
        self.kube.delete(BACKUP, backup.namespace, backup.name)

    def announce(self, backup: Backup, reason: str, message: str, *, warning: bool) -> None:
        document = event_document(backup, reason, message, self.clock(), warning=warning)
        self.kube.create(document)

    def backups_in_use(self, namespace: str) -> Collection[str]:
        restoring = self.kube.look_up(WAREHOUSE, namespace, RESTORES_TABLES)
        return {one.request.backup for one in map(current_table_restore, restoring) if one} | {
            name
            for phase in ACTIVE_RESTORE_PHASES
            for each in self.kube.look_up(WAREHOUSE, namespace, in_restore_phase(phase.value))
            if (name := each["status"]["restore"].get("backup"))
        }

    def secret(self, namespace: str, name: str) -> Mapping[str, str]:
        found = self.kube.find("Secret", namespace, name)
        if found is None:
            raise ClusterError(
                f"Secret {namespace}/{name} with the credentials for the bucket does not exist"
            )
        data = found.get("data") or {}
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def role_secret(self, namespace: str, role_arn: str) -> Mapping[str, str]:
        ensure_role_secret(self.kube, namespace, role_arn)
        return self.secret(namespace, role_secret_name(role_arn))

    def isolated_objects(self, warehouse: Warehouse) -> Sequence[Isolated] | None:
        found = self.kube.find("Secret", warehouse.namespace, secret_name(warehouse))
        return read_isolated(found["data"]) if found else None

    def record_isolated(self, warehouse: Warehouse, isolated: Sequence[Isolated]) -> None:
        secret = isolation_secret(warehouse, isolated)
        if len(base64.b64decode(secret["data"][KEY])) > MAX_SECRET_BYTES:
            raise RefusedError(f"the definitions of {len(isolated)} objects do not fit in a Secret")
        self.kube.create(secret)


def ensure_role_secrets(kube: KubeClient, deployment: Deployment, warehouse: Warehouse) -> None:
    for place in places(deployment, warehouse):
        if place.role_arn:
            ensure_role_secret(kube, warehouse.namespace, place.role_arn)


def ensure_role_secret(kube: KubeClient, namespace: str, role_arn: str) -> None:
    """An existing ID is never replaced, because the role's trust policy names it."""
    if kube.find("Secret", namespace, role_secret_name(role_arn)) is None:
        with suppress(KubeConflictError):
            kube.create(new_role_secret(namespace, role_arn))
