"""The status of the custom resource Pipe."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.schemas.fields import INLINE, Field, stored
from clickhouse_byoc.contract.schemas.parts import text
from clickhouse_byoc.contract.schemas.records import attributes_of, write

MAX_BAD_FILES = 20
MAX_MESSAGE_CHARS = 1000
IGNORED_NOTE = "fieldsWithoutColumn"
"""This note lists the fields without a column, in loaded files or in samples of messages."""
IGNORED_FILES_NOTE = "filesWithFieldsWithoutColumn"
"""This note has a file for each of those fields, as a JSON object."""
STRICT_NOTE = "strictByDefault"
"""Pipes of earlier releases lack this note, and are lenient unless their spec says otherwise."""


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

    replicas: Annotated[
        int | None, Field("Replicas that read from the source.", format="int64")
    ] = None
    rows_per_minute: Annotated[
        int | None, Field("Rows written in the last minute.", format="int64")
    ] = None
    bad_records: Annotated[
        int | None, Field("Records that went to the error table in the last hour.", format="int64")
    ] = None
    lag_messages: Annotated[
        int | None, Field("Messages in the topics that have not been loaded.", format="int64")
    ] = None
    lag_seconds: Annotated[
        int | None, Field("Age of the oldest file or change that is waiting.", format="int64")
    ] = None
    slot_bytes: Annotated[
        int | None, Field("Log that PostgreSQL keeps for the replication slot.", format="int64")
    ] = None
    slot_limit_bytes: Annotated[
        int | None, Field("Log above which PostgreSQL gives up the slot.", format="int64")
    ] = None
    files_loaded: Annotated[
        int | None, Field("Files in the bucket that have been loaded.", format="int64")
    ] = None
    files_waiting: Annotated[
        int | None, Field("Files that have not been loaded yet.", format="int64")
    ] = None
    files_failed: Annotated[
        int | None, Field("Files that could not be loaded.", format="int64")
    ] = None
    files_identical: Annotated[
        int | None,
        Field(
            "Files with the same bytes as another that an earlier release may have skipped.",
            format="int64",
        ),
    ] = None
    files_overwritten: Annotated[
        int | None,
        Field("Loaded files that have changed since, and are not loaded again.", format="int64"),
    ] = None


FIGURES = {each.name: each.field.keywords["description"] for each in attributes_of(Figures)}
"""The meaning of each attribute."""


@stored(required=())
@dataclass(frozen=True, kw_only=True)
class BadFile:
    path: Annotated[str, Field("Its key.")]
    error: Annotated[str, Field("The last error.")]


@dataclass(frozen=True, kw_only=True)
class PipeStatus:
    phase: Annotated[PipePhase, Field("Current phase.")] = PipePhase.PROVISIONING
    reason: Annotated[str, Field("Reason for the phase.")] = ""
    message: Annotated[str, Field("Human-readable details.", omit_default=True)] = ""
    observed_generation: Annotated[
        int, Field("Generation of the spec that this status describes.")
    ] = 0
    since: Annotated[datetime | None, Field("Start time of the current phase.")] = None
    updated_at: Annotated[
        datetime | None, Field("Time at which the controller first saw this generation.")
    ] = None
    figures: Annotated[Figures, INLINE] = Figures()
    measured_at: Annotated[
        datetime | None, Field("Time at which the oldest of these figures was measured.")
    ] = None
    bad_files: Annotated[
        tuple[BadFile, ...],
        Field(
            f"Files that could not be loaded, at most {MAX_BAD_FILES}.",
            items="One file.",
            maxItems=MAX_BAD_FILES,
            omit_default=True,
        ),
    ] = ()
    overwritten_files: Annotated[
        tuple[str, ...],
        Field(
            f"Loaded files that have changed since, at most {MAX_BAD_FILES}.",
            items=text("Its key."),
            maxItems=MAX_BAD_FILES,
            omit_default=True,
        ),
    ] = ()
    notes: Annotated[
        Mapping[str, str], Field("What the controller has to remember about the source.")
    ] = field(default_factory=dict, hash=False)

    @property
    def is_strict_by_default(self) -> bool:
        """A default in the schema would also change stored pipes, so the first status notes it."""
        return not self.observed_generation or STRICT_NOTE in self.notes


def status_patch(before: PipeStatus, after: PipeStatus) -> Document:
    """Returns a merge patch, which also removes the notes that are gone."""
    notes = {**dict.fromkeys(before.notes), **after.notes} if after.notes else None
    return write(after) | {"notes": notes}
