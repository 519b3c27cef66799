"""Checks which state a service has reached and whether a change has failed."""

from __future__ import annotations

from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.contract.names import SKIP_LAST_BACKUP
from clickhouse_byoc.contract.service_status import BACKED_UP, State
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.services.copy_progress import describe_slowest
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.scaling.steps import Reason

WITHOUT_LAST_BACKUP = {"metadata": {"annotations": {SKIP_LAST_BACKUP: "true"}}}
SETTLED_STEPS = ("Done",)
STEP_TEXTS: dict[str, str] = {
    State.QUEUED: "waiting for another change",
    State.MAKE: "creating a replica",
    State.SCHEDULE: "waiting for a node",
    State.START: "starting a server",
    State.SYNC: "copying data",
    State.WARM: "filling the cache",
    State.ADMIT: "sending clients to a new replica",
    State.DRAIN: "waiting for the queries of an old replica",
    State.SYNC_OUT: "copying the last rows of an old replica",
    State.REMOVE: "removing an old replica",
    State.ABORT: "taking the change back",
}


def is_running(view: ServiceView | None) -> bool:
    """Returns whether the service is as requested and no change is in progress."""
    return (
        view is not None
        and view.current
        and view.phase == "Running"
        and not view.clients_moving
        and view.ready_replicas == view.wanted_replicas
        and (view.operation is None or view.operation.state in SETTLED_STEPS)
    )


def is_stopped(view: ServiceView | None) -> bool:
    """Raises OperationError if the stop was cancelled."""
    if view is not None and view.desired != "Stopped" and view.phase != "Stopped":
        raise OperationError(
            f"{view.name} was started again, or got a secondary, before it had stopped.",
            f"`byoc service events {view.name}` shows the details.",
        )
    return view is not None and view.current and view.phase == "Stopped"


def is_settled(view: ServiceView | None) -> bool:
    """Returns whether a change that neither starts nor wakes the service is complete."""
    at_rest = view is not None and view.current and view.phase in ("Idle", "Stopped")
    return at_rest or is_running(view)


def is_routed(view: ServiceView | None) -> bool:
    return view is not None and view.current and view.routing_in_effect is view.routing


def is_idle(view: ServiceView | None) -> bool:
    return view is not None and view.phase == "Idle"


def is_deleted(view: ServiceView | None) -> bool:
    return view is None


def is_deleted_after_backup(view: ServiceView | None) -> bool:
    """Raises OperationError if the last backup of a primary cannot be made."""
    backup = view.condition(BACKED_UP) if view else None
    if backup and backup.reason == Reason.LAST_BACKUP_FAILED:
        raise OperationError(f"{backup.message}.", "The deletion goes on once there is a backup.")
    return view is None


def describe(view: ServiceView) -> str:
    if view.phase == UNKNOWN:
        return "Waiting for the controller to begin"
    parts = [view.phase, f"{view.ready_replicas or 0}/{view.wanted_replicas} replicas ready"]
    operation = view.operation
    if operation and operation.state not in SETTLED_STEPS:
        step = STEP_TEXTS.get(operation.state, operation.state.lower())
        parts.append(step + (f" ({operation.message})" if operation.message else ""))
    if not view.current:
        parts.append("the controller has not seen the change yet")
    notices = map(view.condition, ("ClientsMoved", "CaughtUp", BACKED_UP))
    parts += [each.message for each in notices if each and each.message]
    asleep = view.condition("Asleep")
    if view.phase == "Running" and asleep and asleep.reason != "Running":
        parts.append(f"kept awake by {asleep.message or asleep.reason}")
    return ", ".join(parts) + describe_slowest(view.copies)


def failure(view: ServiceView) -> str | None:
    if not view.current:
        return None
    accepted = view.condition("Accepted")
    if accepted and accepted.status == "False":
        return f"{view.name} was rejected: {accepted.message or accepted.reason}"
    if view.operation and view.operation.state == "Failed":
        why = view.operation.message or view.operation.reason
        return f"The change of {view.name} failed, and the service is unchanged: {why}"
    return None


def refuse_failed(view: ServiceView | None) -> None:
    if view is not None and (problem := failure(view)) is not None:
        raise OperationError(problem, f"`byoc service show {view.name}` shows the details.")
