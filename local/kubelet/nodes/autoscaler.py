"""Stands in for the node autoscaler of each cloud. It adds nodes, and removes no idle ones."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.local.kubelet.cluster.objects import Json
from clickhouse_byoc.local.kubelet.cluster.reflector import Reflector
from clickhouse_byoc.local.kubelet.nodes.growth import PodDemand, Pool, nodes_to_add
from clickhouse_byoc.local.kubelet.nodes.keeper import NodeController

log = logging.getLogger(__name__)
SCAN_INTERVAL_S = 2.0


class NodeAutoscaler:
    def __init__(self, nodes: NodeController, pods: Reflector, volumes: Reflector) -> None:
        self._nodes = nodes
        self._pods = pods
        self._volumes = volumes
        self._pools: Sequence[Pool] = ()

    def set_pools(self, pools: Sequence[Pool]) -> None:
        self._pools = pools
        self._set_nodes(added=())

    async def run(self) -> None:
        for reflector in (self._pods, self._volumes, self._nodes.nodes):
            await reflector.synced.wait()
        while True:
            await asyncio.sleep(SCAN_INTERVAL_S)
            if any(map(needs_node, self._pods.items())):
                self._grow()

    def _grow(self) -> None:
        nodes = self._nodes.nodes.items()
        cordoned = {node["metadata"]["name"] for node in nodes if node["spec"].get("unschedulable")}
        pods = read_demands(self._pods.items(), list(self._volumes.items()))
        if added := nodes_to_add(self._pools, pods, self._nodes.names, cordoned):
            log.info("pods do not fit: adding %s", ", ".join(added))
            self._set_nodes(added)

    def _set_nodes(self, added: Sequence[str]) -> None:
        names = {*self._nodes.names, *added}
        self._nodes.set_desired(tuple(n for pool in self._pools for n in pool.with_added(names)))


def needs_node(pod: Json) -> bool:
    """Node affinity is not simulated. It also ties the pod of a DaemonSet to its node."""
    conditions = pod["status"].get("conditions") or ()
    affinity = pod["spec"].get("affinity", {}).get("nodeAffinity", {})
    is_refused = any(each.get("reason") == "Unschedulable" for each in conditions)
    return is_refused and "requiredDuringSchedulingIgnoredDuringExecution" not in affinity


def read_demands(pods: Iterable[Json], volumes: Sequence[Json]) -> list[PodDemand]:
    return [
        PodDemand(
            requests=requests_of(pod["spec"]),
            node=pod["spec"].get("nodeName", ""),
            labels=pod["spec"].get("nodeSelector", {}) | dict(volume_labels(pod, volumes)),
            tolerations=pod["spec"].get("tolerations", ()),
        )
        for pod in pods
        if pod["status"].get("phase") not in ("Succeeded", "Failed")
        and (pod["spec"].get("nodeName") or needs_node(pod))
    ]


def requests_of(spec: Json) -> dict[str, Decimal]:
    """Init containers run one at a time, beside the sidecars that started before them."""

    def peak(resource: str) -> Decimal:
        def request(container: Json) -> Decimal:
            requests = container.get("resources", {}).get("requests", {})
            return quantity(requests.get(resource, 0))

        sidecars = highest = Decimal(0)
        for container in spec.get("initContainers", ()):
            highest = max(highest, sidecars + request(container))
            if container.get("restartPolicy") == "Always":
                sidecars += request(container)
        return max(highest, sum(map(request, spec["containers"]), sidecars))

    return {"pods": Decimal(1)} | {r: peak(r) for r in ("cpu", "memory", "ephemeral-storage")}


def volume_labels(pod: Json, volumes: Sequence[Json]) -> Iterator[tuple[str, str]]:
    """Yields the labels that the pod's volumes require of a node."""
    claims = {
        (pod["metadata"]["namespace"], each["persistentVolumeClaim"]["claimName"])
        for each in pod["spec"].get("volumes", ())
        if "persistentVolumeClaim" in each
    }
    for spec in (each["spec"] for each in volumes if each["status"].get("phase") == "Bound"):
        claim = spec.get("claimRef", {})
        if (claim.get("namespace"), claim.get("name")) in claims and "nodeAffinity" in spec:
            term = spec["nodeAffinity"]["required"]["nodeSelectorTerms"][0]
            for rule in term.get("matchExpressions", ()):
                if rule["operator"] == "In":
                    yield rule["key"], rule["values"][0]
