"""Backups of one deployment, and warehouses restored from them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from typing import Any

from clickhouse_byoc.contract.backup_record import backup_document, deletion_request
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import ACTIVATE, ADMIT_CLIENTS, NAMESPACE
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.outline import outline_from, warehouse_name_of
from clickhouse_byoc.contract.routing import initial_routing
from clickhouse_byoc.contract.stored_spec import (
    drill_warehouse_spec,
    restored_warehouse_spec,
    stored_fields,
    stored_spec,
)
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.errors import InvalidRequestError, NotFoundError, OperationError
from clickhouse_byoc.operations.backups.ending import (
    describe_backup,
    describe_restore,
    has_ended,
    is_restored,
)
from clickhouse_byoc.operations.backups.origin import MIN_SERVICE_SPEC, Origin, origin_from
from clickhouse_byoc.operations.backups.requests import check_backup_name, check_retention
from clickhouse_byoc.operations.backups.restore_source import check_names, check_source
from clickhouse_byoc.operations.backups.view import (
    BackupView,
    RestoreView,
    backup_view,
    restore_view,
)
from clickhouse_byoc.operations.cluster import BACKUP, SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.dated_names import create_with_dated_name
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.operations.facts import find_facts
from clickhouse_byoc.operations.services.allowlist import NOBODY, Entry
from clickhouse_byoc.operations.services.changes import object_document
from clickhouse_byoc.operations.services.services import Services, request
from clickhouse_byoc.operations.waiting import Progress, no_progress, require_existing, wait_until
from clickhouse_byoc.operations.warehouses.identities import refuse_without_identity


@dataclass(frozen=True, kw_only=True)
class Source:
    """The source of a restore: one backup, or the newest complete one of a warehouse."""

    backup: str | None = None
    warehouse: str | None = None
    at: datetime | None = None
    """Selects the newest backup of `warehouse` that started at or before this time."""
    drill: bool = False
    without_ttl: bool = False

    def __post_init__(self) -> None:
        if (self.backup is None) == (self.warehouse is None) or (self.at and not self.warehouse):
            raise InvalidRequestError(
                "A restore needs either a backup or a warehouse.",
                "Pass the name of a backup, or of a warehouse and optionally a time.",
            )

    def section(self) -> dict[str, Any]:
        """Returns the `spec.restoreFrom` section of the new warehouse."""
        chosen = {"drill": self.drill, "withoutTtl": self.without_ttl}
        options = {key: True for key, value in chosen.items() if value}
        if self.backup:
            return {"backup": self.backup, **options}
        moment = {"at": f"{self.at:%Y-%m-%dT%H:%M:%SZ}"} if self.at else {}
        return {"warehouse": self.warehouse, **moment, **options}


def ignore(warning: str) -> None:
    pass


@dataclass(frozen=True, kw_only=True)
class Backups:
    cluster: Cluster
    namespace: str = NAMESPACE

    def all(self, warehouse: str | None = None) -> list[BackupView]:
        """Returns the backups, newest first."""
        found = parse_readable(backup_view, self.cluster.list(BACKUP, self.namespace))
        return sorted(
            (each for each in found if warehouse in (None, each.warehouse)),
            key=lambda each: (each.created_at or datetime.min.replace(tzinfo=UTC), each.name),
            reverse=True,
        )

    def get(self, name: str) -> BackupView:
        return backup_view(existing_object(self.cluster, BACKUP, name, self.namespace))

    def require_warehouse(self, name: str) -> Document:
        try:
            return existing_object(self.cluster, WAREHOUSE, name, self.namespace)
        except NotFoundError:
            if not (service := self.cluster.find(SERVICE, name, self.namespace)):
                raise
        raise NotFoundError(
            f"{name} is a service, and backups belong to its warehouse.",
            f"Use the name {warehouse_name_of(service)}.",
        )

    def create(
        self, warehouse: str, name: str | None = None, *, full: bool, keep_hours: int | None = None
    ) -> BackupView:
        if name:
            check_backup_name(name)
        document = self.require_warehouse(warehouse)
        if keep_hours:
            check_retention(self.cluster, requested_warehouse(document).backup, keep_hours)
        spec: Document = {"warehouse": warehouse, "type": "full" if full else "auto"}
        spec |= {"retentionHours": keep_hours} if keep_hours else {}

        def create_as(chosen: str) -> Document:
            return self.cluster.create(BACKUP, backup_document(chosen, self.namespace, spec))

        made = create_as(name) if name else create_with_dated_name(warehouse, create_as)
        return backup_view(made)

    def delete(self, name: str, *, keep_files: bool) -> None:
        request = deletion_request(
            self.cluster.get(BACKUP, name, self.namespace), keep_files=keep_files
        )
        self.cluster.patch(BACKUP, name, self.namespace, request)
        self.cluster.delete(BACKUP, name, self.namespace)

    def describe_newer(self, warehouse: str, at: datetime | None) -> str:
        """A restore prefers a complete backup, however old. Returns a sentence if it passes over a
        newer one."""
        usable = (each for each in self.all(warehouse) if each.phase in ("Done", "Incomplete"))
        begun = {(each.started_at, each.name): each for each in usable if each.started_at}
        found = [begun[key] for key in sorted(begun, reverse=True) if not at or key[0] <= at]
        if all(each.phase != "Done" for each in found) or found[0].phase == "Done":
            return ""
        return (
            f"The newer backup {found[0].name} is passed over because it is incomplete"
            f" ({found[0].message}). To restore it, pass --backup {found[0].name}."
        )

    def refuse_without_good_one(self, warehouse: str) -> None:
        if not any(each.phase == "Done" for each in self.all(warehouse)):
            raise OperationError(
                f"Warehouse {warehouse} has no complete backup.",
                f"Create one with `byoc backup create {warehouse}`.",
            )

    def restore(
        self,
        source: Source,
        warehouse: str,
        service: str,
        *,
        encrypted: bool = False,
        allowed: Sequence[Entry] = (),
        warn: Callable[[str], object] = ignore,
    ) -> RestoreView:
        """Creates a warehouse like the original, with a primary of the same size. It has the
        original's data and users, so it also gets its protections. `warn` is called for each that
        is unknown, before anything is created."""
        check_names(self.cluster, self.namespace, warehouse, service)
        origin = self.find_origin(source, encrypted=encrypted, allowed=allowed)
        for warning in origin.describe_unknown():
            warn(warning)
        spec = restored_warehouse_spec(origin.warehouse, find_facts(self.cluster))
        return self.create_restored(source, warehouse, service, spec, origin.primary)

    def drill(
        self,
        source: Source,
        origin: str,
        name: str,
        annotations: Mapping[str, str] | None = None,
        warn: Callable[[str], object] = ignore,
    ) -> RestoreView:
        """Restores into a warehouse that is as small as possible. If the allow-list is unknown, no
        client may connect."""
        check_names(self.cluster, self.namespace, name, name)
        found = self.find_origin(source, origin)
        for warning in replace(found, knows_allowlist=True).describe_unknown():
            warn(warning)
        listed = found.primary if found.knows_allowlist else {"allowlist": [NOBODY]}
        primary = MIN_SERVICE_SPEC | stored_fields(listed, ("allowlist",))
        spec = drill_warehouse_spec(found.warehouse, find_facts(self.cluster))
        source = replace(source, drill=True)
        return self.create_restored(source, name, name, spec, primary, annotations)

    def find_origin(
        self,
        source: Source,
        name: str = "",
        *,
        encrypted: bool = False,
        allowed: Sequence[Entry] = (),
    ) -> Origin:
        """Raises OperationError if there is no backup."""
        name = name or source.warehouse or self.get(str(source.backup)).warehouse
        backup = check_source(self.cluster, self.namespace, source.section())
        warehouse = self.cluster.find(WAREHOUSE, name, self.namespace)
        primary = self.primary_of(name) or None
        return origin_from(backup, warehouse, primary, encrypted=encrypted, allowed=allowed)

    def primary_of(self, warehouse: str) -> Document:
        """Returns the primary's spec, which is empty if the primary no longer exists."""
        services = self.cluster.list(SERVICE, self.namespace)
        return next((stored_spec(each) for each in services if is_primary(each, warehouse)), {})

    def create_restored(
        self,
        source: Source,
        warehouse: str,
        service: str,
        spec: Document,
        primary: Document,
        annotations: Mapping[str, str] | None = None,
    ) -> RestoreView:
        """Deletes the warehouse again if the service is rejected."""
        restored = {**spec, "restoreFrom": source.section()}
        document = object_document("Warehouse", warehouse, self.namespace, restored)
        if annotations:
            document["metadata"]["annotations"] = dict(annotations)
        refuse_without_identity(self.cluster, document)
        made = self.cluster.create(WAREHOUSE, document)
        size = stored_fields(primary, ("replicas", "memory", "allowlist", "zoneSafeInserts"))
        routing = initial_routing(read_only=False).value
        wanted = {"warehouse": warehouse, "role": "primary", "routing": routing, **size}
        try:
            Services(cluster=self.cluster, namespace=self.namespace).add(
                object_document("Service", service, self.namespace, wanted), made
            )
        except OperationError:
            self.cluster.delete(WAREHOUSE, warehouse, self.namespace)
            raise
        return restore_view(made)

    def inactive_in(self, warehouse: str) -> RestoreView:
        """Raises OperationError if the warehouse cannot be activated."""
        document = existing_object(self.cluster, WAREHOUSE, warehouse, self.namespace)
        view = restore_view(document)
        if requested_warehouse(document).restore_from is None:
            raise OperationError(f"Warehouse {warehouse} was not restored from a backup.")
        if view.drill:
            raise OperationError(
                f"Warehouse {warehouse} is a drill, whose objects stay inactive.",
                "Restore the backup with `byoc backup restore`.",
            )
        if view.phase != "Done":
            raise OperationError(
                f"The restore into {warehouse} is {view.phase}, not Done.",
                f"`byoc warehouse show {warehouse}` shows the details.",
            )
        return view

    def admit_clients(self, warehouse: str) -> None:
        """Opens a warehouse whose restore has ended without all its users and row policies."""
        document = existing_object(self.cluster, WAREHOUSE, warehouse, self.namespace)
        if restore_view(document).phase not in ("Done", "Failed"):
            raise OperationError(
                f"No restore into {warehouse} has ended.",
                f"`byoc warehouse show {warehouse}` shows the details.",
            )
        change = {"metadata": {"annotations": {ADMIT_CLIENTS: "true"}}}
        self.cluster.patch(WAREHOUSE, warehouse, self.namespace, change)

    def request_activation(self, warehouse: str) -> str:
        """Returns the token that the controller answers with."""
        change = request(ACTIVATE)
        self.cluster.patch(WAREHOUSE, warehouse, self.namespace, change)
        return str(change["metadata"]["annotations"][ACTIVATE])

    def activate(
        self, warehouse: str, timeout: timedelta, progress: Progress = no_progress
    ) -> RestoreView:
        """Turns on what the restore left inactive. Raises OperationError if that fails."""
        asked = self.request_activation(warehouse)
        found = wait_until(
            self.cluster,
            WAREHOUSE,
            warehouse,
            self.namespace,
            read=restore_view,
            describe=lambda view: f"{view.inactive_count} objects are inactive",
            reached=lambda view: view is None or view.activation_seen == asked,
            timeout=timeout,
            progress=progress,
        )
        view = require_existing(found, WAREHOUSE, warehouse)
        if view.activation_error:
            raise OperationError(
                f"The activation of {warehouse} stopped: {view.activation_error}",
                "Remove the cause and run the command again. It continues where it stopped.",
            )
        return view

    def delete_drill(self, name: str) -> None:
        """The controller deletes the service and the warehouse in order, even if nobody waits."""
        for kind in (SERVICE, WAREHOUSE):
            try:
                self.cluster.delete(kind, name, self.namespace)
            except NotFoundError:
                continue

    def wait(self, name: str, timeout: timedelta, progress: Progress = no_progress) -> BackupView:
        """Raises OperationError if the backup fails or is incomplete."""
        view = self.wait_for(name, has_ended, timeout, progress)
        return require_existing(view, BACKUP, name)

    def wait_until_deleted(
        self, name: str, timeout: timedelta, progress: Progress = no_progress
    ) -> None:
        self.wait_for(name, lambda view: view is None, timeout, progress)

    def wait_for(
        self, name: str, reached: Any, timeout: timedelta, progress: Progress
    ) -> BackupView | None:
        return wait_until(
            self.cluster,
            BACKUP,
            name,
            self.namespace,
            read=backup_view,
            describe=describe_backup,
            reached=reached,
            timeout=timeout,
            progress=progress,
        )

    def wait_for_restore(
        self, warehouse: str, timeout: timedelta, progress: Progress = no_progress
    ) -> RestoreView:
        view = wait_until(
            self.cluster,
            WAREHOUSE,
            warehouse,
            self.namespace,
            read=restore_view,
            describe=describe_restore,
            reached=is_restored,
            timeout=timeout,
            progress=progress,
        )
        return require_existing(view, WAREHOUSE, warehouse)

    def wait_for_service(self, name: str, timeout: timedelta) -> None:
        """Waits until the service leaves `Creating`, shortly after the restore ends."""
        wait_until(
            self.cluster,
            SERVICE,
            name,
            self.namespace,
            read=lambda document: str((document.get("status") or {}).get("phase")),
            describe=str,
            reached=lambda phase: phase != "Creating",
            timeout=timeout,
        )


def is_primary(service: Document, warehouse: str) -> bool:
    return warehouse_name_of(service) == warehouse and outline_from(service).is_primary
