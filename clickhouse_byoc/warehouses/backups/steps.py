"""What the decision about backups takes, and the step that it returns."""

from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.contract.backup import Backup, BackupReason
from clickhouse_byoc.contract.backup_plan import BackupPlan, Place
from clickhouse_byoc.warehouses.backups.limits import BackupLimits


class BackupAction(StrEnum):
    WAIT = "Wait"
    GUARD = "Guard"
    SCHEDULE = "Schedule"
    WAKE = "Wake"
    BEGIN = "Begin"
    SEND = "Send"
    FOLLOW = "Follow"
    FINISH = "Finish"
    FAIL = "Fail"
    CANCEL = "Cancel"
    ERASE = "Erase"
    RELEASE = "Release"
    EXPIRE = "Expire"


class OnReplica(StrEnum):
    """Status of a backup on the replica that writes it."""

    SILENT = "Silent"
    GONE = "Gone"
    UNKNOWN = "Unknown"
    WRITING = "Writing"
    CREATED = "Created"
    FAILED = "Failed"


@dataclass(frozen=True, kw_only=True)
class Progress:
    state: OnReplica
    error: str = ""
    files_written: int = 0
    files: int = 0
    size_bytes: int = 0
    total_bytes: int = 0
    lagging: tuple[str, ...] = ()
    """Tables in which the replica lacks rows from before the backup; checked before sending."""
    changing: tuple[str, ...] = ()
    """Tables with mutations or lightweight updates that the backup would not contain."""


@dataclass(frozen=True, kw_only=True)
class Sleeping:
    """The primary is asleep. A request wakes it, but not if it was stopped manually."""

    service: str
    sleep: str
    """ID of the current sleep."""
    unchanged_since: datetime


@dataclass(frozen=True, kw_only=True)
class BackupsSeen:
    """Input of the decision. Backups outlive their warehouse, so it may be gone."""

    plan: BackupPlan | None
    made_at: datetime | None
    place: Place | None
    backups: tuple[Backup, ...]
    expiry: timedelta | None = None
    """The bucket of `place` deletes objects of this age; None if that is not known."""
    serving: tuple[str, ...] = ()
    """Replicas of the primary that can write a backup."""
    sleeping: Sleeping | None = None
    stopped: bool = False
    progress: Progress | None = None
    """Progress of the running backup, as reported by its replica."""
    restoring: Collection[str] = ()
    """Backups that a running restore reads."""
    lost_since: datetime | None = None
    limits: BackupLimits = field(default_factory=BackupLimits)


@dataclass(frozen=True, kw_only=True)
class BackupStep:
    action: BackupAction
    reason: BackupReason
    backup: Backup | None = None
    """Backup to record, before anything is sent or after a change was observed."""
    due: datetime | None = None
    message: str = ""
    look_again: timedelta = timedelta(seconds=60)

    @property
    def acts(self) -> bool:
        return self.action not in (BackupAction.WAIT, BackupAction.FOLLOW)
