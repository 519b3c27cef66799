"""The record of a recovery from a Keeper that lost its data."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.moments import (
    moment_from,
    moment_text,
    optional_moment,
    optional_text,
)

MAX_NOTES, MAX_NOTE_LENGTH = 200, 1000


class RecoveryPhase(StrEnum):
    STOPPING = "StoppingServers"
    FOUNDING = "FoundingKeeper"
    RESTORING = "RestoringTables"
    RESTARTING = "RestartingServers"
    DONE = "Done"
    REFUSED = "Refused"


@dataclass(frozen=True, kw_only=True)
class Recovery:
    request: str
    phase: RecoveryPhase
    started_at: datetime
    message: str = ""
    notes: tuple[str, ...] = ()
    """What is lost, or left for the user to do."""
    renumbered_at: datetime | None = None
    """When the last finished recovery started to give parts new block numbers."""

    @property
    def active(self) -> bool:
        return self.phase not in (RecoveryPhase.DONE, RecoveryPhase.REFUSED)


def trouble_message(warehouse: str, recovery: Recovery | None, *, lost: bool) -> str:
    """Returns the message for conditions of a warehouse and its services; empty if all is well."""
    if lost and (recovery is None or recovery.phase is not RecoveryPhase.STOPPING):
        return (
            "Keeper has lost its data, so tables are read-only: run `byoc warehouse"
            f" recover-keeper {warehouse}`"
        )
    if recovery is not None and recovery.active:
        return f"Keeper lost its data and is being recovered: {recovery.phase}"
    return ""


def limit_notes(notes: Sequence[str]) -> tuple[str, ...]:
    """Removes duplicates, and shortens the notes to fit into the status."""
    unique = list(dict.fromkeys(note[:MAX_NOTE_LENGTH] for note in notes))
    if len(unique) > MAX_NOTES:
        unique[MAX_NOTES:] = [f"{len(unique) - MAX_NOTES} more are in the log of the controller"]
    return tuple(unique)


def recovery_from(status: Mapping[str, Any] | None) -> Recovery | None:
    if not status:
        return None
    return Recovery(
        request=status["request"],
        phase=RecoveryPhase(status["phase"]),
        started_at=moment_from(status["startedAt"]),
        message=status.get("message", ""),
        notes=tuple(status.get("notes", ())),
        renumbered_at=optional_moment(status.get("renumberedAt")),
    )


def recovery_status(recovery: Recovery | None) -> dict[str, Any] | None:
    if recovery is None:
        return None
    return {
        "request": recovery.request,
        "phase": recovery.phase.value,
        "startedAt": moment_text(recovery.started_at),
        "message": recovery.message[:MAX_NOTE_LENGTH],
        "notes": list(recovery.notes),
        "renumberedAt": optional_text(recovery.renumbered_at),
    }
