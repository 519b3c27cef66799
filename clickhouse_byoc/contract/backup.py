"""The custom resource Backup."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated, Any

from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.metadata import Metadata
from clickhouse_byoc.contract.schemas.fields import HOURS, Field, stored
from clickhouse_byoc.contract.schemas.parts import (
    OBJECT_PATTERN,
    immutable_rule,
    integer,
    rule,
    text,
)
from clickhouse_byoc.contract.service_spec import MAX_NETWORKS, AllowedNetwork

MAX_MISSING_ENTRIES = 100
MAX_TABLES = 1000
DATABASE, DETAILS = "Database name.", "Name and details."


class BackupPhase(StrEnum):
    PENDING = "Pending"
    RUNNING = "Running"
    DONE = "Done"
    INCOMPLETE = "Incomplete"
    """The backup can be restored, but a restore lacks something that queries returned."""
    FAILED = "Failed"


class BackupType(StrEnum):
    FULL = "full"
    INCREMENTAL = "incremental"


class RequestedType(StrEnum):
    AUTO = "auto"
    FULL = "full"


class Trigger(StrEnum):
    ON_DEMAND = "onDemand"
    SCHEDULE = "schedule"


class BackupReason(StrEnum):
    """Reason for the phase of a backup; also used for its events."""

    CREATED = "Created"
    QUEUED = "Queued"
    NO_WAREHOUSE = "NoWarehouse"
    NO_BUCKET = "NoBackupBucket"
    NO_REPLICA = "NoReplicaServes"
    ASLEEP = "PrimaryAsleep"
    BACKING_OFF = "BackingOff"
    STARTED = "Started"
    WRITING = "Writing"
    REPLICA_UNREACHABLE = "ReplicaUnreachable"
    REPLICA_LOST = "ReplicaLost"
    STATEMENT_FAILED = "StatementFailed"
    DONE = "Done"
    DATABASES_MISSING = "DatabasesMissing"
    GAVE_UP = "GaveUp"
    DUE = "Due"
    EXPIRED = "Expired"
    NEEDED = "StillNeeded"
    CANCELLED = "Cancelled"
    ERASED = "Erased"
    RELEASED = "FilesKept"
    FOUND = "FoundInBucket"


@stored(required=())
@dataclass(frozen=True, kw_only=True)
class TableFigures:
    """Statistics of a table at the time of the backup, used to verify a restore."""

    database: Annotated[str, Field("Database name.")]
    table: Annotated[str, Field("Table name.")]
    parts: Annotated[int, Field("Number of data parts.")]
    rows: Annotated[int, Field("Number of rows.", format="int64")]
    bytes: Annotated[int, Field("Compressed size in bytes.", format="int64")]
    checksum: Annotated[str, Field("Combined hash of the parts; equal if the data is equal.")]


@dataclass(frozen=True, kw_only=True)
class Protections:
    allowlist: Annotated[
        tuple[AllowedNetwork, ...],
        Field(
            "Allow-list of the primary; empty if it had none.",
            items="One network.",
            maxItems=MAX_NETWORKS,
        ),
    ] = ()
    encrypted: Annotated[bool, Field("Whether the warehouse was encrypted.")] = False


@stored(
    rules=[
        rule(
            "self.trigger != 'schedule' || has(self.scheduledFor)",
            "a scheduled backup requires scheduledFor",
        ),
        immutable_rule("spec"),
    ]
)
@dataclass(frozen=True, kw_only=True)
class BackupSpec:
    warehouse: Annotated[
        str,
        Field(
            "Warehouse to back up; its primary writes the backup.",
            pattern=OBJECT_PATTERN,
            maxLength=63,
        ),
    ]
    requested_type: Annotated[
        RequestedType, Field("Full, or incremental where possible.", key="type", defaulted=True)
    ] = RequestedType.AUTO
    retention: Annotated[
        timedelta | None,
        Field(
            "Hours to keep this backup; defaults to the retention of the warehouse.",
            key="retentionHours",
            convert=HOURS,
            minimum=1,
            maximum=87600,
        ),
    ] = None
    trigger: Annotated[Trigger, Field("What requested the backup.", defaulted=True)] = (
        Trigger.ON_DEMAND
    )
    scheduled_for: Annotated[datetime | None, Field("Scheduled time of the backup.")] = None
    last_of: Annotated[
        str,
        Field(
            "UID of the primary whose deletion made this backup. Retention never deletes it.",
            maxLength=64,
        ),
    ] = ""


@stored(
    # `backup_status` computes these for people and other programs.
    extra={
        "observedGeneration": integer(
            "Generation of the spec that this status describes.", minimum=0
        ),
        "location": text("Human-readable location."),
        "durationSeconds": integer("Duration in seconds."),
        "rows": integer("Total rows of the tables that have statistics.", format="int64"),
    }
)
@dataclass(frozen=True, kw_only=True)
class BackupStatus:
    phase: Annotated[BackupPhase, Field("Current phase.")] = BackupPhase.PENDING
    reason: Annotated[BackupReason, Field("Reason for the phase.", enum=None, maxLength=128)] = (
        BackupReason.CREATED
    )
    message: Annotated[str, Field("Human-readable details.", cut=1000, maxLength=2048)] = ""
    attempt: Annotated[int, Field("Number of attempts so far.")] = 0
    id: Annotated[
        str, Field("ID of the operation in system.backups on the replica.", omit_default=True)
    ] = ""
    rid: Annotated[
        str, Field("Replica that writes the backup.", key="replica", omit_default=True)
    ] = ""
    sent: Annotated[bool, Field("Whether the BACKUP statement has been sent.")] = False
    place: Annotated[Place | None, Field("Where the backups are stored.")] = None
    path: Annotated[
        str, Field("Path of the backup in the folder given by place.prefix.", omit_default=True)
    ] = ""
    type: Annotated[BackupType | None, Field("Whether the backup is full or incremental.")] = None
    base: Annotated[
        str, Field("Name of the Backup that this one builds on.", omit_default=True)
    ] = ""
    chain: Annotated[int, Field("Number of backups that a restore reads.")] = 1
    started_at: Annotated[datetime | None, Field("Start time of the last attempt.")] = None
    seen_at: Annotated[
        datetime | None, Field("Time since which the replica has not responded.", key="silentSince")
    ] = None
    finished_at: Annotated[datetime | None, Field("End time.")] = None
    retry_at: Annotated[datetime | None, Field("Time of the next attempt.")] = None
    expires_at: Annotated[datetime | None, Field("Time after which the backup may be deleted.")] = (
        None
    )
    bucket_expires_at: Annotated[
        datetime | None, Field("Time from which the bucket deletes its files, or those of a base.")
    ] = None
    expires_soon: Annotated[
        bool, Field("Whether that time is near, and it is still needed.", omit_default=True)
    ] = False
    vanished_at: Annotated[
        datetime | None, Field("Time since which the bucket is known to lack the backup.")
    ] = None
    protections: Annotated[
        Protections | None, Field("What a restore applies. Earlier releases did not record it.")
    ] = None
    databases: Annotated[tuple[str, ...], Field("Databases in the backup.", items=DATABASE)] = ()
    local_databases: Annotated[
        tuple[str, ...],
        Field("Databases in the backup that existed only on its replica.", items=DATABASE),
    ] = ()
    missing_databases: Annotated[
        tuple[str, ...],
        Field(
            "Databases, rows and changes that queries saw, but that a restore would lack.",
            items=DATABASE,
        ),
    ] = ()
    not_included: Annotated[
        tuple[str, ...], Field("What no backup contains, such as detached parts.", items=DETAILS)
    ] = ()
    files_written: Annotated[
        int, Field("Number of files written to the bucket so far.", format="int64")
    ] = 0
    files: Annotated[
        int,
        Field(
            "Number of files in the backup, including those of its base backups.", format="int64"
        ),
    ] = 0
    size_bytes: Annotated[
        int, Field("Bytes that the backup added to the bucket.", format="int64")
    ] = 0
    total_bytes: Annotated[
        int,
        Field("Bytes that a restore reads, including those of its base backups.", format="int64"),
    ] = 0
    tables: Annotated[
        tuple[TableFigures, ...],
        Field(
            "Statistics of the tables, used to verify a restore.",
            items="Contents of one table.",
            maxItems=MAX_TABLES,
        ),
    ] = ()
    tables_omitted: Annotated[int, Field("Number of tables without statistics.")] = 0
    trimmed_tables: Annotated[
        int,
        Field(
            "Number of tables whose statistics are only in backup.json. The next backup has these"
            " tables too.",
            omit_default=True,
        ),
    ] = 0
    trimmed_rows: Annotated[
        int, Field("Total rows of those tables.", format="int64", omit_default=True)
    ] = 0
    proved_schema: Annotated[
        str,
        Field(
            "Digest of the definitions and the server's version, if all could be created.",
            omit_default=True,
        ),
    ] = ""
    counted: Annotated[
        bool, Field("Whether rows were counted, so that a restore can be compared.")
    ] = False


@dataclass(frozen=True, kw_only=True)
class Backup(BackupStatus, BackupSpec, Metadata):
    created_at: datetime
    deleted_at: datetime | None = None
    keep_files: bool = False
    erase_files: bool = False
    found_in: str = ""
    status: dict[str, Any] = field(default_factory=dict, compare=False, repr=False)
    """The status as it was read."""

    @property
    def done(self) -> bool:
        """The backup can be restored."""
        return self.phase in (BackupPhase.DONE, BackupPhase.INCOMPLETE)

    @property
    def expired(self) -> bool:
        """The backup was done, but the bucket no longer keeps all that a restore reads. It has the
        phase Failed, which clients of earlier releases know."""
        was_done = self.expires_at is not None or self.reason is BackupReason.EXPIRED
        return self.phase is BackupPhase.FAILED and was_done

    @property
    def written(self) -> bool:
        return self.done or self.expired

    @property
    def good(self) -> bool:
        """The backup contains everything that the warehouse had."""
        return self.phase is BackupPhase.DONE

    @property
    def running(self) -> bool:
        return self.phase is BackupPhase.RUNNING

    @property
    def waits(self) -> bool:
        return self.phase is BackupPhase.PENDING and not self.deleting and not self.found_in

    @property
    def has_request(self) -> bool:
        """Someone has specified what happens to the files when the object is deleted."""
        return self.keep_files or self.erase_files

    @property
    def given_up(self) -> bool:
        """The backup is deleted for good. If only its object disappears, it is found again."""
        return self.deleting and (self.has_request or not self.done)

    @property
    def folder(self) -> str:
        """The folder contains all files of the backup, including those of failed attempts."""
        return self.path.partition("/")[0] or f"{self.name}-{self.uid[:8]}"

    @property
    def duration(self) -> timedelta | None:
        if self.started_at is None or self.finished_at is None:
            return None
        return max(self.finished_at - self.started_at, timedelta(0))

    @property
    def all_databases(self) -> tuple[str, ...]:
        return (*self.databases, *self.local_databases)

    def with_missing(self, missing: Iterable[str]) -> Backup:
        """Adds entries to what the backup lacks. A finished backup then becomes incomplete."""
        everything = tuple(dict.fromkeys((*self.missing_databases, *missing)))[:MAX_MISSING_ENTRIES]
        found = replace(self, missing_databases=everything)
        if not everything or not self.done:
            return found
        return replace(found, phase=BackupPhase.INCOMPLETE).because(
            BackupReason.DATABASES_MISSING, f"not included: {'; '.join(everything)}"
        )

    def because(self, reason: BackupReason, message: str = "") -> Backup:
        return replace(self, reason=reason, message=message)
