"""The record of a recovery from a Keeper that lost its data."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.schemas.fields import Field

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
    request: Annotated[str, Field("Value of the annotation that requested it.")]
    phase: Annotated[RecoveryPhase, Field("Current phase.")]
    started_at: Annotated[datetime, Field("Start time.")]
    message: Annotated[
        str, Field("What it waits for, or why it was refused.", cut=MAX_NOTE_LENGTH)
    ] = ""
    notes: Annotated[tuple[str, ...], Field("What is lost, or left for you to do.")] = ()
    renumbered_at: Annotated[
        datetime | None, Field("Start time of the last recovery that registered the tables.")
    ] = None
    """From then on, parts have new block numbers."""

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
