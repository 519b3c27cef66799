"""Backup plans, locations and recorded backups."""

import hashlib
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.limits import DEFAULT_PERIOD_HOURS, DEFAULT_RETENTION_HOURS

DAY = timedelta(hours=24)
TWO_DAYS = timedelta(hours=48)
MAX_MISSING_ENTRIES = 100


class BackupPhase(StrEnum):
    PENDING = "Pending"
    RUNNING = "Running"
    DONE = "Done"
    INCOMPLETE = "Incomplete"
    """The backup can be restored, but lacks something that a query would have returned."""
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


@dataclass(frozen=True, kw_only=True)
class Place:
    """A folder in a bucket, and the credentials for it. Secrets are referenced by name."""

    bucket: str
    prefix: str
    region: str = ""
    role_arn: str = ""
    role_session_name: str = ""
    secret: str = ""

    @property
    def disk(self) -> str:
        """An incremental backup refers to its base by disk and path, so a place has the same disk
        name in every warehouse that reads it."""
        digest = hashlib.sha256(f"{self.bucket}/{self.prefix}".encode()).hexdigest()
        return f"backups_{digest[:8]}"

    @property
    def warehouse_folder(self) -> str:
        """Identifies the warehouse that backs up to this place, also among namesakes."""
        return self.prefix.removesuffix("/backups/").rpartition("/")[2]


@dataclass(frozen=True, kw_only=True)
class OwnBucket:
    """A bucket that belongs to the customer, not to the deployment."""

    bucket: str
    path: str = ""
    region: str = ""
    role_arn: str = ""
    role_session_name: str = ""
    secret: str = ""


@dataclass(frozen=True, kw_only=True)
class BackupPlan:
    enabled: bool = True
    period_hours: int = DEFAULT_PERIOD_HOURS
    retention_hours: int = DEFAULT_RETENTION_HOURS
    start_hour: int | None = None
    own_bucket: OwnBucket | None = None

    @property
    def period(self) -> timedelta:
        """A start time takes precedence over the frequency, and means every day or every other
        day."""
        asked = timedelta(hours=self.period_hours)
        if self.start_hour is None:
            return asked
        return TWO_DAYS if asked == TWO_DAYS else DAY

    @property
    def retention(self) -> timedelta:
        return timedelta(hours=self.retention_hours)


@dataclass(frozen=True, kw_only=True)
class TableFigures:
    """Statistics of a table at the time of the backup, used to verify a restore."""

    database: str
    table: str
    parts: int
    rows: int
    bytes: int
    checksum: str


@dataclass(frozen=True, kw_only=True)
class Backup:
    name: str
    namespace: str
    uid: str
    warehouse: str
    created_at: datetime
    generation: int = 1
    requested_type: RequestedType = RequestedType.AUTO
    trigger: Trigger = Trigger.ON_DEMAND
    scheduled_for: datetime | None = None
    retention: timedelta | None = None
    deleting: bool = False
    finalizing: bool = False
    deleted_at: datetime | None = None
    keep_files: bool = False
    erase_files: bool = False
    found_in: str = ""
    # Recorded by the controller
    phase: BackupPhase = BackupPhase.PENDING
    reason: BackupReason = BackupReason.CREATED
    message: str = ""
    attempt: int = 0
    id: str = ""
    rid: str = ""
    sent: bool = False
    place: Place | None = None
    path: str = ""
    type: BackupType | None = None
    base: str = ""
    chain: int = 1
    started_at: datetime | None = None
    seen_at: datetime | None = None
    """When the replica last reported progress; only updated while it is unresponsive for long."""
    finished_at: datetime | None = None
    retry_at: datetime | None = None
    expires_at: datetime | None = None
    databases: tuple[str, ...] = ()
    """Databases that exist on all replicas."""
    local_databases: tuple[str, ...] = ()
    """Databases that exist only on this replica, because they were created without ENGINE =
    Replicated."""
    missing_databases: tuple[str, ...] = ()
    """Databases, rows and changes that queries saw, but that are not in this backup."""
    not_included: tuple[str, ...] = ()
    """Data that no backup contains, such as detached parts and named collections."""
    files_written: int = 0
    size_bytes: int = 0
    """Bytes that this backup added to the bucket."""
    total_bytes: int = 0
    """Bytes that a restore reads, including the base backups."""
    files: int = 0
    tables: tuple[TableFigures, ...] = ()
    tables_omitted: int = 0
    counted: bool = False
    """Whether there are table statistics. Tables without rows have none."""
    status: dict[str, Any] = field(default_factory=dict, compare=False, repr=False)
    """The status document from which all of this was read."""

    @property
    def done(self) -> bool:
        """The backup can be restored."""
        return self.phase in (BackupPhase.DONE, BackupPhase.INCOMPLETE)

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

    def with_missing(self, missing: Iterable[str]) -> "Backup":
        """Adds entries to what the backup lacks. A finished backup then becomes incomplete."""
        everything = tuple(dict.fromkeys((*self.missing_databases, *missing)))[:MAX_MISSING_ENTRIES]
        found = replace(self, missing_databases=everything)
        if not everything or not self.done:
            return found
        return replace(found, phase=BackupPhase.INCOMPLETE).because(
            BackupReason.DATABASES_MISSING, f"not included: {'; '.join(everything)}"
        )

    def because(self, reason: BackupReason, message: str = "") -> "Backup":
        return replace(self, reason=reason, message=message)
