"""Which nodes a deployment may use, and whether they have room for it."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.hosting import Hosting, Placement
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.infra.config.warehouses import WarehouseConfig

ZONE = "topology.kubernetes.io/zone"
PLATFORM = {"cpu": "2", "memory": "7Gi"}
"""A little more than controller, ingress and monitoring request with their defaults."""
KEEPER_CPU = "500m"


class Demand(NamedTuple):
    cpus: float
    gib: float

    def __str__(self) -> str:
        return f"{self.cpus:.3g} CPUs and {self.gib:.3g} GiB"


def demand_of(requests: Mapping[str, str]) -> Demand:
    cpus, memory = (float(quantity(requests.get(name, "0"))) for name in ("cpu", "memory"))
    return Demand(cpus, memory / 2**30)


def total(demands: Iterable[Demand]) -> Demand:
    return Demand(*map(sum, zip(Demand(0, 0), *demands, strict=True)))


def usable_nodes(nodes: Iterable[Document], placement: Placement) -> list[Document]:
    return [node for node in nodes if admits(node, placement)]


def admits(node: Document, placement: Placement) -> bool:
    spec, labels = node.get("spec") or {}, node["metadata"].get("labels") or {}
    taints = (each for each in spec.get("taints") or () if each["effect"] != "PreferNoSchedule")
    return (
        not spec.get("unschedulable")
        and placement.selector.items() <= labels.items()
        and all(any(tolerates(each, taint) for each in placement.tolerations) for taint in taints)
    )


def tolerates(toleration: Mapping[str, str], taint: Mapping[str, str]) -> bool:
    fields = (name for name in ("key", "value", "effect") if name in toleration)
    return all(toleration[name] == taint.get(name, "") for name in fields)


def zones_of(nodes: Iterable[Document]) -> set[str]:
    return {(node["metadata"].get("labels") or {}).get(ZONE, "") for node in nodes} - {""}


def free_room(nodes: Sequence[Document], pods: Iterable[Document]) -> dict[str, Demand]:
    """What each node has left beside the requests of these pods."""
    free = {each["metadata"]["name"]: demand_of(each["status"]["allocatable"]) for each in nodes}
    for pod in pods:
        node = pod["spec"].get("nodeName")
        if node in free:
            containers = pod["spec"]["containers"]
            used = total(demand_of(c.get("resources", {}).get("requests", {})) for c in containers)
            free[node] = Demand(free[node].cpus - used.cpus, free[node].gib - used.gib)
    return free


def warehouse_pods(
    warehouses: Sequence[WarehouseConfig], hosting: Hosting
) -> tuple[list[Demand], list[Demand]]:
    """Returns the servers and Keepers, and the largest service's new replicas during a resize."""

    def pod(cpu: str, gib: int) -> Demand:
        return demand_of(hosting.requests({"cpu": cpu, "memory": f"{gib}Gi"}))

    keepers = [
        pod(KEEPER_CPU, each.keeper.memory_gib)
        for each in warehouses
        for _ in range(each.keeper.replicas)
    ]
    services = [
        [pod(str(service.memory_gib // UNIT_GIB), service.memory_gib)] * service.replicas
        for each in warehouses
        for service in each.services
    ]
    steady = [*keepers, *(replica for replicas in services for replica in replicas)]
    return steady, max(services, key=lambda replicas: total(replicas).gib, default=[])


def place(
    pods: Iterable[Demand], free: dict[str, Demand], names: Sequence[str]
) -> Iterator[Demand]:
    """Takes room for the pods on these nodes, the largest pod first, and yields those left over."""
    for pod in sorted(pods, key=lambda each: each.gib, reverse=True):
        fitting = (n for n in names if free[n].cpus >= pod.cpus and free[n].gib >= pod.gib)
        if name := max(fitting, key=lambda name: free[name].gib, default=None):
            free[name] = Demand(free[name].cpus - pod.cpus, free[name].gib - pod.gib)
        else:
            yield pod
