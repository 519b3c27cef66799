"""Route the clients of a service to its replicas, or to the activator while it sleeps."""

import hashlib
from collections.abc import Sequence

from clickhouse_byoc.contract.model import Front, Service
from clickhouse_byoc.contract.ports import (
    ACTIVATOR_PORTS_PER_SERVICE,
    FIRST_ACTIVATOR_PORT,
    LAST_ACTIVATOR_PORT,
)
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
    if mine is None and not service.idle.enabled:
        return None
    taken = {other.activator_port for other in others}
    ports = range(FIRST_ACTIVATOR_PORT, LAST_ACTIVATOR_PORT, ACTIVATOR_PORTS_PER_SERVICE)
    start = int(hashlib.sha256(service.uid.encode()).hexdigest(), 16) % len(ports)
    free = (port for port in [*ports[start:], *ports[:start]] if port not in taken)
    return next(free, None)
