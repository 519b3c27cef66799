"""The readable state of a service. Missing values are `unknown`."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.contract.documents import UNKNOWN, ReadOnlyDocument
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.moments import optional_moment
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.problems import Problem, problems_in
from clickhouse_byoc.contract.serving_state import EndpointView, serving_state
from clickhouse_byoc.contract.unreadable import parser


@dataclass(frozen=True, kw_only=True)
class CopyView:
    bytes: int
    total_bytes: int
    tables: int
    total_tables: int
    bytes_per_second: int
    remaining_seconds: int | None
    stopped_seconds: int


@dataclass(frozen=True, kw_only=True)
class ReplicaView:
    rid: str
    phase: str
    serving: bool
    size: str
    pod: str
    address: str
    reason: str
    copy: CopyView | None = None

    @property
    def memory_gib(self) -> int | None:
        units = self.size.partition("u")[0]
        return int(units) * UNIT_GIB if units.isdecimal() else None


@dataclass(frozen=True, kw_only=True)
class ConditionView:
    type: str
    status: str
    reason: str
    message: str


@dataclass(frozen=True, kw_only=True)
class OperationView:
    state: str
    reason: str
    message: str
    retry_at: datetime | None = None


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
    endpoints: tuple[EndpointView, ...] = ()
    operation: OperationView | None = None
    replicas: tuple[ReplicaView, ...] = ()
    conditions: tuple[ConditionView, ...] = ()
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
    def copies(self) -> tuple[CopyView, ...]:
        return tuple(each.copy for each in self.replicas if each.copy)

    def condition(self, kind: str) -> ConditionView | None:
        return next((each for each in self.conditions if each.type == kind), None)


@parser
def service_view(document: ReadOnlyDocument) -> ServiceView:
    service, serving = service_from(document), serving_state(document)
    status: ReadOnlyDocument = document.get("status") or {}
    operation = status.get("op")
    return ServiceView(
        name=service.name,
        namespace=service.namespace,
        display_name=service.shown_name,
        warehouse=service.warehouse,
        role=service.role.value,
        access=service.access.value,
        desired=service.desired.value,
        phase=serving.phase,
        ready_replicas=serving.ready_replicas,
        wanted_replicas=service.replicas,
        size=status.get("size") or str(service.asked_size or service.smallest),
        memory_gib=(service.smallest.memory_gib, service.largest.memory_gib),
        version=status.get("version") or UNKNOWN,
        generation=service.generation,
        observed_generation=status.get("observedGeneration", 0),
        created_at=optional_moment(document["metadata"].get("creationTimestamp")),
        endpoints=serving.endpoints,
        operation=operation_view(operation) if operation else None,
        replicas=tuple(replica_view(each) for each in status.get("replicas") or ()),
        conditions=conditions_of(status),
        problems=problems_in(status),
    )


def operation_view(document: ReadOnlyDocument) -> OperationView:
    return OperationView(
        state=document.get("state", UNKNOWN),
        reason=document.get("reason", ""),
        message=document.get("message", ""),
        retry_at=optional_moment(document.get("retryAt")),
    )


def replica_view(document: ReadOnlyDocument) -> ReplicaView:
    return ReplicaView(
        rid=document["rid"],
        phase=document.get("phase", UNKNOWN),
        serving=document.get("serving", False),
        size=document.get("size", UNKNOWN),
        pod=document.get("pod", ""),
        address=document.get("address", ""),
        reason=document.get("reason", ""),
        copy=copy_view(document["copy"]) if document.get("copy") else None,
    )


def copy_view(document: ReadOnlyDocument) -> CopyView:
    return CopyView(
        bytes=document.get("bytes", 0),
        total_bytes=document.get("totalBytes", 0),
        tables=document.get("tables", 0),
        total_tables=document.get("totalTables", 0),
        bytes_per_second=document.get("bytesPerSecond", 0),
        remaining_seconds=document.get("remainingSeconds"),
        stopped_seconds=document.get("stoppedSeconds", 0),
    )


def conditions_of(status: ReadOnlyDocument) -> tuple[ConditionView, ...]:
    return tuple(
        ConditionView(
            type=each["type"],
            status=each["status"],
            reason=each.get("reason", ""),
            message=each.get("message", ""),
        )
        for each in status.get("conditions") or ()
    )
