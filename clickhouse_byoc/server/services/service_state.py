"""The state of a service as the API names it, from its object."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.service_status import Phase, ServiceStatus
from clickhouse_byoc.warehouses.admission import Refusal
from clickhouse_byoc.warehouses.lifecycle.phases import RESTORE_FAILED


class ServiceState(StrEnum):
    PROVISIONING = "provisioning"
    STARTING = "starting"
    RUNNING = "running"
    PARTIALLY_RUNNING = "partially_running"
    DEGRADED = "degraded"
    IDLE = "idle"
    AWAKING = "awaking"
    STOPPING = "stopping"
    STOPPED = "stopped"
    TERMINATING = "terminating"
    FAILED = "failed"


@dataclass(frozen=True, kw_only=True)
class StateInputs:
    """What the state depends on."""

    phase: Phase | None = Phase.RUNNING
    """None before the controller has seen the object."""
    deleting: bool = False
    stop_wanted: bool = False
    wake_wanted: bool = False
    """A wake-up was requested, and the controller has not seen it yet."""
    sleeps: bool = True
    """Idling is on."""
    ready_replicas: int = 1
    refusal: str = ""
    """Why the controller rejects the object."""
    restore_failed: bool = False


def state_of(signs: StateInputs) -> ServiceState:
    phase = signs.phase
    if signs.deleting or phase is Phase.DELETING:
        return ServiceState.TERMINATING
    if signs.restore_failed:
        return ServiceState.FAILED
    if phase in (None, Phase.PENDING, Phase.CREATING):
        # The warehouse of a new service is created shortly after the service.
        refused = signs.refusal not in ("", Refusal.NO_WAREHOUSE)
        return ServiceState.FAILED if refused else ServiceState.PROVISIONING
    if signs.stop_wanted and signs.refusal != Refusal.PRIMARY_MUST_RUN:
        return ServiceState.STOPPED if phase is Phase.STOPPED else ServiceState.STOPPING
    match phase:
        case Phase.DEGRADED:
            partly = signs.ready_replicas > 0
            return ServiceState.PARTIALLY_RUNNING if partly else ServiceState.DEGRADED
        case Phase.IDLE | Phase.STOPPING if signs.sleeps:
            return ServiceState.AWAKING if signs.wake_wanted else ServiceState.IDLE
        case Phase.WAKING if signs.sleeps:
            return ServiceState.AWAKING
        case Phase.IDLE | Phase.STOPPING | Phase.STOPPED | Phase.WAKING:
            return ServiceState.STARTING
    return ServiceState.RUNNING


def state_inputs(service: Service, status: ServiceStatus) -> StateInputs:
    accepted = status.condition("Accepted")
    return StateInputs(
        phase=phase_from(status.phase),
        deleting=service.deleting,
        stop_wanted=service.stop_wanted,
        wake_wanted=status.idle.called(service.requests),
        sleeps=service.idle.enabled,
        ready_replicas=status.ready_replicas or 0,
        refusal=accepted.reason if accepted and accepted.status == "False" else "",
        restore_failed=any(each.reason == RESTORE_FAILED for each in status.conditions),
    )


def phase_from(text: str) -> Phase | None:
    """A phase of a newer release counts as degraded, so that the ready replicas decide."""
    if not text:
        return None
    return Phase(text) if text in tuple(Phase) else Phase.DEGRADED


CAN_BE_DELETED = frozenset(
    {
        ServiceState.PROVISIONING,
        ServiceState.STARTING,
        ServiceState.AWAKING,
        ServiceState.IDLE,
        ServiceState.STOPPING,
        ServiceState.STOPPED,
        ServiceState.DEGRADED,
        ServiceState.FAILED,
    }
)
"""ClickHouse Cloud rejects `stopping`. Here a client that stops a service need not wait for it."""
