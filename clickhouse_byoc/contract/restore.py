"""The request for a restore and its recorded state."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.backup import DATABASE, DETAILS, MAX_MISSING_ENTRIES
from clickhouse_byoc.contract.backup_plan import BackupLocation, Place
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.schemas.fields import Field, stored
from clickhouse_byoc.contract.schemas.parts import OBJECT_PATTERN, immutable_rule, rule
from clickhouse_byoc.contract.schemas.records import read, write
from clickhouse_byoc.contract.timestamps import parse_timestamp

MAX_LISTED_NAMES = 20
RAISES_VERSIONS = Field(
    "Whether tables get the metadata version of their parts. Earlier releases did not do that.",
    omit_default=True,
)


class RestorePhase(StrEnum):
    PENDING = "Pending"
    CHOSEN = "Chosen"
    RESTORING = "Restoring"
    DONE = "Done"
    FAILED = "Failed"


class RestoreStage(StrEnum):
    """Tables are created first, with merges stopped, so that the statistics can be compared
    exactly."""

    STRUCTURE = "structure"
    DATA = "data"
    REWRITTEN = "rewritten"
    """Objects that get another definition than in the backup. They need the restored users."""
    COMPARE = "compare"
    TRIAL = "trial"
    """Only in a drill: each table is mutated."""


class MissingAccess(StrEnum):
    PENDING = "Pending"
    FAILED = "Failed"


class CopyState(StrEnum):
    COPYING = "Copying"
    READY = "Ready"
    ERASED = "Erased"


class RestoreReason(StrEnum):
    NO_BACKUP = "NoSuchBackup"
    NOT_DONE = "BackupNotDone"
    INCOMPLETE = "BaseMissing"
    CHOSEN = "BackupChosen"
    COPYING = "CopyingBackup"
    NO_REPLICA = "NoReplicaServes"
    STARTED = "Started"
    RESTORING = "Restoring"
    STATEMENT_FAILED = "StatementFailed"
    REPLICA_LOST = "ReplicaLost"
    BACKING_OFF = "BackingOff"
    FETCHING = "Fetching"
    COMPARED = "Compared"
    SAME = "FiguresEqual"
    DIFFERENT = "FiguresDiffer"
    MISSING = "ObjectsMissing"
    UNUSABLE = "TablesUnusable"
    NOT_COMPARED = "NoFigures"


@stored(
    rules=[
        rule(
            "[has(self.backup), has(self.warehouse), has(self.location)].filter(x, x).size() == 1",
            "set exactly one of restoreFrom.backup, restoreFrom.warehouse and restoreFrom.location",
        ),
        rule(
            "!has(self.at) || has(self.warehouse)", "restoreFrom.at requires restoreFrom.warehouse"
        ),
        immutable_rule("restoreFrom"),
    ]
)
@dataclass(frozen=True, kw_only=True)
class RestoreFrom:
    backup: Annotated[str, Field("Name of a Backup.", pattern=OBJECT_PATTERN, maxLength=253)] = ""
    warehouse: Annotated[
        str,
        Field(
            "Warehouse whose newest good backup is restored.", pattern=OBJECT_PATTERN, maxLength=63
        ),
    ] = ""
    at: Annotated[
        datetime | None,
        Field(
            "Only with warehouse: restore the newest good backup that started at or before this"
            " time."
        ),
    ] = None
    drill: Annotated[
        bool, Field("Only tests the backup: the restored objects cannot be activated.")
    ] = False
    without_ttl: Annotated[
        bool, Field("Removes the TTLs of tables, so that rows stay that have expired since.")
    ] = False
    location: Annotated[
        BackupLocation | None,
        Field("A backup from another cluster, which has no Backup object here."),
    ] = None


@dataclass(frozen=True, kw_only=True)
class Restore:
    """Recorded state of a restore. `place` is kept, because the server configuration depends on
    it."""

    phase: Annotated[RestorePhase, Field("Current phase.")] = RestorePhase.PENDING
    reason: Annotated[RestoreReason, Field("Reason for the phase.", enum=None)] = (
        RestoreReason.NO_BACKUP
    )
    message: Annotated[str, Field("Human-readable details.", cut=1000)] = ""
    backup: Annotated[str, Field("Name of the Backup being restored.", omit_default=True)] = ""
    place: Annotated[Place | None, Field("Where the backups are stored.")] = None
    path: Annotated[
        str, Field("Path of the backup in the folder given by place.prefix.", omit_default=True)
    ] = ""
    copy: Annotated[
        CopyState | None,
        Field("State of the backup's copy, if the servers may not read the original's folder."),
    ] = None
    copied_files: Annotated[int, Field("Number of files in that copy.", omit_default=True)] = 0
    databases: Annotated[tuple[str, ...], Field("Databases to restore.", items=DATABASE)] = ()
    local_databases: Annotated[
        tuple[str, ...],
        Field("Databases that exist only on the restoring replica.", items=DATABASE),
    ] = ()
    id: Annotated[str, Field("ID of the operation on the replica.", omit_default=True)] = ""
    stage: Annotated[RestoreStage, Field("Current step.", key="step", enum=None)] = (
        RestoreStage.STRUCTURE
    )
    attempt: Annotated[int, Field("Number of attempts at the current step.")] = 0
    retry_at: Annotated[datetime | None, Field("Time of the next attempt.")] = None
    first_error: Annotated[
        str, Field("First error of the current step.", cut=1000, omit_default=True)
    ] = ""
    """Later attempts may only report that tables are not empty."""
    sent: Annotated[bool, Field("Whether the statement of the current step has been sent.")] = False
    position: Annotated[
        int, Field("Number of objects that the current step has dealt with.", omit_default=True)
    ] = 0
    batch: Annotated[
        int, Field("Number of objects in the current statement; 0 for all.", omit_default=True)
    ] = 0
    units: Annotated[
        int, Field("Number of objects of the step, if it runs in batches.", omit_default=True)
    ] = 0
    rid: Annotated[
        str,
        Field(
            "Replica that runs the restore; the others fetch the data from it.",
            key="replica",
            omit_default=True,
        ),
    ] = ""
    lost_at: Annotated[datetime | None, Field("Since when that replica is lost.")] = None
    handovers: Annotated[
        int, Field("Number of times that another replica has taken over.", omit_default=True)
    ] = 0
    started_at: Annotated[datetime | None, Field("Start time.")] = None
    finished_at: Annotated[datetime | None, Field("End time.")] = None
    tables: Annotated[
        int, Field("Number of tables compared with the statistics in the backup.")
    ] = 0
    differing: Annotated[
        tuple[str, ...],
        Field(
            "The first 100 objects that are missing, or differ from the statistics in the backup.",
            items="Database and table, with the reason or both sets of figures.",
            cut=MAX_MISSING_ENTRIES,
        ),
    ] = ()
    warnings: Annotated[
        tuple[str, ...], Field("What to know about the restored tables.", items=DETAILS)
    ] = ()
    not_restored: Annotated[
        tuple[str, ...], Field("What the original had and the new warehouse lacks.", items=DETAILS)
    ] = ()
    rewritten: Annotated[
        int, Field("Number of objects created with another definition than in the backup.")
    ] = 0
    inactive: Annotated[
        tuple[str, ...],
        Field(
            "The first 100 objects that wait for `byoc backup activate`.",
            items=DETAILS,
            cut=MAX_MISSING_ENTRIES,
        ),
    ] = ()
    inactive_count: Annotated[int, Field("Number of objects that wait for it.")] = 0
    activation_seen: Annotated[
        str, Field("The last request for activation that was answered.", omit_default=True)
    ] = ""
    activation_error: Annotated[
        str, Field("Why that request failed.", cut=1000, omit_default=True)
    ] = ""
    raises_versions: Annotated[bool, RAISES_VERSIONS] = False
    missing_access: Annotated[
        MissingAccess | None,
        Field("Why users, roles or row policies are missing. No client is admitted meanwhile."),
    ] = None

    @property
    def ended(self) -> bool:
        return self.phase in (RestorePhase.DONE, RestorePhase.FAILED)

    @property
    def had_failure(self) -> bool:
        return bool(self.first_error or self.batch or self.differing or self.handovers)

    def with_differing(self, findings: Iterable[str]) -> Restore:
        """Each finding begins with the name of its object. The first one about an object stays."""
        by_name: dict[str, str] = {}
        for text in (*self.differing, *findings):
            by_name.setdefault(text.partition(": ")[0], text)
        return replace(self, differing=tuple(by_name.values()))

    def because(self, reason: RestoreReason, message: str = "") -> Restore:
        return replace(self, reason=reason, message=message)


@dataclass(frozen=True, kw_only=True)
class EarlierRestores:
    """The check of the tables that a release has restored without raising their versions."""

    ended_at: Annotated[datetime | None, Field("End time of the last such restore.")] = None
    backup: Annotated[
        str, Field("The later backup in which the parts were examined; empty until then.")
    ] = ""
    repaired: Annotated[
        tuple[str, ...],
        Field("The first 100 tables that were repaired.", items=DETAILS, cut=MAX_MISSING_ENTRIES),
    ] = ()
    blocked: Annotated[
        tuple[str, ...],
        Field(
            "The first 100 tables that need a step before their repair, with that step.",
            items=DETAILS,
            cut=MAX_MISSING_ENTRIES,
        ),
    ] = ()

    @property
    def is_settled(self) -> bool:
        return bool(self.backup) and not self.blocked


def end_of_earlier_restores(status: ReadOnlyDocument) -> datetime | None:
    """Returns when the last restore by an earlier release into a warehouse ended, if one has."""
    restores = (status.get(key) or {} for key in ("restore", "tableRestore"))
    ends = (each.get("finishedAt") for each in restores if not each.get("raisesVersions"))
    return max(map(parse_timestamp, filter(None, ends)), default=None)


def recorded_restore(section: ReadOnlyDocument | None) -> Restore | None:
    """Parses `status.restore` of a warehouse. Earlier releases did not count the attempts."""
    return read(Restore, {"attempt": int("id" in section), **section}) if section else None


def restore_status(restore: Restore) -> Document:
    """There is no step before the first statement."""
    return write(restore) | ({} if restore.id else {"step": None})
