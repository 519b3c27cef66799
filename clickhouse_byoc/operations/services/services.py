"""Operations on the services of a deployment, for the CLI and other callers.

Each change is checked and then written to the Service object, and the controller applies it.
The rules are imported by the methods that write, so that commands that only read start faster.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import cache

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE, SLEEP, WAKE
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.outline import (
    display_name_of,
    warehouse_name_of,
)
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.scaling import INITIAL_POLICY
from clickhouse_byoc.contract.stored_spec import (
    stored_fields,
    stored_spec,
)
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.errors import (
    ChangedMeanwhileError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
)
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.operations.services import state as service_state
from clickhouse_byoc.operations.services.changes import (
    Memory,
    NewService,
    Sizing,
    apply_patch,
    resize_request,
    role_for,
    service_document,
)
from clickhouse_byoc.operations.services.copy_progress import active_copies
from clickhouse_byoc.operations.services.mysql import check_mysql
from clickhouse_byoc.operations.services.scaling import Scaling, scaling_patch
from clickhouse_byoc.operations.services.view import ServiceView, service_view
from clickhouse_byoc.operations.waiting import PROGRESS_TIMEOUT, Progress, no_progress, wait_until
from clickhouse_byoc.operations.warehouses.view import warehouse_view
from clickhouse_byoc.warehouses.server.zone_safety import warning_about_replicas

MAX_ATTEMPTS = 10
"""Every status that the controller writes is a new version of the object."""
STOP = {"desired": "Stopped"}
Reached = Callable[[ServiceView | None], bool]


@dataclass(frozen=True, kw_only=True)
class Services:
    cluster: Cluster
    namespace: str = NAMESPACE
    check_spec: Callable[[Document, Document], None] | None = None
    """The caller's own limits, such as quotas. Gets the spec before and after a change."""
    warn: Callable[[str], object] | None = None
    """Gets what a service gives up, once, after the request that chose it."""

    def all(self) -> list[ServiceView]:
        found = parse_readable(service_view, self.documents())
        return sorted(found, key=lambda each: (each.warehouse, each.role, each.name))

    def get(self, name: str) -> ServiceView:
        return service_view(self.document(name))

    def find(self, name: str) -> ServiceView | None:
        found = self.cluster.find(SERVICE, name, self.namespace)
        return service_view(found) if found else None

    def document(self, name: str) -> Document:
        return existing_object(self.cluster, SERVICE, name, self.namespace)

    def documents(self) -> list[Document]:
        return self.cluster.list(SERVICE, self.namespace)

    def create(self, new: NewService) -> None:
        self.warn_about_replicas(None, self.store(self.checked_draft(new)))

    def warn_about_replicas(self, before: Document | None, after: Document) -> None:
        if self.warn is None or (before and warning_about_replicas(service_from(before))):
            return
        if warning := warning_about_replicas(service_from(after)):
            self.warn(warning)

    def checked_draft(self, new: NewService) -> Document:
        """Raises OperationError if the service cannot be created."""
        from clickhouse_byoc.operations.services.rules import check_creation

        warehouse = existing_object(self.cluster, WAREHOUSE, new.warehouse, self.namespace)
        service = self.draft(new)
        check_creation(service, warehouse, self.documents())
        return service

    def draft(self, new: NewService) -> Document:
        """By default, the first service of a warehouse becomes its primary."""
        siblings = [each for each in self.documents() if warehouse_name_of(each) == new.warehouse]
        return service_document(new, new.role or role_for(siblings), self.namespace)

    def add(self, service: Document, warehouse: Document) -> Document:
        """The warehouse may be one that is created afterwards."""
        from clickhouse_byoc.operations.services.rules import check_creation

        check_creation(service, warehouse, self.documents())
        check_mysql(self.cluster, None, service)
        return self.store(service)

    def store(self, service: Document) -> Document:
        """Creates the object, with the policy of new services unless it names one."""
        initial = {"spec": {"scaling": {"policy": INITIAL_POLICY.value}}}
        with suppress(InvalidRequestError):  # a deployment of release 0.4.0 does not know it
            return self.cluster.create(SERVICE, apply_patch(initial, service))
        return self.cluster.create(SERVICE, service)

    def scale(self, name: str, replicas: int | None, memory: Memory) -> None:
        self.rescale(name, resize_request(replicas, memory))

    def autoscale(self, name: str, asked: Sizing) -> None:
        self.rescale(name, asked.scaling())

    def idle_after(self, name: str, minutes: int | None) -> None:
        """With `minutes=None`, the service never sleeps."""
        self.rescale(name, Scaling(sleeps=minutes is not None, idle_minutes=minutes))

    def rescale(self, name: str, asked: Scaling) -> Document:
        """New replicas serve clients before old ones are removed."""
        return self.update(name, lambda service: scaling_patch(service, asked))

    def stop(self, name: str) -> None:
        """The data is kept."""
        self.change(name, {"spec": STOP})

    def start(self, name: str) -> None:
        self.change(name, {"spec": {"desired": "Running"}})

    def restart(self, name: str) -> None:
        """Replaces every replica without downtime."""
        self.change(name, {"spec": {"restartToken": new_token()}})

    def rename(self, name: str, display_name: str) -> None:
        """Objects and host names keep the service's name."""
        self.change(name, {"spec": {"displayName": display_name}})

    def switch_mysql(self, name: str, *, on: bool) -> None:
        self.change(name, {"spec": {"mysql": on or None}})

    def set_routing(self, name: str, routing: Routing) -> None:
        self.change(name, {"spec": {"routing": routing.value}})

    def switch_zone_safe_inserts(self, name: str, *, on: bool | None) -> None:
        """None returns to the default: a quorum, without a zone of its own for each replica."""
        self.change(name, {"spec": {"zoneSafeInserts": on}})

    def switch_own_merges(self, name: str, *, on: bool) -> None:
        """New replicas replace the existing ones."""
        self.change(name, {"spec": {"ownMerges": on or None}})

    def wake(self, name: str) -> None:
        def patch_for(service: Document) -> Document:
            if service_from(service).stop_wanted:
                raise OperationError(
                    f"{name} is stopped, not asleep.", f"Start it with `byoc service start {name}`."
                )
            return request(WAKE)

        self.update(name, patch_for)

    def sleep(self, name: str) -> None:
        """Takes effect at once, unless a query or other work keeps the service awake."""
        if not service_from(self.document(name)).idle.enabled:
            raise OperationError(
                f"{name} never sleeps: spec.idle.enabled is false.",
                "Set it to true, or stop the service with `byoc service stop`.",
            )
        self.change(name, request(SLEEP))

    def change(self, name: str, patch: Document) -> Document:
        return self.update(name, lambda _: patch)

    def edit(self, name: str, edited: Callable[[Document], Document]) -> Document:
        """`edited` gets the present spec and returns the changed fields."""
        return self.update(name, lambda service: {"spec": edited(stored_spec(service))})

    def update(self, name: str, patch_for: Callable[[Document], Document]) -> Document:
        """Checks the merge patch for the present object, and writes it only to that version. After
        a concurrent change it starts again. Returns the changed object."""
        from clickhouse_byoc.operations.services.rules import check_name, check_stop

        services = cache(self.documents)
        for attempt in range(1, MAX_ATTEMPTS + 1):
            found = self.document(name)
            patch = patch_for(found)
            wanted = apply_patch(found, patch)
            if display_name_of(wanted) != display_name_of(found):
                check_name(wanted, services())
            if stored_fields(stored_spec(patch), STOP) == STOP:
                check_stop(wanted, services())
            if wanted == found:
                return found
            check_mysql(self.cluster, found, wanted)
            if self.check_spec is not None:
                self.check_spec(stored_spec(found), stored_spec(wanted))
            version = {"resourceVersion": found["metadata"]["resourceVersion"]}
            guarded = patch | {"metadata": patch.get("metadata", {}) | version}
            try:
                changed = self.cluster.patch(SERVICE, name, self.namespace, guarded)
            except ChangedMeanwhileError:
                if attempt == MAX_ATTEMPTS:
                    raise
            else:
                self.warn_about_replicas(found, changed)
                return changed
        raise AssertionError("unreachable")

    def refuse_with_secondaries(self, name: str) -> None:
        """Raises OperationError for a primary that other services copy data from."""
        from clickhouse_byoc.operations.services.rules import check_deletion

        check_deletion(self.document(name), self.documents())

    def delete(self, name: str, *, last_backup: bool = True) -> None:
        self.refuse_with_secondaries(name)
        if not last_backup:
            self.cluster.patch(SERVICE, name, self.namespace, service_state.WITHOUT_LAST_BACKUP)
        self.cluster.delete(SERVICE, name, self.namespace)

    def delete_with_warehouse(self, name: str) -> None:
        """A primary's warehouse is deleted with it, in the order that the controller needs. Can be
        repeated after an interruption."""
        from clickhouse_byoc.operations.services.rules import check_deletion, owns_warehouse

        service, services = self.document(name), self.documents()
        check_deletion(service, services)
        if owns_warehouse(service, services):
            with suppress(NotFoundError):
                self.cluster.delete(WAREHOUSE, warehouse_name_of(service), self.namespace)
        self.cluster.delete(SERVICE, name, self.namespace)

    def data_after_deletion(self, view: ServiceView, *, last_backup: bool = True) -> str:
        """Describes what happens to the data when the service is deleted."""
        if view.role != "primary":
            return "the warehouse keeps the data."
        found = self.cluster.find(WAREHOUSE, view.warehouse, self.namespace)
        if found is None:
            return "its warehouse does not exist, so it is unknown what happens to the data."
        kept = warehouse_view(found).data_retention == "retain"
        if kept and last_backup:
            return "the data is kept in a last backup."
        if kept:
            return "ONLY WHAT IS IN EARLIER BACKUPS CAN BE RESTORED."
        return "ALL DATA OF THE WAREHOUSE IS DELETED."

    def wait(
        self,
        name: str,
        reached: Reached,
        timeout: timedelta | None,
        progress: Progress = no_progress,
    ) -> ServiceView | None:
        """Raises OperationError if the controller rejects the change or gives up. Without a
        timeout, it waits as long as data is being copied."""

        def has_ended(view: ServiceView | None) -> bool:
            if reached(view):
                return True
            if view is None:
                raise NotFoundError(f"{name} was deleted while the change was in progress.")
            service_state.refuse_failed(view)
            return False

        return wait_until(
            self.cluster,
            SERVICE,
            name,
            self.namespace,
            read=service_view,
            describe=service_state.describe,
            reached=has_ended,
            timeout=PROGRESS_TIMEOUT if timeout is None else timeout,
            progress=progress,
            advances=(lambda view: active_copies(view.copies)) if timeout is None else None,
        )


def request(annotation: str) -> Document:
    """Every new value triggers a new request."""
    return {"metadata": {"annotations": {annotation: new_token()}}}


def new_token() -> str:
    return datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
