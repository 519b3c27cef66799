"""Runs the collector's passes: writes their state, and creates and deletes their pods."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta

import structlog

from clickhouse_byoc.collector.layout import has_passes
from clickhouse_byoc.collector.manifests import APP, collector_pod, collector_selector
from clickhouse_byoc.collector.plan import Plan, WarehouseState, is_due, plan_pass
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.names import APP_LABEL, COLLECT, WAREHOUSE_LABEL
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.contract.storage import (
    Garbage,
    StorageStatus,
    recorded_storage,
)
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.controller.cluster import Cluster, Key
from clickhouse_byoc.controller.collection.observation import (
    WarehouseObjects,
    hold_of,
    is_deleted,
    outcomes_of,
    volumes_of,
    without_earlier,
)
from clickhouse_byoc.controller.kubernetes.client import SERVICE, WAREHOUSE, KubeClient
from clickhouse_byoc.errors import UnreadableObjectError
from clickhouse_byoc.object_cache.object_store import Change

BUSY_INTERVAL, IDLE_INTERVAL = timedelta(seconds=2), timedelta(seconds=15)
"""A pod that lists a sleeping replica's volume must go soon after that replica wakes."""
MAX_PASSES_AT_ONCE = 4
STARTING = timedelta(minutes=5)
"""An older pass without pods waits for something, and leaves its turn to another."""
CHILD_KINDS = ("StatefulSet", "Pod", "PersistentVolumeClaim")

log = structlog.get_logger("collector")


@dataclass(frozen=True, kw_only=True)
class Passes:
    kube: KubeClient
    cluster: Cluster
    namespace: str
    clock: Callable[[], datetime]

    def tick(self) -> bool:
        """Advances the passes of all warehouses, and returns whether one is running."""
        deployment, now = self.cluster.deployment(), self.clock()
        if not deployment.collector_service_account:
            return False
        pods = self.kube.list("Pod", self.namespace, {APP_LABEL: APP})
        with_pods = {pod["metadata"]["labels"][WAREHOUSE_LABEL] for pod in pods}
        found = [(each, recorded_storage(each)) for each in self.warehouses()]
        running = {
            each["metadata"]["name"]
            for each, status in found
            if status.current and now - status.current.started_at < STARTING
        } | with_pods
        for document, status in found:
            meta = document["metadata"]
            due = is_due(
                status, parse_timestamp(meta["creationTimestamp"]), request_of(document), now
            )
            may_start = due and len(running) < MAX_PASSES_AT_ONCE
            if status.current or meta["name"] in with_pods or may_start:
                try:
                    running |= {meta["name"]} if self.advance(deployment, document) else set()
                except (ClusterError, UnreadableObjectError) as error:
                    log.warning("cannot advance a pass", warehouse=meta["name"], error=str(error))
        return bool(running)

    def warehouses(self) -> list[Document]:
        return self.kube.list(WAREHOUSE, self.namespace, {})

    def advance(self, deployment: Deployment, document: Document) -> bool:
        """Advances the pass of one warehouse, and returns whether it is running. The cache is
        refreshed before anything is changed."""
        warehouse = warehouse_from(document)
        plan, pods = self.plan(warehouse, document)
        wanted = {name_of(collector_pod(deployment, warehouse, each)) for each in plan.orders}
        if is_recorded(plan, document) and wanted == set(map(name_of, pods)):
            return plan.status.current is not None
        self.refresh(warehouse)
        fresh = self.kube.find(WAREHOUSE, self.namespace, warehouse.name)
        if fresh is None:
            return False
        warehouse = warehouse_from(fresh)
        plan, pods = self.plan(warehouse, fresh)
        if not is_recorded(plan, fresh):
            self.cluster.report(warehouse, {"collector": write(plan.status)})
            self.announce(warehouse, recorded_storage(fresh), plan.status)
        self.replace_pods(pods, [collector_pod(deployment, warehouse, o) for o in plan.orders])
        return plan.status.current is not None

    def plan(self, warehouse: Warehouse, document: Document) -> tuple[Plan, list[Document]]:
        status, now = recorded_storage(document), self.clock()
        pods = self.kube.list("Pod", self.namespace, collector_selector(warehouse))
        if not has_passes(warehouse):
            return Plan(StorageStatus(last_sweep=status.last_sweep)), pods
        labels = {WAREHOUSE_LABEL: warehouse.name}
        sets, all_pods, claims = (
            {name_of(each): each for each in self.kube.list(kind, self.namespace, labels)}
            for kind in CHILD_KINDS
        )
        found = (self.kube.find(SERVICE, self.namespace, name) for name in self.services(warehouse))
        services = {name_of(each): each for each in found if each}
        objects = WarehouseObjects(services=services, sets=sets, pods=all_pods, claims=claims)
        created_at = parse_timestamp(document["metadata"]["creationTimestamp"])
        volumes = volumes_of(objects, now)
        if self.cluster.deployment().server_cloud.storage.type.has_relative_keys:
            volumes = without_earlier(volumes, objects, created_at)
        state = WarehouseState(
            created_at=created_at,
            volumes=volumes,
            hold=hold_of(warehouse, objects),
            deletes=warehouse.garbage is Garbage.DELETE and not warehouse.loss.open_tables,
            request=request_of(document),
            outcomes=outcomes_of(pods, now),
        )
        return plan_pass(status, state, now), pods

    def services(self, warehouse: Warehouse) -> list[str]:
        return [each.name for each in self.cluster.services_of(Key(self.namespace, warehouse.name))]

    def refresh(self, warehouse: Warehouse) -> None:
        """Refreshes the services before the claims, so that the claim of a replica is known
        whenever its seed is known to be closed."""
        self.kube.refresh_object(WAREHOUSE, self.namespace, warehouse.name)
        for service in self.services(warehouse):
            self.kube.refresh_object(SERVICE, self.namespace, service)
        for kind in CHILD_KINDS:
            self.kube.refresh_cache(kind, self.namespace, {WAREHOUSE_LABEL: warehouse.name})

    def replace_pods(self, pods: Sequence[Document], wanted: Sequence[Document]) -> None:
        """No pod starts while an earlier one ends, so two sweeps never overlap."""
        names = set(map(name_of, wanted))
        ending = [pod for pod in pods if name_of(pod) not in names or is_deleted(pod)]
        for pod in ending:
            if not is_deleted(pod):
                self.kube.delete("Pod", self.namespace, name_of(pod))
        for pod in () if ending else wanted:
            if name_of(pod) not in map(name_of, pods):
                self.kube.create(pod)

    def announce(self, warehouse: Warehouse, before: StorageStatus, after: StorageStatus) -> None:
        if after.last_sweep and after.last_sweep != before.last_sweep:
            sweep = after.last_sweep
            message = (
                f"Sweep {sweep.name} deleted {sweep.objects} objects, {sweep.size_bytes} bytes"
            )
            self.cluster.announce(warehouse, "Swept", message)
        if after.problem and after.next_at != before.next_at:
            self.cluster.announce(warehouse, "CollectorFailed", after.problem, warning=True)


def is_recorded(plan: Plan, document: Document) -> bool:
    return write(plan.status) == write(recorded_storage(document))


def request_of(document: Document) -> str:
    return str((document["metadata"].get("annotations") or {}).get(COLLECT, ""))


def is_asked(document: Document) -> bool:
    answered = recorded_storage(document).request
    return request_of(document) not in ("", answered)


def name_of(document: Document) -> str:
    return str(document["metadata"]["name"])


async def collect_forever(
    passes: Passes, listen: Callable[[Callable[[Change], None]], None], may_act: Callable[[], bool]
) -> None:
    """Two ticks are never in the same second, by which the lists of a pass are named."""
    loop, asked = asyncio.get_running_loop(), asyncio.Event()

    def notice(change: Change) -> None:
        if change.kind == WAREHOUSE and is_asked(change.document) and not loop.is_closed():
            loop.call_soon_threadsafe(asked.set)

    listen(notice)
    while True:
        busy = False
        asked.clear()
        try:
            busy = may_act() and await asyncio.to_thread(passes.tick)
        except ClusterError as error:
            log.warning("cannot look for due passes", error=str(error))
        except Exception:
            log.exception("unexpected error in a pass of the collector")
        await asyncio.sleep(BUSY_INTERVAL.total_seconds())
        if not busy:
            with suppress(TimeoutError):
                await asyncio.wait_for(asked.wait(), IDLE_INTERVAL.total_seconds())
