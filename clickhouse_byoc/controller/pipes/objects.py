"""Pipe objects and their surroundings in the Kubernetes API."""

import base64
from dataclasses import replace
from datetime import datetime

from clickhouse_byoc.contract.hosting import has_bucket_keys
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.names import (
    FINALIZER,
    REPLICA_LABEL,
    SERVICE_LABEL,
    WAKE,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.outline import outline_from
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.status import PipeStatus, status_patch
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.controller.cluster import Cluster, Key, Peer
from clickhouse_byoc.controller.kubernetes.client import PIPE, SERVICE, KubeClient
from clickhouse_byoc.controller.kubernetes.events import event_document
from clickhouse_byoc.controller.kubernetes.indexes import of_service, of_warehouse
from clickhouse_byoc.controller.kubernetes.parsed_objects import ParsedObjects
from clickhouse_byoc.controller.pipes.source import Site

WAREHOUSE_NOTE = "warehouse"
"""The uid and name of the pipe's warehouse, to clean up there after its service is gone."""


class KubePipes:
    def __init__(self, kube: KubeClient) -> None:
        self.kube = kube
        self.parse = ParsedObjects(pipe_from)

    def pipe(self, key: Key) -> Pipe | None:
        found = self.kube.find(PIPE, key.namespace, key.name)
        return self.parse(found) if found else None

    def keep_awake(self, service: Service) -> bool:
        if not service.idle.enabled:
            return False
        found = self.kube.look_up(PIPE, service.namespace, of_service(service.name))
        return any(pipe.needs_service for pipe in parse_readable(self.parse, found))

    def site(self, pipe: Pipe, cluster: Cluster, now: datetime) -> Site:
        """A service of the same name in another warehouse is not the pipe's. A warehouse without
        services counts as gone, because nothing can be done in it."""
        uid, _, home = pipe.status.notes.get(WAREHOUSE_NOTE, "").partition(" ")
        found = cluster.service(Key(pipe.namespace, pipe.service))
        service = found[0] if found and home in ("", found[0].warehouse) else None
        key = Key(pipe.namespace, service.warehouse if service else home)
        stored = cluster.warehouse(key) if key.name else None
        same = stored is not None and uid in ("", stored[0].uid)
        siblings = cluster.services_of(key) if same else ()
        warehouse = stored[0] if stored and siblings else None
        peers = cluster.peers(siblings)
        serving = tuple(peer for peer in peers if peer.service == pipe.service)
        others = tuple(peer for peer in peers if peer not in serving and not peer.read_only)
        running = self.running_replicas(pipe, key.name) if warehouse else []
        return Site(
            pipe=pipe,
            deployment=cluster.deployment(),
            service=service,
            warehouse=warehouse,
            login=cluster.login(warehouse) if warehouse else None,
            credentials=self.credentials(pipe),
            serving=serving,
            standing_by=tuple(p for p in running if all(p.rid != each.rid for each in serving)),
            writers=(*(peer for peer in serving if not peer.read_only), *others),
            now=now,
        )

    def running_replicas(self, pipe: Pipe, warehouse: str) -> list[Peer]:
        labels = {WAREHOUSE_LABEL: warehouse, SERVICE_LABEL: pipe.service}
        return [
            Peer(rid=rid, service=pipe.service, address=status["podIP"])
            for pod in self.kube.list("Pod", pipe.namespace, labels)
            if (rid := pod["metadata"]["labels"].get(REPLICA_LABEL))
            and (status := pod.get("status") or {}).get("podIP")
            and status.get("phase") == "Running"
        ]

    def credentials(self, pipe: Pipe) -> dict[str, str]:
        name = pipe.credentials_secret
        found = self.kube.find("Secret", pipe.namespace, name) if name else None
        data = {} if found is None or has_bucket_keys(found) else found.get("data") or {}
        return {
            key: base64.b64decode(value).decode(errors="replace") for key, value in data.items()
        }

    def report(self, pipe: Pipe, status: PipeStatus) -> Pipe:
        if status == pipe.status:
            return pipe
        self.kube.patch_status(PIPE, pipe.namespace, pipe.name, status_patch(pipe.status, status))
        return replace(pipe, status=status)

    def announce(self, pipe: Pipe, now: datetime, *, warning: bool) -> None:
        """Omits the message, which can quote a row: more people can read events than pipes."""
        status = pipe.status
        message = f"{status.phase}. `byoc pipe show {pipe.name}` has the details."
        self.kube.create(event_document(pipe, status.reason, message, now, warning=warning))

    def wake_primary(self, pipe: Pipe, warehouse: Warehouse) -> None:
        """Repeated requests count as one."""
        call = {WAKE: f"pipe-{pipe.uid}"}
        for found in self.kube.look_up(SERVICE, pipe.namespace, of_warehouse(warehouse.name)):
            meta = found["metadata"]
            called = call.items() <= (meta.get("annotations") or {}).items()
            if outline_from(found).is_primary and not called:
                change = {"metadata": {"annotations": call}}
                self.kube.patch(SERVICE, pipe.namespace, meta["name"], change)

    def set_finalizer(self, pipe: Pipe, *, present: bool) -> None:
        found = self.kube.find(PIPE, pipe.namespace, pipe.name)
        if found is None:
            return
        meta = found["metadata"]
        others = [name for name in meta.get("finalizers") or () if name != FINALIZER]
        change = {
            "resourceVersion": meta["resourceVersion"],
            "finalizers": [*others, FINALIZER] if present else others,
        }
        self.kube.patch(PIPE, pipe.namespace, pipe.name, {"metadata": change})
