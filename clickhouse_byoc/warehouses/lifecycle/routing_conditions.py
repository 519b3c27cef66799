"""Conditions of a Service for its routing. Each is present only while it is false."""

from collections.abc import Iterator

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.routing import ROUTING_MEANINGS, Placement, Routing
from clickhouse_byoc.warehouses.lifecycle.status import Condition


def routing_conditions(
    service: Service, placement: Placement, idle_replicas: tuple[str, ...]
) -> Iterator[Condition]:
    if placement.postponed:
        waits = placement.move or not placement.slots
        state = "wait for a replica" if waits else "stay on their replicas for now"
        message = f"clients {state}: {placement.postponed.message}"
        yield Condition(type="ClientsMoved", holds=False, reason="MovePostponed", message=message)
    if idle_replicas and service.routing is not Routing.SPREAD:
        yield Condition(
            type="ReplicasUsed",
            holds=False,
            reason="IdleUnderLoad",
            message=f"the service is busy but leaves {', '.join(idle_replicas)} idle, because"
            f" {ROUTING_MEANINGS[service.routing]}. Use larger replicas, or run"
            f" `byoc service routing {service.name} spread` (docs/routing.md)",
        )
