"""The readable state of a service. Missing values are `unknown`."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.contract.conditions import ConditionStatus
from clickhouse_byoc.contract.documents import UNKNOWN, ReadOnlyDocument
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.problems import Problem, problems_in
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.service_status import (
    CopyStatus,
    OperationStatus,
    ReplicaStatus,
    ServiceStatus,
    service_status_of,
)
from clickhouse_byoc.contract.serving_state import EndpointStatus
from clickhouse_byoc.contract.timestamps import parse_optional_timestamp
from clickhouse_byoc.contract.unreadable import parser


@dataclass(frozen=True, kw_only=True)
class ServiceView:
    name: str
    namespace: str
    display_name: str
    """Defaults to the name."""
    warehouse: str
    role: str
    access: str
    desired: str
    phase: str
    ready_replicas: int | None
    wanted_replicas: int
    size: str
    memory_gib: tuple[int, int]
    """Minimum and maximum."""
    version: str
    generation: int
    observed_generation: int
    created_at: datetime | None
    routing: Routing = Routing.SPREAD
    routing_in_effect: Routing = Routing.SPREAD
    """This differs from `routing` until the clients have moved."""
    clients_moving: bool = False
    own_merges: bool = False
    allowed_cidrs: tuple[str, ...] = ()
    endpoints: tuple[EndpointStatus, ...] = ()
    operation: OperationStatus | None = None
    replicas: tuple[ReplicaStatus, ...] = ()
    conditions: tuple[ConditionStatus, ...] = ()
    problems: tuple[Problem, ...] = ()

    @property
    def ready(self) -> str:
        known = UNKNOWN if self.ready_replicas is None else str(self.ready_replicas)
        return f"{known}/{self.wanted_replicas}"

    @property
    def current(self) -> bool:
        """Returns whether the status reflects the latest spec."""
        return self.observed_generation >= self.generation

    @property
    def copies(self) -> tuple[CopyStatus, ...]:
        return tuple(each.copy for each in self.replicas if each.copy)

    def condition(self, kind: str) -> ConditionStatus | None:
        return next((each for each in self.conditions if each.type == kind), None)


@parser
def service_view(document: ReadOnlyDocument) -> ServiceView:
    service = service_from(document)
    status = service_status_of(document)
    return ServiceView(
        name=service.name,
        namespace=service.namespace,
        display_name=service.shown_name,
        warehouse=service.warehouse,
        role=service.role.value,
        access=service.access.value,
        desired=service.desired.value,
        phase=shown_phase(service, status),
        ready_replicas=status.ready_replicas,
        wanted_replicas=service.replicas,
        size=status.size or str(service.asked_size or service.smallest),
        memory_gib=(service.smallest.memory_gib, service.largest.memory_gib),
        version=status.version or UNKNOWN,
        generation=service.generation,
        observed_generation=status.observed_generation,
        created_at=parse_optional_timestamp(document["metadata"].get("creationTimestamp")),
        routing=service.routing,
        routing_in_effect=status.placement.routing if status.placement else Routing.SPREAD,
        clients_moving=bool(status.placement and status.placement.move),
        own_merges=service.own_merges,
        allowed_cidrs=service.allowed_cidrs,
        endpoints=status.endpoints,
        operation=status.op,
        replicas=status.replicas,
        conditions=status.conditions,
        problems=problems_in(status),
    )


def shown_phase(service: Service, status: ServiceStatus) -> str:
    return "Deleting" if service.deleting else status.phase or UNKNOWN


# Programs for earlier releases import these names.
ConditionView, CopyView, EndpointView = ConditionStatus, CopyStatus, EndpointStatus
OperationView, ReplicaView = OperationStatus, ReplicaStatus
