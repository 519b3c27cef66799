"""The request for a restore and its recorded state, and their Kubernetes documents."""

from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.backup import MAX_MISSING_ENTRIES, Place
from clickhouse_byoc.contract.backup_record import moment_in, place_from, place_status
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.moments import optional_text

MAX_LISTED_NAMES = 20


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


class RestoreReason(StrEnum):
    NO_BACKUP = "NoSuchBackup"
    NOT_DONE = "BackupNotDone"
    INCOMPLETE = "BaseMissing"
    CHOSEN = "BackupChosen"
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
    NOT_COMPARED = "NoFigures"


@dataclass(frozen=True, kw_only=True)
class RestoreFrom:
    """Exactly one of backup, warehouse and location is set."""

    backup: str = ""
    warehouse: str = ""
    at: datetime | None = None
    location: Place | None = None
    path: str = ""
    drill: bool = False
    """The restored objects are never activated."""


@dataclass(frozen=True, kw_only=True)
class Restore:
    """Recorded state of a restore. `place` is kept, because the server configuration depends on
    it."""

    phase: RestorePhase = RestorePhase.PENDING
    reason: RestoreReason = RestoreReason.NO_BACKUP
    message: str = ""
    backup: str = ""
    place: Place | None = None
    path: str = ""
    databases: tuple[str, ...] = ()
    local_databases: tuple[str, ...] = ()
    stage: RestoreStage = RestoreStage.STRUCTURE
    id: str = ""
    attempt: int = 0
    """Attempt at the statement of this stage; the operation ID ends with it."""
    retry_at: datetime | None = None
    first_error: str = ""
    """First error of this stage. Later attempts may only report that tables are not empty."""
    sent: bool = False
    rid: str = ""
    started_at: datetime | None = None
    finished_at: datetime | None = None
    tables: int = 0
    differing: tuple[str, ...] = ()
    not_restored: tuple[str, ...] = ()
    """What the original had and the new warehouse lacks."""
    rewritten: int = 0
    inactive: tuple[str, ...] = ()
    """The first few of the `inactive_count` objects that wait for the activation."""
    inactive_count: int = 0
    activation_seen: str = ""
    """The last request for activation that was answered."""
    activation_error: str = ""

    @property
    def ended(self) -> bool:
        return self.phase in (RestorePhase.DONE, RestorePhase.FAILED)

    def because(self, reason: RestoreReason, message: str = "") -> "Restore":
        return replace(self, reason=reason, message=message)


def restore_from_section(section: ReadOnlyDocument | None) -> RestoreFrom | None:
    """`spec.restoreFrom` of a warehouse."""
    if not section:
        return None
    location = section.get("location")
    return RestoreFrom(
        backup=section.get("backup", ""),
        warehouse=section.get("warehouse", ""),
        at=moment_in(section, "at"),
        location=place_from(location) if location else None,
        path=location["path"] if location else "",
        drill=section.get("drill", False),
    )


def recorded_restore(status: ReadOnlyDocument | None) -> Restore | None:
    """`status.restore` of a warehouse."""
    if not status:
        return None
    place = status.get("place")
    return Restore(
        phase=RestorePhase(status["phase"]),
        reason=RestoreReason(status["reason"]),
        message=status.get("message", ""),
        backup=status.get("backup", ""),
        place=place_from(place) if place else None,
        path=status.get("path", ""),
        databases=tuple(status.get("databases") or ()),
        local_databases=tuple(status.get("localDatabases") or ()),
        stage=RestoreStage(status.get("step") or RestoreStage.STRUCTURE),
        id=status.get("id", ""),
        attempt=status.get("attempt", 1 if status.get("id") else 0),
        retry_at=moment_in(status, "retryAt"),
        first_error=status.get("firstError", ""),
        sent=status.get("sent", False),
        rid=status.get("replica", ""),
        started_at=moment_in(status, "startedAt"),
        finished_at=moment_in(status, "finishedAt"),
        tables=status.get("tables", 0),
        differing=tuple(status.get("differing") or ()),
        not_restored=tuple(status.get("notRestored") or ()),
        rewritten=status.get("rewritten", 0),
        inactive=tuple(status.get("inactive") or ()),
        inactive_count=status.get("inactiveCount", 0),
        activation_seen=status.get("activationSeen", ""),
        activation_error=status.get("activationError", ""),
    )


def restore_status(restore: Restore) -> dict[str, Any]:
    return {
        "phase": restore.phase.value,
        "reason": restore.reason.value,
        "message": restore.message[:1000],
        "backup": restore.backup or None,
        "place": place_status(restore.place) if restore.place else None,
        "path": restore.path or None,
        "databases": list(restore.databases),
        "localDatabases": list(restore.local_databases),
        "step": restore.stage.value if restore.id else None,
        "id": restore.id or None,
        "attempt": restore.attempt,
        "retryAt": optional_text(restore.retry_at),
        "firstError": restore.first_error[:1000] or None,
        "sent": restore.sent,
        "replica": restore.rid or None,
        "startedAt": optional_text(restore.started_at),
        "finishedAt": optional_text(restore.finished_at),
        "tables": restore.tables,
        "differing": list(restore.differing[:MAX_LISTED_NAMES]),
        "notRestored": list(restore.not_restored),
        "rewritten": restore.rewritten,
        "inactive": list(restore.inactive[:MAX_MISSING_ENTRIES]),
        "inactiveCount": restore.inactive_count,
        "activationSeen": restore.activation_seen or None,
        "activationError": restore.activation_error[:1000] or None,
    }
