"""Route the clients of a service to its replicas, or to the activator while it sleeps or moves."""

import hashlib
from collections.abc import Collection, Sequence
from dataclasses import replace

from clickhouse_byoc.contract.model import Front, Service
from clickhouse_byoc.contract.ports import (
    ACTIVATOR_PORTS_PER_SERVICE,
    FIRST_ACTIVATOR_PORT,
    LAST_ACTIVATOR_PORT,
)
from clickhouse_byoc.contract.routing import Placement, Routing
from clickhouse_byoc.contract.service_spec import Desired
from clickhouse_byoc.contract.service_status import IdleMemory, Phase
from clickhouse_byoc.warehouses.admission import is_older


def front_of(
    service: Service, memory: IdleMemory, previous: Phase | None, *, anyone_serves: bool
) -> Front:
    """The activator holds clients from before the replicas stop until the first one serves
    again."""
    if service.activator_port is None or service.deleting or service.desired is Desired.STOPPED:
        return Front.REPLICAS
    if memory.sleep or (previous is Phase.WAKING and not anyone_serves):
        return Front.ACTIVATOR
    return Front.REPLICAS


def with_placement(service: Service, placement: Placement, serving: Collection[str]) -> Service:
    """Leads the service's address to the first slot, unless its clients are spread.

    A Kubernetes Service cannot hold clients or agree with the ingress on a hash. So all of them
    share one replica, and wait in the activator while that changes.
    """
    if placement.routing is Routing.SPREAD and not placement.moves_cluster_address:
        return service
    first = next(iter(placement.slots), "")
    waits = placement.moves_cluster_address or (serving and first not in serving)
    held = waits and service.front is Front.REPLICAS and service.activator_port is not None
    return replace(service, front=Front.HELD if held else service.front, front_replica=first)


def activator_port(service: Service, neighbours: Sequence[Service]) -> int | None:
    """Port of the activator for this service's connections without TLS: its current one, or a free
    one.

    If two services took the same port at the same time, the later one chooses again.
    """
    others = [other for other in neighbours if other.name != service.name]
    mine = service.activator_port
    if mine is not None:
        rivals = [other for other in others if other.activator_port == mine]
        if not any(is_older(other, service) for other in rivals):
            return mine
    if mine is None and not service.needs_activator:
        return None
    taken = {other.activator_port for other in others}
    ports = range(FIRST_ACTIVATOR_PORT, LAST_ACTIVATOR_PORT, ACTIVATOR_PORTS_PER_SERVICE)
    start = int(hashlib.sha256(service.uid.encode()).hexdigest(), 16) % len(ports)
    free = (port for port in [*ports[start:], *ports[:start]] if port not in taken)
    return next(free, None)
