"""Map changes in the cluster to the objects that need a pass."""

from dataclasses import dataclass, field
from enum import StrEnum

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.names import (
    ACTIVATE,
    ADMIT_CLIENTS,
    DISCARD,
    PIPE_LABEL,
    RECOVER_KEEPER,
    SERVICE_LABEL,
    SKIP_LAST_BACKUP,
    SLEEP,
    SYSTEM_NAMESPACE,
    WAKE,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.pipes.objects import service_name_of
from clickhouse_byoc.contract.stored_spec import stored_fields, stored_spec
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import (
    ACCESS_POLICY,
    ACCESS_REQUEST,
    BACKUP,
    PIPE,
    SERVICE,
    WAREHOUSE,
)
from clickhouse_byoc.object_cache.object_store import Change

WATCHED_CHILD_KINDS = ("StatefulSet", "Pod")
"""Only we change the other kinds, so they are checked in the next pass."""


class WorkKind(StrEnum):
    WAREHOUSE = "Warehouse"
    SERVICE = "Service"
    BACKUPS = "Backups"
    """Backups of one warehouse. The key is its name, and it may be gone."""
    PIPE = "Pipe"
    ACCESS = "Access"
    """All access requests, which are few and share one policy."""


@dataclass(frozen=True, order=True)
class WorkItem:
    kind: WorkKind
    key: Key


ALL_ACCESS = WorkItem(WorkKind.ACCESS, Key(SYSTEM_NAMESPACE, "access"))


@dataclass
class ChangeMapper:
    """Remembers enough of each object to distinguish real changes from echoes of our own writes."""

    services: dict[Key, dict[Key, tuple[object, object]]] = field(default_factory=dict)
    """The services by their warehouse, which a service cannot change."""
    warehouses: dict[Key, object] = field(default_factory=dict)
    backups: dict[Key, object] = field(default_factory=dict)
    pipes: dict[Key, object] = field(default_factory=dict)

    def items_for(self, change: Change) -> set[WorkItem]:
        if change.kind == SERVICE:
            return self.items_for_service(change.event, change.document)
        if change.kind == WAREHOUSE:
            return self.items_for_warehouse(change.event, change.document)
        if change.kind == BACKUP:
            return self.items_for_backup(change.event, change.document)
        if change.kind == PIPE:
            return self.items_for_pipe(change.event, change.document)
        if change.kind in (ACCESS_REQUEST, ACCESS_POLICY):
            return {ALL_ACCESS}
        return items_for_child(change.document) if change.kind in WATCHED_CHILD_KINDS else set()

    def items_for_service(self, event: str | None, document: ReadOnlyDocument) -> set[WorkItem]:
        key, warehouse = key_of(document), warehouse_name_of(document)
        home = Key(key.namespace, warehouse)
        siblings = self.services.setdefault(home, {})
        before = siblings.pop(key, None)
        if event == "DELETED":
            if not siblings:
                del self.services[home]
            return self.all_items_of(key.namespace, warehouse)
        own, shared = user_fields(document), shared_fields(document)
        siblings[key] = (own, shared)
        if before is None or before[1] != shared:
            return self.all_items_of(key.namespace, warehouse)
        return set() if before[0] == own else {WorkItem(WorkKind.SERVICE, key)}

    def items_for_warehouse(self, event: str | None, document: ReadOnlyDocument) -> set[WorkItem]:
        key = key_of(document)
        if event == "DELETED":
            self.warehouses.pop(key, None)
            return self.all_items_of(key.namespace, key.name)
        now = (user_fields(document), shared_fields(document), images(document))
        if self.warehouses.get(key) == now:
            return set()
        self.warehouses[key] = now
        return self.all_items_of(key.namespace, key.name)

    def items_for_backup(self, event: str | None, document: ReadOnlyDocument) -> set[WorkItem]:
        key = key_of(document)
        now = (user_fields(document), (document.get("status") or {}).get("phase"))
        if event == "DELETED":
            self.backups.pop(key, None)
        elif self.backups.get(key) == now:
            return set()
        else:
            self.backups[key] = now
        return {WorkItem(WorkKind.BACKUPS, Key(key.namespace, warehouse_name_of(document)))}

    def items_for_pipe(self, event: str | None, document: ReadOnlyDocument) -> set[WorkItem]:
        """Returns the work for a changed pipe. That includes its service, which has to know whether
        it may sleep. A pipe that reads looks at its service every few seconds anyway."""
        key = key_of(document)
        now = (user_fields(document), (document.get("status") or {}).get("phase"))
        if event == "DELETED":
            self.pipes.pop(key, None)
        elif self.pipes.get(key) == now:
            return set()
        else:
            self.pipes[key] = now
        service = Key(key.namespace, service_name_of(document))
        return {WorkItem(WorkKind.PIPE, key), WorkItem(WorkKind.SERVICE, service)}

    def all_items_of(self, namespace: str, warehouse: str) -> set[WorkItem]:
        key = Key(namespace, warehouse)
        services = {WorkItem(WorkKind.SERVICE, each) for each in self.services.get(key, ())}
        return services | {WorkItem(WorkKind.WAREHOUSE, key), WorkItem(WorkKind.BACKUPS, key)}


def items_for_child(document: ReadOnlyDocument) -> set[WorkItem]:
    """Returns the work for a changed StatefulSet or pod: the service of a replica, the warehouse of
    a Keeper member, or the pipe that it runs."""
    meta = document["metadata"]
    labels = meta.get("labels") or {}
    warehouse, service = labels.get(WAREHOUSE_LABEL), labels.get(SERVICE_LABEL)
    if pipe := labels.get(PIPE_LABEL):
        return {WorkItem(WorkKind.PIPE, Key(meta["namespace"], pipe))}
    if service:
        return {WorkItem(WorkKind.SERVICE, Key(meta["namespace"], service))}
    if warehouse:
        return {WorkItem(WorkKind.WAREHOUSE, Key(meta["namespace"], warehouse))}
    return set()


def key_of(document: ReadOnlyDocument) -> Key:
    return Key(document["metadata"]["namespace"], document["metadata"]["name"])


def user_fields(document: ReadOnlyDocument) -> object:
    """Returns the fields that users and Kubernetes change, but we do not."""
    meta = document["metadata"]
    asked = meta.get("annotations") or {}
    return (
        meta.get("uid"),
        meta.get("generation"),
        meta.get("deletionTimestamp"),
        asked.get(WAKE),
        asked.get(SLEEP),
        asked.get(DISCARD),
        asked.get(SKIP_LAST_BACKUP),
        asked.get(ACTIVATE),
        asked.get(ADMIT_CLIENTS),
        asked.get(RECOVER_KEEPER),
    )


def images(document: ReadOnlyDocument) -> object:
    """Returns the images that the services of a warehouse follow."""
    return (document.get("status") or {}).get("image")


def shared_fields(document: ReadOnlyDocument) -> object:
    """Returns the fields that matter to the other objects of a warehouse."""
    meta, status = document["metadata"], document.get("status") or {}
    keeper = status.get("keeper") or {}
    return (
        meta.get("deletionTimestamp"),
        status.get("phase"),
        keeper.get("ready"),
        keeper.get("founded"),
        keeper.get("dataLost"),
        (status.get("recovery") or {}).get("phase"),
        status.get("readyReplicas"),
        status.get("writeFailure"),
        status.get("tableProblems"),
        status.get("restrictions"),
        (status.get("restore") or {}).get("phase"),
        (status.get("restore") or {}).get("activationSeen"),
        stored_fields(stored_spec(document), ["mysql"]),  # its user is among the passwords
    )
