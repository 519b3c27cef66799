"""The status of a pipe: its type, its schema, and the conversion between them."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.moments import optional_moment, optional_text
from clickhouse_byoc.contract.schemas.parts import (
    choice,
    integer,
    listing,
    moment,
    record,
    text,
    values_of,
)

MAX_BAD_FILES = 20
MAX_MESSAGE_CHARS = 1000
IGNORED_NOTE = "fieldsWithoutColumn"
"""This note lists the fields without a column, in the newest file or in samples of messages."""


class PipePhase(StrEnum):
    PROVISIONING = "Provisioning"
    SNAPSHOT = "Snapshot"
    RUNNING = "Running"
    DEGRADED = "Degraded"
    """The pipe cannot currently read or write, and keeps trying."""
    STOPPING = "Stopping"
    STOPPED = "Stopped"
    COMPLETED = "Completed"
    FAILED = "Failed"
    """The controller has stopped the pipe, because trying again would do harm or cannot help."""
    DELETING = "Deleting"


@dataclass(frozen=True, kw_only=True)
class Figures:
    """A figure is None if the source does not have it, or if it is not known."""

    replicas: int | None = None
    rows_per_minute: int | None = None
    bad_records: int | None = None
    lag_messages: int | None = None
    lag_seconds: int | None = None
    slot_bytes: int | None = None
    slot_limit_bytes: int | None = None
    files_loaded: int | None = None
    files_waiting: int | None = None
    files_failed: int | None = None
    files_identical: int | None = None


FIGURES = {
    "replicas": ("replicas", "Replicas that read from the source."),
    "rows_per_minute": ("rowsPerMinute", "Rows written in the last minute."),
    "bad_records": ("badRecords", "Records that went to the error table in the last hour."),
    "lag_messages": ("lagMessages", "Messages in the topics that have not been loaded."),
    "lag_seconds": ("lagSeconds", "Age of the oldest file or change that is waiting."),
    "slot_bytes": ("slotBytes", "Log that PostgreSQL keeps for the replication slot."),
    "slot_limit_bytes": ("slotLimitBytes", "Log above which PostgreSQL gives up the slot."),
    "files_loaded": ("filesLoaded", "Files in the bucket that have been loaded or skipped."),
    "files_waiting": ("filesWaiting", "Files that have not been loaded yet."),
    "files_failed": ("filesFailed", "Files that could not be loaded."),
    "files_identical": (
        "filesIdentical",
        "Files with the same bytes as another, which deduplication may drop.",
    ),
}
"""Maps each attribute to its field in the status and its meaning."""


@dataclass(frozen=True, kw_only=True)
class BadFile:
    path: str
    error: str


@dataclass(frozen=True, kw_only=True)
class PipeStatus:
    phase: PipePhase = PipePhase.PROVISIONING
    reason: str = ""
    message: str = ""
    observed_generation: int = 0
    since: datetime | None = None
    updated_at: datetime | None = None
    figures: Figures = field(default_factory=Figures)
    measured_at: datetime | None = None
    bad_files: tuple[BadFile, ...] = ()
    notes: Mapping[str, str] = field(default_factory=dict, hash=False)


SCHEMA = record(
    "Written by the controller.",
    {
        "phase": choice("Current phase.", values_of(PipePhase)),
        "reason": text("Reason for the phase."),
        "message": text("Human-readable details."),
        "observedGeneration": integer("Generation of the spec that this status describes."),
        "since": moment("Start time of the current phase."),
        "updatedAt": moment("Time at which the controller first saw this generation."),
        **{name: integer(meaning, format="int64") for name, meaning in FIGURES.values()},
        "measuredAt": moment("Time at which one of these figures last changed."),
        "badFiles": listing(
            f"Files that could not be loaded, at most {MAX_BAD_FILES}.",
            record("One file.", {"path": text("Its key."), "error": text("The last error.")}),
            MAX_BAD_FILES,
        ),
        "notes": {
            "type": "object",
            "description": "What the controller has to remember about the source.",
            "additionalProperties": {"type": "string"},
        },
    },
)


def status_from(status: ReadOnlyDocument) -> PipeStatus:
    return PipeStatus(
        phase=PipePhase(status.get("phase", PipeStatus.phase)),
        reason=status.get("reason", ""),
        message=status.get("message", ""),
        observed_generation=status.get("observedGeneration", 0),
        since=optional_moment(status.get("since")),
        updated_at=optional_moment(status.get("updatedAt")),
        figures=Figures(**{ours: status.get(name) for ours, (name, _) in FIGURES.items()}),
        measured_at=optional_moment(status.get("measuredAt")),
        bad_files=tuple(BadFile(**each) for each in status.get("badFiles") or ()),
        notes=dict(status.get("notes") or {}),
    )


def status_patch(before: PipeStatus, after: PipeStatus) -> Document:
    """A merge patch, in which None removes a field."""
    return {
        "phase": after.phase.value,
        "reason": after.reason,
        "message": after.message or None,
        "observedGeneration": after.observed_generation,
        "since": optional_text(after.since),
        "updatedAt": optional_text(after.updated_at),
        **{name: getattr(after.figures, ours) for ours, (name, _) in FIGURES.items()},
        "measuredAt": optional_text(after.measured_at),
        "badFiles": [{"path": each.path, "error": each.error} for each in after.bad_files] or None,
        "notes": {**dict.fromkeys(before.notes), **after.notes} if after.notes else None,
    }
