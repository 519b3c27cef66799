"""Write and read the status of services and warehouses."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.contract.image_names import tag_of
from clickhouse_byoc.contract.keeper_ensemble import ensemble_rows
from clickhouse_byoc.contract.keeper_recovery import recovery_status
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.moments import moment_from, moment_text
from clickhouse_byoc.contract.server_config import ServerConfig, server_config_id
from clickhouse_byoc.scaling.idling import Awake
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.selection import capacity
from clickhouse_byoc.scaling.steps import Operation, Reason, State, Step
from clickhouse_byoc.warehouses.admission import Verdict
from clickhouse_byoc.warehouses.lifecycle.idle_state import (
    IdleMemory,
    idle_memory_from,
    idle_status,
)
from clickhouse_byoc.warehouses.lifecycle.phases import Phase
from clickhouse_byoc.warehouses.manifests.service import endpoints
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES

Status = dict[str, Any]
PHASES = frozenset(phase.value for phase in Phase)


@dataclass(frozen=True, kw_only=True)
class Condition:
    type: str
    holds: bool
    reason: str
    message: str = ""


@dataclass(frozen=True, kw_only=True)
class Reported:
    """Status written in the previous pass."""

    status: Mapping[str, Any]
    phase: Phase | None = None
    op: Operation | None = None
    idle: IdleMemory = field(default_factory=IdleMemory)
    since: datetime | None = None
    """Start time of the phase."""
    last_start: timedelta = timedelta(0)
    """Duration of the last wake-up, from the request until all replicas served."""


def reported_from(status: Mapping[str, Any]) -> Reported:
    phase, op = status.get("phase"), status.get("op")
    return Reported(
        status=status,
        phase=Phase(phase) if phase in PHASES else None,
        op=operation_from(op) if op else None,
        idle=idle_memory_from(status),
        since=moment_from(status["since"]) if status.get("since") else None,
        last_start=timedelta(seconds=status.get("lastStartSeconds", 0)),
    )


def operation_from(op: Mapping[str, Any]) -> Operation:
    return Operation(
        id=op["id"],
        target_hash=op["target"]["specHash"],
        target_replicas=op["target"]["replicas"],
        state=State(op["state"]),
        since=moment_from(op["since"]),
        started=moment_from(op["started"]),
        finished=moment_from(op["finished"]) if op.get("finished") else None,
        reason=Reason(op["reason"]),
        message=op.get("message", ""),
        failures=op.get("failures", 0),
        seed_failure=op.get("seedFailure", ""),
        renews=op.get("renews", False),
        costly_failures=op.get("costlyFailures", 0),
        retry_at=moment_from(op["retryAt"]) if op.get("retryAt") else None,
    )


def operation_status(op: Operation, memory_gib: int) -> Status:
    return {
        "id": op.id,
        "state": op.state.value,
        "target": {
            "replicas": op.target_replicas,
            "memoryGib": memory_gib,
            "specHash": op.target_hash,
        },
        "since": moment_text(op.since),
        "started": moment_text(op.started),
        "finished": moment_text(op.finished) if op.finished else None,
        "reason": op.reason.value,
        "message": op.message[:2000],
        "failures": op.failures,
        "seedFailure": op.seed_failure[:2000] or None,
        "renews": op.renews or None,
        "costlyFailures": op.costly_failures or None,
        "retryAt": moment_text(op.retry_at) if op.retry_at else None,
    }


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
    before: Mapping[str, Any],
    now: datetime,
) -> Status:
    """`pods` maps replica IDs to the name and address of their pods."""
    versions = {r.probe.version for r in seen.replicas if r.up and r.probe}
    shared = warehouse.server_config if warehouse else ServerConfig()
    return {
        "phase": phase.value,
        "observedGeneration": service.generation,
        "wantedReplicas": service.replicas,
        "readyReplicas": capacity(seen),
        "size": str(service.size),
        "memoryGib": service.size.memory_gib,
        "image": image,
        "version": ", ".join(sorted(versions)) or before.get("version"),
        "serverConfigId": server_config_id(shared, service.server_config) or None,
        "replicas": [replica_status(r, *pods.get(r.rid, ("", ""))) for r in seen.replicas],
        "seeds": seeds_status(seen),
        "op": operation_status(op, service.size.memory_gib) if op else None,
        "endpoints": endpoints(service),
        "idle": idle_status(idle, service.activator_port),
        "lastStartSeconds": last_start_seconds(phase, before, now),
        "since": since(phase, before, now),
        "conditions": merge_conditions(conditions, before, service.generation, now),
    }


def seeds_status(seen: ObservedReplicas) -> list[Status] | None:
    """A discarded replica counts until it is gone."""
    seeds = [(r.rid, r.seed.source) for r in seen.replicas if r.seed and r.seed_open]
    return [{"rid": rid, "source": source} for rid, source in seeds] or None


def last_start_seconds(phase: Phase, before: Mapping[str, Any], now: datetime) -> int | None:
    """The time is measured when a waking service reaches Running, and kept until the next wake."""
    if phase is Phase.RUNNING and before.get("phase") == Phase.WAKING and before.get("since"):
        return int((now - moment_from(before["since"])).total_seconds())
    kept: int | None = before.get("lastStartSeconds")
    return kept


def replica_status(replica: ReplicaSeen, pod: str, address: str) -> Status:
    return {
        "rid": replica.rid,
        "size": f"{replica.units}u ({replica.units} CPU, {replica.units * UNIT_GIB} GiB)",
        "phase": replica_phase(replica),
        "serving": replica.serving,
        "pod": pod,
        "address": address,
        "reason": replica.detail[:1000],
    } | copy_status(replica)


def copy_status(replica: ReplicaSeen) -> Status:
    """Uses the stored measurement, so that the status changes no more often than it does."""
    progress = replica.progress
    if progress is None or replica.stopped or not replica.staying:
        return {}
    own, source, remaining = progress.last.own, progress.last.source, progress.remaining
    copy = {
        "bytes": own.bytes,
        "totalBytes": max(source.bytes, own.bytes),
        "tables": own.tables,
        "totalTables": max(source.tables, own.tables),
        "bytesPerSecond": round(progress.bytes_per_s),
        "stoppedSeconds": int((progress.stopped_for + progress.silent_for).total_seconds()),
    }
    estimate = {} if remaining is None else {"remainingSeconds": int(remaining.total_seconds())}
    return {"copy": copy | estimate}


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


def idle_condition(phase: Phase, awake: Awake | None) -> Condition:
    """Reports whether the service is asleep, and what keeps it awake."""
    asleep = phase is Phase.IDLE
    return Condition(
        type="Asleep",
        holds=asleep,
        reason=phase.value if asleep or awake is None else awake.value,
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
    before: Mapping[str, Any],
    now: datetime,
    encryption: Status | None = None,
) -> Status:
    profile = PROFILES[warehouse.profile]
    able = profile.capabilities
    images = warehouse.images
    return {
        "phase": phase,
        "observedGeneration": warehouse.generation,
        "version": tag_of(images.server),
        "image": images.server,
        "storage": {
            "profile": profile.name,
            "sharedBytes": able.shared_bytes,
            "multiWriter": able.multi_writer,
            "needsLivePeer": able.needs_live_peer,
            "production": able.production,
        },
        "keeper": keeper_status(warehouse, keeper_ready, founded=keeper_founded)
        | {"image": images.keeper},
        "recovery": recovery_status(warehouse.recovery),
        "encryption": encryption,
        **({"packedParts": True} if warehouse.writes_packed_parts else {}),
        "services": services,
        "credentialsSecret": warehouse.secret_name,
        "since": since(phase, before, now),
        "conditions": merge_conditions(conditions, before, warehouse.generation, now),
    }


def keeper_status(warehouse: Warehouse, ready: Collection[int], *, founded: bool) -> Status:
    ensemble = warehouse.ensemble
    counted = len(ensemble.counted)
    able = len(set(ready).intersection(ensemble.counted))
    wanted = warehouse.keeper.replicas
    goal = "" if counted == wanted else f" of {wanted}"
    return {
        "members": wanted,
        "counted": counted,
        "ready": able,
        "founded": founded,
        "dataLost": warehouse.keeper_data_lost or None,
        "summary": f"{able}/{counted}{goal}",
        "ensemble": ensemble_rows(ensemble, ready),
    }


def since(phase: str, before: Mapping[str, Any], now: datetime) -> str:
    if before.get("phase") == phase and before.get("since"):
        return str(before["since"])
    return moment_text(now)


def merge_conditions(
    conditions: Sequence[Condition], before: Mapping[str, Any], generation: int, now: datetime
) -> list[Status]:
    """Adds to each condition the time at which its status last changed."""
    old = {condition["type"]: condition for condition in before.get("conditions") or ()}
    return [
        condition_status(condition, old.get(condition.type), generation, now)
        for condition in conditions
    ]


def condition_status(
    condition: Condition, old: Mapping[str, Any] | None, generation: int, now: datetime
) -> Status:
    status = "True" if condition.holds else "False"
    same = old is not None and old["status"] == status
    return {
        "type": condition.type,
        "status": status,
        "reason": condition.reason,
        "message": condition.message[:2000],
        "observedGeneration": generation,
        "lastTransitionTime": old["lastTransitionTime"] if old and same else moment_text(now),
    }


def would_change(before: Mapping[str, Any], status: Mapping[str, Any]) -> bool:
    """Checks whether writing would change anything; None means a missing field.

    Fields not in `status` belong to others and are ignored.
    """
    named = {name: before.get(name) for name in status}
    return bool(without_nulls(named) != without_nulls(status))


def without_nulls(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {k: without_nulls(v) for k, v in value.items() if v is not None}
    if isinstance(value, list | tuple):
        return [without_nulls(item) for item in value]
    return value
