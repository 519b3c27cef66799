"""Write and read the status of services and warehouses."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any

from clickhouse_byoc.contract.conditions import ConditionStatus, ObjectStatus
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.image_names import tag_of
from clickhouse_byoc.contract.keeper_ensemble import ensemble_rows
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.schemas.records import read, without_nulls, write
from clickhouse_byoc.contract.server_config import ServerConfig, server_config_id
from clickhouse_byoc.contract.service_status import (
    CopyStatus,
    IdleMemory,
    OperationStatus,
    Phase,
    ReplicaStatus,
    SeedStatus,
    ServiceReport,
    ServiceStatus,
    State,
)
from clickhouse_byoc.contract.serving_state import EndpointStatus
from clickhouse_byoc.contract.version_range import format_release
from clickhouse_byoc.contract.warehouse_status import (
    EncryptionStatus,
    KeeperStatus,
    ProfileStatus,
    WarehouseReport,
    WarehouseStatus,
)
from clickhouse_byoc.scaling.idling import Awake
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.selection import capacity
from clickhouse_byoc.scaling.steps import Operation, Reason, Step
from clickhouse_byoc.warehouses.admission import Verdict
from clickhouse_byoc.warehouses.manifests.service import endpoints
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES
from clickhouse_byoc.warehouses.server.zone_safety import quorum_of, warning_about_replicas

Status = dict[str, Any]
PHASES = frozenset(phase.value for phase in Phase)
MAX_NAMED_USERS = 5
OPERATION_FIELDS = tuple(each.name for each in fields(Operation))


@dataclass(frozen=True, kw_only=True)
class Condition:
    type: str
    holds: bool
    reason: str
    message: str = ""


@dataclass(frozen=True, kw_only=True)
class Reported:
    """The status of a service that the previous pass wrote."""

    document: ReadOnlyDocument
    status: ServiceStatus
    phase: Phase | None
    op: Operation | None

    @property
    def last_start(self) -> timedelta:
        """Duration of the last wake-up, from the request until all replicas served."""
        return timedelta(seconds=self.status.last_start_seconds or 0)


@dataclass(frozen=True)
class ReportedWarehouse:
    """The status of a warehouse that the previous pass wrote."""

    document: ReadOnlyDocument

    @cached_property
    def status(self) -> WarehouseStatus:
        return read(WarehouseStatus, self.document, lenient=True)


def reported_from(document: ReadOnlyDocument) -> Reported:
    status = read(ServiceStatus, document, lenient=True)
    return Reported(
        document=document,
        status=status,
        phase=Phase(status.phase) if status.phase in PHASES else None,
        op=operation_from(status.op) if status.op else None,
    )


def operation_from(op: OperationStatus) -> Operation:
    if op.since is None or op.started is None:
        raise ValueError(f"the operation {op.id!r} has no start time")
    shared = {name: getattr(op, name) for name in OPERATION_FIELDS}
    shared |= {"state": State(op.state), "reason": Reason(op.reason)}
    return Operation(**shared)


def service_status(
    *,
    service: Service,
    image: str,
    warehouse: Warehouse | None,
    seen: ObservedReplicas,
    pods: Mapping[str, tuple[str, str]],
    phase: Phase,
    op: Operation | None,
    idle: IdleMemory,
    conditions: Sequence[Condition],
    before: ServiceStatus,
    now: datetime,
) -> Status:
    """`pods` maps replica IDs to the name and address of their pods."""
    versions = {r.probe.version for r in seen.replicas if r.up and r.probe}
    shared = warehouse.server_config if warehouse else ServerConfig()
    report = ServiceReport(
        phase=phase,
        observed_generation=service.generation,
        wanted_replicas=service.replicas,
        ready_replicas=capacity(seen),
        size=str(service.size),
        memory_gib=service.size.memory_gib,
        image=image,
        version=", ".join(sorted(versions)) or before.version,
        insert_quorum=None if service.awaits_quorum else quorum_of(service),
        insert_warning=warning_about_replicas(service),
        server_config_id=server_config_id(shared, service.server_config),
        replicas=tuple(replica_status(r, *pods.get(r.rid, ("", ""))) for r in seen.replicas),
        seeds=seeds_status(seen),
        op=OperationStatus(**vars(op), target_gib=service.size.memory_gib) if op else None,
        endpoints=tuple(EndpointStatus(**each) for each in endpoints(service)),
        idle=idle,
        activator_port=service.activator_port,
        last_start_seconds=last_start_seconds(phase, before, now),
        since=since(phase, before, now),
        conditions=merge_conditions(conditions, before, service.generation, now),
    )
    has_idle_state = idle != IdleMemory() or service.activator_port is not None
    return write(report) | ({} if has_idle_state else {"idle": None})


def seeds_status(seen: ObservedReplicas) -> tuple[SeedStatus, ...]:
    """A discarded replica counts until it is gone."""
    return tuple(
        SeedStatus(rid=r.rid, source=r.seed.source) for r in seen.replicas if r.seed and r.seed_open
    )


def last_start_seconds(phase: Phase, before: ServiceStatus, now: datetime) -> int | None:
    """The time is measured when a waking service reaches Running, and kept until the next wake."""
    if phase is Phase.RUNNING and before.phase == Phase.WAKING and before.since:
        return int((now - before.since).total_seconds())
    return before.last_start_seconds


def replica_status(replica: ReplicaSeen, pod: str, address: str) -> ReplicaStatus:
    return ReplicaStatus(
        rid=replica.rid,
        size=f"{replica.units}u ({replica.units} CPU, {replica.units * UNIT_GIB} GiB)",
        phase=replica_phase(replica),
        serving=replica.serving,
        pod=pod,
        address=address,
        reason=replica.detail,
        copy=copy_status(replica),
    )


def copy_status(replica: ReplicaSeen) -> CopyStatus | None:
    """Uses the stored measurement, so that the status changes no more often than it does."""
    progress = replica.progress
    if progress is None or replica.stopped or not replica.staying:
        return None
    own, source, remaining = progress.last.own, progress.last.source, progress.remaining
    return CopyStatus(
        bytes=own.bytes,
        total_bytes=max(source.bytes, own.bytes),
        tables=own.tables,
        total_tables=max(source.tables, own.tables),
        bytes_per_second=round(progress.bytes_per_s),
        remaining_seconds=None if remaining is None else int(remaining.total_seconds()),
        stopped_seconds=int((progress.stopped_for + progress.silent_for).total_seconds()),
    )


def replica_phase(replica: ReplicaSeen) -> str:
    if replica.removing:
        return "Removing"
    if replica.draining_since is not None:
        return "Draining"
    if replica.stopped:
        return "Stopped" if replica.pod is PodPhase.ABSENT else "Stopping"
    if replica.up:
        return "Serving"
    if replica.pod is PodPhase.READY and replica.probe is not None:
        return "Syncing"
    return str(replica.pod.value)


def service_conditions(
    service: Service,
    verdict: Verdict,
    seen: ObservedReplicas,
    phase: Phase,
    step: Step,
    op: Operation | None,
) -> list[Condition]:
    up, wanted = capacity(seen), service.replicas
    serves = phase in (Phase.RUNNING, Phase.SCALING, Phase.QUIESCING) and up > 0
    answers = serves or phase is Phase.IDLE  # new clients are held, then served
    busy = op is not None and op.state not in (State.DONE, State.FAILED, State.ABORT)
    ready = Condition(
        type="Ready",
        holds=answers,
        reason=phase.value if answers else why_not_ready(phase, step),
        message=step.message or ready_message(phase, up, wanted),
    )
    return [
        Condition(
            type="Accepted",
            holds=verdict.accepted,
            reason=verdict.refusal.value if verdict.refusal else "Accepted",
            message=verdict.message,
        ),
        ready,
        Condition(
            type="Progressing",
            holds=busy or phase in (Phase.STOPPING, Phase.DELETING, Phase.WAKING),
            reason=(op.reason if op else step.reason).value,
            message=op.message if op else step.message,
        ),
        # Pulumi waits for this one, because a service that was stopped never becomes ready.
        replace(ready, type="Settled", holds=answers or phase is Phase.STOPPED),
    ]


def ready_message(phase: Phase, up: int, wanted: int) -> str:
    asleep = phase is Phase.IDLE
    return "asleep: the next client wakes it" if asleep else f"{up} of {wanted} replicas are ready"


def idle_condition(phase: Phase, awake: Awake | None, users: Collection[str]) -> Condition:
    """Reports whether the service is asleep, and what keeps it awake."""
    asleep = phase is Phase.IDLE
    named = sorted(users)[:MAX_NAMED_USERS]
    more = f" and {len(users) - len(named)} more" if len(users) > len(named) else ""
    is_queried = users and awake in (Awake.RECENT_QUERY, Awake.QUERIES_RUNNING)
    return Condition(
        type="Asleep",
        holds=asleep,
        reason=phase.value if asleep or awake is None else awake.value,
        message=f"queries of {', '.join(named)}{more}" if is_queried else "",
    )


def why_not_ready(phase: Phase, step: Step) -> str:
    if phase in (Phase.STOPPED, Phase.DELETING, Phase.DEGRADED, Phase.STOPPING):
        return phase.value
    return step.reason.value


def warehouse_status(
    *,
    warehouse: Warehouse,
    phase: str,
    keeper_ready: Collection[int],
    keeper_founded: bool,
    services: int,
    conditions: Sequence[Condition],
    before: WarehouseStatus,
    now: datetime,
    encryption: EncryptionStatus | None = None,
) -> Status:
    profile = PROFILES[warehouse.profile]
    able = profile.capabilities
    report = WarehouseReport(
        phase=phase,
        observed_generation=warehouse.generation,
        version=tag_of(warehouse.images.server),
        image=warehouse.images.server,
        data_format=format_release(warehouse.data_format),
        storage=ProfileStatus(
            profile=profile.name,
            shared_bytes=able.shared_bytes,
            multi_writer=able.multi_writer,
            needs_live_peer=able.needs_live_peer,
            production=able.production,
        ),
        keeper=keeper_status(warehouse, keeper_ready, founded=keeper_founded),
        recovery=warehouse.recovery,
        encryption=encryption,
        services=services,
        credentials_secret=warehouse.secret_name,
        system_tables_granted=warehouse.system_tables_granted,
        since=since(phase, before, now),
        conditions=merge_conditions(conditions, before, warehouse.generation, now),
    )
    # The field is never removed, because packed parts may exist from then on.
    return write(report) | ({"packedParts": True} if warehouse.writes_packed_parts else {})


def keeper_status(warehouse: Warehouse, ready: Collection[int], *, founded: bool) -> KeeperStatus:
    ensemble = warehouse.ensemble
    counted = len(ensemble.counted)
    able = len(set(ready).intersection(ensemble.counted))
    wanted = warehouse.keeper.replicas
    goal = "" if counted == wanted else f" of {wanted}"
    return KeeperStatus(
        members=wanted,
        counted=counted,
        ready=able,
        founded=founded,
        data_lost=warehouse.keeper_data_lost,
        summary=f"{able}/{counted}{goal}",
        image=warehouse.images.keeper,
        ensemble=ensemble_rows(ensemble, ready),
    )


def since(phase: str, before: ServiceStatus | WarehouseStatus, now: datetime) -> datetime:
    return before.since if before.phase == phase and before.since else now


def merge_conditions(
    conditions: Sequence[Condition], before: ObjectStatus, generation: int, now: datetime
) -> tuple[ConditionStatus, ...]:
    """Adds to each condition the time at which its status last changed."""
    return tuple(condition_status(c, before.condition(c.type), generation, now) for c in conditions)


def condition_status(
    condition: Condition, old: ConditionStatus | None, generation: int, now: datetime
) -> ConditionStatus:
    status = "True" if condition.holds else "False"
    return ConditionStatus(
        type=condition.type,
        status=status,
        reason=condition.reason,
        message=condition.message,
        observed_generation=generation,
        last_transition_time=old.last_transition_time if old and old.status == status else now,
    )


def would_change(before: Mapping[str, Any], status: Mapping[str, Any]) -> bool:
    """Checks whether writing would change anything; None means a missing field.

    Fields not in `status` belong to others and are ignored.
    """
    named = {name: before.get(name) for name in status}
    return bool(without_nulls(named) != without_nulls(status))
