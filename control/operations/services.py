"""Operations on the services of a deployment, for the CLI and other callers.

Each change writes the desired state to the cluster, and the controller applies it.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from control.contract.names import NAMESPACE, SLEEP, WAKE
from control.operations import service_state
from control.operations.cluster import SERVICE, WAREHOUSE, Cluster, Document, Kind
from control.operations.copy_progress import moving
from control.operations.errors import (
    AlreadyExistsError,
    ChangedMeanwhileError,
    NotFoundError,
    OperationError,
)
from control.operations.service_changes import (
    Memory,
    NewService,
    Sizing,
    renamed,
    renewed,
    role_for,
    scaling,
    service_document,
    sizing,
    sleeping,
    wanted,
)
from control.operations.service_view import ServiceView, service_view
from control.operations.waiting import WITHOUT_PROGRESS, Progress, no_progress, wait_until
from control.operations.warehouse_view import warehouse_view

ATTEMPTS = 5
Reached = Callable[[ServiceView | None], bool]


@dataclass(frozen=True, kw_only=True)
class Services:
    cluster: Cluster
    namespace: str = NAMESPACE

    def all(self) -> list[ServiceView]:
        found = [service_view(each) for each in self.cluster.list(SERVICE, self.namespace)]
        return sorted(found, key=lambda each: (each.warehouse, each.role, each.name))

    def get(self, name: str) -> ServiceView:
        return service_view(self.document(name))

    def find(self, name: str) -> ServiceView | None:
        found = self.cluster.find(SERVICE, name, self.namespace)
        return service_view(found) if found else None

    def document(self, name: str) -> Document:
        return existing_object(self.cluster, SERVICE, name, self.namespace)

    def create(self, new: NewService) -> None:
        """By default, the first service of a warehouse becomes its primary."""
        existing_object(self.cluster, WAREHOUSE, new.warehouse, self.namespace)
        found = self.cluster.list(SERVICE, self.namespace)
        siblings = [each for each in found if each["spec"]["warehouse"] == new.warehouse]
        role = new.role or role_for(siblings)
        self.cluster.create(SERVICE, service_document(new, role, self.namespace))

    def scale(self, name: str, replicas: int | None, memory: Memory) -> None:
        """New replicas serve clients before old ones are removed."""
        self.change(name, scaling(self.document(name), replicas, memory))

    def stop(self, name: str) -> None:
        """The data is kept."""
        self.change(name, wanted("Stopped"))

    def refuse_with_secondaries(self, name: str) -> None:
        """Raises OperationError for a primary that other services copy data from."""
        own = self.get(name)
        others = [each.name for each in self.all() if each.warehouse == own.warehouse]
        if own.role == "primary" and len(others) > 1:
            names = ", ".join(each for each in others if each != name)
            raise OperationError(
                f"{name} is the primary of its warehouse, and other services need it: {names}.",
                "Delete them first.",
            )

    def delete_with_warehouse(self, name: str) -> None:
        """A primary's warehouse is deleted with it, in the order that the controller needs. Can be
        repeated after an interruption."""
        self.refuse_with_secondaries(name)
        own = self.get(name)
        if own.role == "primary":
            with suppress(NotFoundError):
                self.cluster.delete(WAREHOUSE, own.warehouse, self.namespace)
        self.delete(name)

    def start(self, name: str) -> None:
        self.change(name, wanted("Running"))

    def restart(self, name: str) -> None:
        """Replaces every replica without downtime."""
        self.change(name, renewed(datetime.now(UTC)))

    def rename(self, name: str, display_name: str) -> None:
        """Changes only the display name."""
        for other in self.all():
            if other.name != name and display_name in (other.name, other.display_name):
                raise AlreadyExistsError(
                    f"The service {other.name} of warehouse {other.warehouse} is already called"
                    f" {display_name}.",
                    "Choose another name.",
                )
        self.change(name, renamed(display_name))

    def autoscale(self, name: str, asked: Sizing) -> None:
        self.change(name, sizing(asked))

    def idle_after(self, name: str, minutes: int | None) -> None:
        """None: the service never sleeps."""
        self.change(name, sleeping(minutes))

    def wake(self, name: str) -> None:
        if self.get(name).desired == "Stopped":
            raise OperationError(
                f"{name} is stopped, not asleep.", f"Start it with `byoc service start {name}`."
            )
        self.change(name, request(WAKE))

    def sleep(self, name: str) -> None:
        """Takes effect at once, unless a query or other work keeps the service awake."""
        if not (self.document(name)["spec"].get("idle") or {}).get("enabled"):
            raise OperationError(
                f"{name} never sleeps: spec.idle.enabled is false.",
                "Set it to true, or stop the service with `byoc service stop`.",
            )
        self.change(name, request(SLEEP))

    def delete(self, name: str) -> None:
        self.cluster.delete(SERVICE, name, self.namespace)

    def data_after_deletion(self, view: ServiceView) -> str:
        """Describes what happens to the data when the service is deleted."""
        if view.role != "primary":
            return "the warehouse keeps the data."
        found = self.cluster.find(WAREHOUSE, view.warehouse, self.namespace)
        if found is None:
            return "its warehouse does not exist, so it is unknown what happens to the data."
        kept = warehouse_view(found).data_retention == "retain"
        return (
            "the data is kept in the bucket." if kept else "ALL DATA OF THE WAREHOUSE IS DELETED."
        )

    def change(self, name: str, patch: Document) -> None:
        self.document(name)
        self.cluster.patch(SERVICE, name, self.namespace, patch)

    def edit(self, name: str, edited: Callable[[Document], Document]) -> Document:
        """For changes that depend on the present spec, such as adding to a list. `edited` gets the
        spec and returns the changed fields, or none."""
        for attempt in range(1, ATTEMPTS + 1):
            found = self.document(name)
            change = edited(found["spec"])
            if not change:
                return found
            version = {"resourceVersion": found["metadata"]["resourceVersion"]}
            try:
                patch = {"metadata": version, "spec": change}
                return self.cluster.patch(SERVICE, name, self.namespace, patch)
            except ChangedMeanwhileError:
                if attempt == ATTEMPTS:
                    raise
        raise AssertionError("unreachable")

    def wait(
        self,
        name: str,
        reached: Reached,
        timeout: timedelta | None,
        progress: Progress = no_progress,
    ) -> ServiceView | None:
        """Raises OperationError if the controller rejects the change or gives up. Without a
        timeout, it waits as long as data is being copied."""

        def ended(view: ServiceView | None) -> bool:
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
            reached=ended,
            timeout=WITHOUT_PROGRESS if timeout is None else timeout,
            progress=progress,
            advances=(lambda view: moving(view.copies)) if timeout is None else None,
        )


def request(annotation: str) -> Document:
    """Every new value triggers a new request."""
    now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    return {"metadata": {"annotations": {annotation: now}}}


def existing_object(cluster: Cluster, kind: Kind, name: str, namespace: str) -> Document:
    """Raises NotFoundError with the names of the existing objects."""
    found = cluster.find(kind, name, namespace)
    if found is None:
        names = sorted(map(name_of, cluster.list(kind, namespace)))
        raise NotFoundError(
            f"There is no {kind.name.lower()} {name!r} in namespace {namespace}.",
            f"Existing ones: {', '.join(names) or 'none'}.",
        )
    return found


def name_of(document: Document) -> str:
    """The name, with the display name if it has one."""
    name, given = str(document["metadata"]["name"]), document["spec"].get("displayName")
    return f"{name} ({given})" if given not in (None, name) else name
