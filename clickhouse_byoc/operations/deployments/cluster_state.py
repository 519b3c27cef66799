"""Reads the nodes, workloads, warehouses and services of a deployment's cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.contract.documents import UNKNOWN, ReadOnlyDocument
from clickhouse_byoc.contract.names import NAMESPACE, POOL_LABEL, SERVICE_LABEL
from clickhouse_byoc.contract.timestamps import parse_optional_timestamp
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.warehouses.view import WarehouseView

if TYPE_CHECKING:
    from clickhouse_byoc.operations.cloud_traits import CloudTraits
    from clickhouse_byoc.operations.cluster import Cluster, Kind

PART_OF = {"app.kubernetes.io/part-of": "clickhouse-byoc"}
ZONE_LABEL = "topology.kubernetes.io/zone"
TYPE_LABEL = "node.kubernetes.io/instance-type"


@dataclass(frozen=True, kw_only=True)
class NodeView:
    name: str
    ready: str
    pool: str
    zone: str
    type: str
    version: str
    created_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class WorkloadView:
    namespace: str
    kind: str
    name: str
    ready: int
    wanted: int
    reason: str = ""
    """The reason why the workload is not ready, according to its pods."""
    images: tuple[str, ...] = ()

    @property
    def is_ready(self) -> bool:
        return self.ready >= self.wanted


@dataclass(frozen=True, kw_only=True)
class ClusterState:
    server: str
    reachable: bool
    problem: str = ""
    version: str = UNKNOWN
    nodes: tuple[NodeView, ...] | None = None
    """None means unknown, as in the lists below."""
    workloads: tuple[WorkloadView, ...] | None = None
    warehouses: tuple[WarehouseView, ...] | None = None
    services: tuple[ServiceView, ...] | None = None
    limits: tuple[str, ...] | None = None
    """Guarantees that do not hold in a cluster that the deployment did not create."""
    identities: tuple[str, ...] | None = None
    """Which warehouses share an identity, and whether the next one would lack one."""

    def support_warnings(self, cloud: CloudTraits) -> list[str]:
        from clickhouse_byoc.infra.end_of_support.running import warnings

        return warnings(
            self.version + cloud.version_suffix,
            {each.name: each.version for each in self.warehouses or ()},
            {image for each in self.workloads or () for image in each.images},
        )


def read_cluster(cluster: Cluster, cloud: CloudTraits | None = None) -> ClusterState:
    from clickhouse_byoc.operations.warehouses.identities import describe_identities

    try:
        version = cluster.version()
    except OperationError as error:
        return ClusterState(server=cluster.server, reachable=False, problem=error.problem)
    limits = cloud.limits if cloud else lambda _: []
    readers = (nodes, workloads, warehouses, services, limits, describe_identities)
    with ThreadPoolExecutor(len(readers)) as threads:
        found = [threads.submit(read_or_none, partial(read, cluster)) for read in readers]
    return ClusterState(
        server=cluster.server,
        reachable=True,
        version=version,
        nodes=found[0].result(),
        workloads=found[1].result(),
        warehouses=found[2].result(),
        services=found[3].result(),
        limits=found[4].result(),
        identities=found[5].result(),
    )


def read_or_none(read: Any) -> Any:
    """Returns None if reading fails because a permission or the resource type is missing."""
    try:
        return tuple(read())
    except OperationError:  # it is shown as unknown
        return None


def nodes(cluster: Cluster) -> list[NodeView]:
    from clickhouse_byoc.operations.cluster import NODE

    found = [node_view(each) for each in cluster.list(NODE)]
    return sorted(found, key=lambda node: (node.pool, node.zone, node.name))


def node_view(document: ReadOnlyDocument) -> NodeView:
    meta, status = document["metadata"], document.get("status") or {}
    labels: Mapping[str, str] = meta.get("labels") or {}
    conditions = {each["type"]: each["status"] for each in status.get("conditions") or ()}
    ready = {"True": "ready", "False": "not ready"}.get(conditions.get("Ready", ""), UNKNOWN)
    return NodeView(
        name=meta["name"],
        ready=ready,
        pool=labels.get(POOL_LABEL, UNKNOWN),
        zone=labels.get(ZONE_LABEL, UNKNOWN),
        type=labels.get(TYPE_LABEL, UNKNOWN),
        version=(status.get("nodeInfo") or {}).get("kubeletVersion") or UNKNOWN,
        created_at=parse_optional_timestamp(meta.get("creationTimestamp")),
    )


def workloads(cluster: Cluster) -> list[WorkloadView]:
    """The product's workloads except service replicas, which are listed with their service."""
    from clickhouse_byoc.operations.cluster import (
        DAEMON_SET,
        DEPLOYMENT,
        EVERYWHERE,
        POD,
        STATEFUL_SET,
    )

    kinds = (DEPLOYMENT, STATEFUL_SET, DAEMON_SET)
    listed = partial(cluster.list, namespace=EVERYWHERE, labels=PART_OF)
    with ThreadPoolExecutor(len(kinds) + 1) as threads:
        pods, *lists = threads.map(listed, (POD, *kinds))
    found = [
        workload_view(kind, each, pods)
        for kind, documents in zip(kinds, lists, strict=True)
        for each in documents
        if SERVICE_LABEL not in (each["metadata"].get("labels") or {})
    ]
    return sorted(found, key=lambda each: (each.namespace, each.name))


def workload_view(
    kind: Kind, document: ReadOnlyDocument, pods: Sequence[ReadOnlyDocument]
) -> WorkloadView:
    meta, spec, status = document["metadata"], document["spec"], document.get("status") or {}
    ready = status.get("readyReplicas", status.get("numberReady", 0))
    wanted = spec.get("replicas", status.get("desiredNumberScheduled", 0))
    selector = (spec.get("selector") or {}).get("matchLabels") or {}
    own = [
        pod
        for pod in pods
        if pod["metadata"]["namespace"] == meta["namespace"]
        and selector.items() <= (pod["metadata"].get("labels") or {}).items()
    ]
    reason = "" if ready >= wanted else first_reason(own)
    return WorkloadView(
        namespace=meta["namespace"],
        kind=kind.name,
        name=meta["name"],
        ready=ready,
        wanted=wanted,
        reason=reason,
        images=tuple(each["image"] for each in spec["template"]["spec"]["containers"]),
    )


def first_reason(pods: Sequence[ReadOnlyDocument]) -> str:
    if not pods:
        return "no pods"
    return next((reason for pod in pods if (reason := pod_reason(pod))), "")


def pod_reason(pod: ReadOnlyDocument) -> str:
    status = pod.get("status") or {}
    containers = [
        *(status.get("initContainerStatuses") or ()),
        *(status.get("containerStatuses") or ()),
    ]
    for container in containers:
        waiting = (container.get("state") or {}).get("waiting")
        if waiting:
            reason = waiting.get("reason", "waiting")
            # The message says what a container that is still being created is waiting for.
            told = waiting.get("message") if reason == "ContainerCreating" else None
            return f"{container['name']}: {told or reason}"
    for condition in status.get("conditions") or ():
        if condition["type"] == "PodScheduled" and condition["status"] == "False":
            return str(condition.get("message") or condition.get("reason") or "not scheduled")
    return ""


def warehouses(cluster: Cluster) -> list[WarehouseView]:
    from clickhouse_byoc.operations.warehouses.warehouses import Warehouses

    return Warehouses(cluster=cluster, namespace=NAMESPACE).all()


def services(cluster: Cluster) -> list[ServiceView]:
    from clickhouse_byoc.operations.services.services import Services

    return Services(cluster=cluster, namespace=NAMESPACE).all()
