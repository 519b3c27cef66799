"""Decide the next step of a pipe, and the status that it reports."""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.status import (
    MAX_MESSAGE_CHARS,
    STRICT_NOTE,
    Figures,
    PipePhase,
    PipeStatus,
)
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading
from clickhouse_byoc.warehouses.pipes.sql_fields import invalid_fields

FIGURES_INTERVAL = timedelta(seconds=15)
"""Minimum time between status writes that change only figures."""
RENEWAL_INTERVAL = timedelta(minutes=1)
"""Minimum time between status writes that only confirm the figures."""
ACTIVE_PHASES = (PipePhase.SNAPSHOT, PipePhase.RUNNING, PipePhase.DEGRADED)


class PipeAction(StrEnum):
    WAIT = "Wait"
    START = "Start"
    HALT = "Halt"
    REMOVE = "Remove"


@dataclass(frozen=True)
class PipeDecision:
    action: PipeAction
    phase: PipePhase
    problem: Problem | None = None

    @property
    def reason(self) -> str:
        return self.problem.reason if self.problem else self.phase.value


def decide(pipe: Pipe, obstacle: Problem | None, reading: Reading) -> PipeDecision:
    """`obstacle` keeps the pipe from reading, whatever the source does."""
    status = pipe.status
    halt = PipeAction.WAIT if reading.halted else PipeAction.HALT
    if pipe.deleting:
        return PipeDecision(PipeAction.REMOVE if reading.halted else halt, PipePhase.DELETING)
    if pipe.has_ended:
        before = Problem(reason=status.reason, message=status.message)
        return PipeDecision(halt, status.phase, before)
    if pipe.stop_wanted:
        return PipeDecision(halt, PipePhase.STOPPED if reading.halted else PipePhase.STOPPING)
    if obstacle:
        return PipeDecision(halt, hindered_phase(pipe), obstacle)
    if reading.failure:
        return PipeDecision(halt, PipePhase.FAILED, reading.failure)
    if reading.complete:
        return PipeDecision(halt, PipePhase.COMPLETED)
    action = PipeAction.WAIT if reading.in_place else PipeAction.START
    if reading.trouble:
        return PipeDecision(action, PipePhase.DEGRADED, reading.trouble)
    if not reading.in_place or reading.starting:
        # A replica that joins or leaves does not interrupt the pipe.
        goes_on = pipe.is_current and status.phase in (PipePhase.RUNNING, PipePhase.SNAPSHOT)
        if goes_on:
            return PipeDecision(action, status.phase)
        return PipeDecision(action, PipePhase.PROVISIONING, reading.starting)
    return PipeDecision(action, PipePhase.SNAPSHOT if reading.snapshot else PipePhase.RUNNING)


def after_error(pipe: Pipe, decision: PipeDecision | None, problem: Problem) -> PipeDecision:
    """Returns what to report if the pass could not observe, or could not take the decided step."""
    if decision and decision.phase in (PipePhase.FAILED, PipePhase.COMPLETED):
        return decision
    if pipe.deleting:
        return PipeDecision(PipeAction.WAIT, PipePhase.DELETING, problem)
    if pipe.has_ended:
        return decide(pipe, None, Reading(halted=True))
    phase = PipePhase.STOPPING if pipe.stop_wanted else hindered_phase(pipe)
    return PipeDecision(PipeAction.WAIT, phase, problem)


def hindered_phase(pipe: Pipe) -> PipePhase:
    return PipePhase.DEGRADED if pipe.status.phase in ACTIVE_PHASES else PipePhase.PROVISIONING


def find_obstacle(
    pipe: Pipe,
    service: Service | None,
    warehouse: Warehouse | None,
    credentials: Collection[str],
    *,
    serves: bool,
) -> Problem | None:
    name = pipe.service
    if service is None or warehouse is None or service.deleting:
        return Problem(reason="NoService", message=f"there is no service {name}")
    if service.read_only:
        return Problem(reason="ReadOnlyService", message=f"service {name} cannot write")
    if invalid := next(invalid_fields(pipe), ""):
        return Problem(reason="InvalidDefinition", message=invalid)
    if missing := [key for key in pipe.source.credentials if key not in credentials]:
        secret = pipe.credentials_secret or "in spec.credentialsSecret"
        return Problem(
            reason="NoCredentials", message=f"Secret {secret} lacks {', '.join(missing)}"
        )
    if service.stop_wanted:
        return Problem(reason="ServiceStopped", message=f"service {name} is stopped")
    if warehouse.restore_from and not (warehouse.restore and warehouse.restore.ended):
        return Problem(reason="Restoring", message=f"{warehouse.name} is being restored")
    if warehouse.keeper_trouble:
        return Problem(reason="KeeperLost", message=warehouse.keeper_trouble)
    if not serves:
        return Problem(reason="NoReplicaServes", message=f"waiting for a replica of {name}")
    return None


def next_status(pipe: Pipe, decision: PipeDecision, reading: Reading, now: datetime) -> PipeStatus:
    before = pipe.status
    notes = {name: value for name, value in {**before.notes, **reading.notes}.items() if value}
    if before.is_strict_by_default:
        notes[STRICT_NOTE] = "true"
    after = replace(
        before,
        phase=decision.phase,
        reason=decision.reason,
        message=decision.problem.message[:MAX_MESSAGE_CHARS] if decision.problem else "",
        observed_generation=pipe.generation,
        since=before.since if before.since and decision.phase is before.phase else now,
        updated_at=before.updated_at if pipe.is_current else now,
        bad_files=before.bad_files if reading.bad_files is None else reading.bad_files,
        overwritten_files=before.overwritten_files
        if reading.overwritten_files is None
        else reading.overwritten_files,
        notes=notes,
    )
    interval = RENEWAL_INTERVAL if reading.figures == before.figures else FIGURES_INTERVAL
    if after == before and before.measured_at and now - before.measured_at < interval:
        return after
    measured_at = reading.measured_at or before.measured_at
    if reading.figures == Figures():
        measured_at = None
    return replace(after, figures=reading.figures, measured_at=measured_at)
