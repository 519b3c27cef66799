"""Decides which nodes to add to their pools for pods that do not fit."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.local.kubelet.cluster.objects import Json
from clickhouse_byoc.local.kubelet.nodes.node_spec import NodeSpec, Taint, node_labels

ZONE = "topology.kubernetes.io/zone"


@dataclass(frozen=True, kw_only=True)
class Pool:
    nodes: tuple[NodeSpec, ...]
    """The nodes that the cloud's API counts."""
    templates: tuple[NodeSpec, ...]
    """A node of each zone."""
    max_nodes: int

    @property
    def room(self) -> int:
        return max(self.max_nodes - len(self.nodes), 0)

    @property
    def spares(self) -> list[NodeSpec]:
        """Nodes that can be added. Their names identify them after a restart of the kubelet."""
        return [
            replace(node, name=f"{node.name}-x{n}", provider_id=f"{node.provider_id}-x{n}")
            for n in range(self.max_nodes)
            for node in self.templates
        ]

    def with_added(self, names: Collection[str]) -> list[NodeSpec]:
        """Returns its nodes and the spares with these names, up to its maximum."""
        return [*self.nodes, *[node for node in self.spares if node.name in names][: self.room]]


@dataclass(frozen=True, kw_only=True)
class PodDemand:
    requests: Mapping[str, Decimal]
    node: str = ""
    """This is empty if the scheduler has not found a node."""
    labels: Mapping[str, str] = field(default_factory=dict)
    """Required of the node, by the pod's selector and by the zones of its volumes."""
    tolerations: Sequence[Json] = ()


def nodes_to_add(
    pools: Sequence[Pool],
    pods: Sequence[PodDemand],
    existing: Collection[str],
    cordoned: Collection[str],
) -> list[str]:
    """A node counts as room before it has registered, so no pod causes two nodes."""
    placed = [pod for pod in pods if pod.node]
    added: list[str] = []
    for pod in (pod for pod in pods if not pod.node):
        names = {*existing, *added}
        present = [node for pool in pools for node in pool.with_added(names)]
        spares = [node for pool in pools for node in next_spares(pool, names, cordoned)]
        usable = (node for node in (*present, *spares) if node.name not in cordoned)
        if chosen := next((node for node in usable if fits(pod, node, placed)), None):
            placed.append(replace(pod, node=chosen.name))
            added += [] if chosen in present else [chosen.name]
    return added


def next_spares(pool: Pool, existing: Collection[str], cordoned: Collection[str]) -> list[NodeSpec]:
    """The emptiest zone comes first. Cordoning a whole pool simulates a cloud without capacity."""
    nodes = pool.with_added(existing)
    if len(nodes) >= pool.max_nodes or (nodes and all(node.name in cordoned for node in nodes)):
        return []
    zones = [node.labels[ZONE] for node in nodes]
    unused = (node for node in pool.spares if node.name not in existing)
    return sorted(unused, key=lambda node: zones.count(node.labels[ZONE]))


def fits(pod: PodDemand, node: NodeSpec, placed: Sequence[PodDemand]) -> bool:
    together = [pod, *(other for other in placed if other.node == node.name)]
    return (
        pod.labels.items() <= node_labels(node).items()
        and all(tolerates(pod, taint) for taint in node.taints)
        and all(
            sum(each.requests.get(resource, 0) for each in together)
            <= quantity(node.allocatable.get(resource, 0))
            for resource in pod.requests
        )
    )


def tolerates(pod: PodDemand, taint: Taint) -> bool:
    return taint.effect == "PreferNoSchedule" or any(
        each.get("key") in (None, taint.key)
        and each.get("effect") in (None, taint.effect)
        and (each.get("operator") == "Exists" or each.get("value", "") == taint.value)
        for each in pod.tolerations
    )
