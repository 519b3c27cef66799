"""The change that a service is going through, as a few steps that people can follow."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.service_status import Phase, State
from clickhouse_byoc.operations.services.view import ServiceView

LEAVING = ("Draining", "Removing")
"""Phases of replicas."""


class ChangeKind(StrEnum):
    CREATE = "create"
    START = "start"
    RESIZE = "resize"
    ADD = "add"
    REPLACE = "replace"
    """New replicas have the same size: a restart, an upgrade or a configuration change."""
    REMOVE = "remove"
    """This also covers the end of a replacement, which looks the same in the status."""


class ChangeStep(StrEnum):
    PREPARE = "prepare"
    """The warehouse is not ready yet."""
    SCHEDULE = "schedule"
    START = "start"
    SYNC = "sync"
    WARM = "warm"
    ADMIT = "admit"
    DRAIN = "drain"
    REMOVE = "remove"


JOINING_STEPS = (ChangeStep.SCHEDULE, ChangeStep.START, ChangeStep.SYNC, ChangeStep.ADMIT)
ADDING_STEPS = (*JOINING_STEPS[:-1], ChangeStep.WARM, ChangeStep.ADMIT)
"""The steps when other replicas already serve. Their queries show what to load into the cache."""
LEAVING_STEPS = (ChangeStep.DRAIN, ChangeStep.REMOVE)
STEPS = {
    ChangeKind.CREATE: (ChangeStep.PREPARE, *JOINING_STEPS),
    ChangeKind.START: JOINING_STEPS,
    ChangeKind.RESIZE: (*ADDING_STEPS, *LEAVING_STEPS),
    ChangeKind.ADD: ADDING_STEPS,
    ChangeKind.REPLACE: (*ADDING_STEPS, *LEAVING_STEPS),
    ChangeKind.REMOVE: LEAVING_STEPS,
}
STEP_OF_STATE: dict[str, ChangeStep] = {
    State.QUEUED: ChangeStep.SCHEDULE,
    State.MAKE: ChangeStep.SCHEDULE,
    State.SCHEDULE: ChangeStep.SCHEDULE,
    State.START: ChangeStep.START,
    State.SYNC: ChangeStep.SYNC,
    State.WARM: ChangeStep.WARM,
    State.ADMIT: ChangeStep.ADMIT,
    State.DRAIN: ChangeStep.DRAIN,
    State.SYNC_OUT: ChangeStep.DRAIN,  # the two states alternate
    State.REMOVE: ChangeStep.REMOVE,
}


@dataclass(frozen=True, kw_only=True)
class Change:
    kind: ChangeKind
    step: ChangeStep

    @property
    def steps(self) -> tuple[ChangeStep, ...]:
        return STEPS[self.kind]


def current_change(view: ServiceView, wanted_gib: int) -> Change | None:
    """Returns None if no change runs, it has failed, or the controller has not seen it yet."""
    op = view.operation
    if not view.current or (op and op.state in (State.ABORT, State.FAILED)):
        return None
    step = STEP_OF_STATE.get(op.state) if op else None
    if view.phase in (Phase.PENDING, Phase.CREATING):
        return Change(kind=ChangeKind.CREATE, step=joining_step(step or ChangeStep.PREPARE))
    if step is None or view.phase not in (Phase.WAKING, Phase.SCALING):
        return None
    if view.phase == Phase.WAKING:
        return Change(kind=ChangeKind.START, step=joining_step(step))
    if step in LEAVING_STEPS and is_short_of_replicas(view, wanted_gib):
        step = ChangeStep.SCHEDULE
    return Change(kind=scaling_kind(view, wanted_gib, step), step=step)


def joining_step(step: ChangeStep) -> ChangeStep:
    """Replicas that are removed before the wanted ones serve only make room for them."""
    if step in LEAVING_STEPS:
        return ChangeStep.SCHEDULE
    return step if step is not ChangeStep.WARM else ChangeStep.SYNC


def is_short_of_replicas(view: ServiceView, wanted_gib: int) -> bool:
    serving = [each for each in view.replicas if each.serving and each.memory_gib == wanted_gib]
    return len(serving) < view.wanted_replicas


def scaling_kind(view: ServiceView, wanted_gib: int, step: ChangeStep) -> ChangeKind:
    if any(each.memory_gib != wanted_gib for each in view.replicas):
        return ChangeKind.RESIZE
    if step in LEAVING_STEPS:
        return ChangeKind.REMOVE
    staying = [each for each in view.replicas if each.phase not in LEAVING]
    adds = len(staying) <= view.wanted_replicas and is_short_of_replicas(view, wanted_gib)
    return ChangeKind.ADD if adds else ChangeKind.REPLACE
