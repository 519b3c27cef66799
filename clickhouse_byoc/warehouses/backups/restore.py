"""Restore a backup into a new warehouse: choose the backup and the next step."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.contract.backup import Backup, TableFigures
from clickhouse_byoc.contract.image_names import release_of, tag_of
from clickhouse_byoc.contract.restore import (
    MissingAccess,
    Restore,
    RestoreFrom,
    RestorePhase,
    RestoreReason,
    RestoreStage,
)
from clickhouse_byoc.scaling.upgrading import newer
from clickhouse_byoc.warehouses.backups.chain import bases
from clickhouse_byoc.warehouses.server.creation import TRANSIENT

EQUAL_PARTS_FIXES: dict[tuple[int, ...] | None, str] = {
    (26, 3): "26.3.16.14",
    (26, 4): "26.4.5.79",
    (26, 5): "26.5.4.23",
    (26, 6): "26.6.2.3",
}
"""Before these, RESTORE keeps only one of several equal parts."""
ATTEMPTS = 5
"""Attempts per statement. Buckets sometimes reject requests, and pods may briefly lack
credentials."""
ATTEMPTS_IF_REFUSED = 2
"""Attempts for a definition that the server refuses."""
FIRST_RETRY = timedelta(seconds=10)
SUCCESSOR_TIMEOUT = timedelta(minutes=2)
"""Parts that no other replica has by then were only on the lost one."""


def choose(
    asked: RestoreFrom,
    backups: Iterable[Backup],
    preferred: Callable[[Backup], bool] = lambda _: True,
) -> Restore:
    """Choose the requested backup. Until it exists, return a restore that waits and states the
    reason. Of a warehouse's backups, only the `preferred` count, if there are any."""
    if asked.location is not None:
        return Restore(
            phase=RestorePhase.CHOSEN,
            reason=RestoreReason.CHOSEN,
            place=asked.location.place,
            path=asked.location.path,
        )
    by_name = {backup.name: backup for backup in backups}
    if asked.backup:
        return restore_of(asked.backup, by_name.get(asked.backup), by_name)
    found = [b for b in by_name.values() if b.warehouse == asked.warehouse and b.done]
    found = [b for b in found if not b.deleting and not_after(b, asked.at)]
    if not found:
        when = f" at or before {asked.at:%Y-%m-%d %H:%M:%S} UTC" if asked.at else ""
        text = f"warehouse {asked.warehouse!r} has no good backup{when}"
        return Restore().because(RestoreReason.NO_BACKUP, text)
    found = list(filter(preferred, found)) or found
    whole = [b for b in found if b.good] or found
    newest = max(whole, key=lambda b: (b.started_at or b.created_at, b.name))
    return restore_of(newest.name, newest, by_name)


def not_after(backup: Backup, at: datetime | None) -> bool:
    """A backup contains the data from its start time."""
    return at is None or (backup.started_at or backup.created_at) <= at


def restore_of(name: str, backup: Backup | None, by_name: Mapping[str, Backup]) -> Restore:
    if backup is None or backup.deleting:
        return Restore().because(RestoreReason.NO_BACKUP, f"backup {name!r} does not exist")
    if not backup.done:
        text = f"backup {name!r} is {backup.phase.value}, not Done"
        text += f": {backup.message}" if backup.expired else ""
        return Restore().because(RestoreReason.NOT_DONE, text)
    below = bases(backup, by_name)
    if len(below) != backup.chain - 1:
        text = f"backup {name!r} needs {backup.chain - 1} base backups, but only {len(below)} exist"
        return Restore().because(RestoreReason.INCOMPLETE, text)
    return Restore(
        phase=RestorePhase.CHOSEN,
        reason=RestoreReason.CHOSEN,
        backup=backup.name,
        place=backup.place,
        path=backup.path,
        databases=backup.databases,
        local_databases=backup.local_databases,
        not_restored=(*backup.missing_databases, *backup.not_included),
    )


@dataclass(frozen=True, kw_only=True)
class Comparison:
    """Comparison of the restored tables with the backup."""

    equal: int = 0
    differing: tuple[str, ...] = ()
    written: tuple[str, ...] = ()
    """Tables that hold more than the backup, because clients can insert once data exists."""


def compare(recorded: Iterable[TableFigures], found: Iterable[TableFigures]) -> Comparison:
    here = {(table.database, table.table): table for table in found}
    equal, differing, written = 0, [], []
    for table in recorded:
        name = f"{table.database}.{table.table}"
        restored = here.get((table.database, table.table))
        if restored is None:
            differing.append(f"{name}: missing")
        elif (restored.rows, restored.checksum) == (table.rows, table.checksum):
            equal += 1
        elif restored.parts > table.parts and restored.rows > table.rows:
            written.append(name)
        else:
            differing.append(
                f"{name}: {restored.rows} rows in {restored.parts} parts; the backup has"
                f" {table.rows} in {table.parts}"
            )
    return Comparison(equal=equal, differing=tuple(differing), written=tuple(written))


def doubts_without_statistics(image: str) -> list[str]:
    """Returns the finding for a restore that cannot be compared, if its server drops parts."""
    fixed, version = EQUAL_PARTS_FIXES.get(release_of(image), ""), tag_of(image)
    if not newer(fixed, version):
        return []
    return [f"equal parts: {version} restores only one of them. Restore with {fixed} or later"]


class RestoreAction(StrEnum):
    WAIT = "Wait"
    CHOOSE = "Choose"
    BEGIN = "Begin"
    SEND = "Send"
    ADVANCE = "Advance"
    COMPARE = "Compare"
    TRY = "Try"
    RETRY = "Retry"
    LEAVE_OUT = "LeaveOut"
    FAIL = "Fail"


class OperationState(StrEnum):
    SILENT = "Silent"
    LOST = "Lost"
    UNKNOWN = "Unknown"
    RUNNING = "Running"
    DONE = "Done"
    FAILED = "Failed"


@dataclass(frozen=True, kw_only=True)
class RestoreSeen:
    restore: Restore
    candidate: Restore
    """The backup that would be chosen now."""
    serving: tuple[str, ...]
    """Replicas of the primary; empty until all of them serve."""
    operation: OperationState | None = None
    error: str = ""
    identity: str = ""
    """UID of the warehouse; prefix of the operation ID."""
    behind: tuple[str, ...] = ()
    """Serving replicas that have not fetched all restored data."""
    successors: tuple[str, ...] = ()
    """Other serving replicas of the primary that have fetched it all."""


@dataclass(frozen=True, kw_only=True)
class RestoreStep:
    action: RestoreAction
    restore: Restore
    look_again: timedelta = timedelta(seconds=30)

    @property
    def acts(self) -> bool:
        return self.action not in (RestoreAction.WAIT, RestoreAction.TRY)


POLL = timedelta(seconds=2)


def next_restore_step(seen: RestoreSeen, now: datetime) -> RestoreStep:
    restore = seen.restore
    if restore.phase is RestorePhase.PENDING:
        ready = seen.candidate.phase is RestorePhase.CHOSEN
        action = RestoreAction.CHOOSE if ready else RestoreAction.WAIT
        return RestoreStep(action=action, restore=seen.candidate)
    if restore.retry_at is not None and now < restore.retry_at:
        waits = min(restore.retry_at - now, POLL)
        return RestoreStep(action=RestoreAction.WAIT, restore=restore, look_again=waits)
    if restore.phase is RestorePhase.CHOSEN:
        return begin(seen, now)
    return follow(seen, now)


def begin(seen: RestoreSeen, now: datetime) -> RestoreStep:
    if not seen.serving:
        text = "waiting for all replicas of the primary to serve"
        waits = seen.restore.because(RestoreReason.NO_REPLICA, text)
        return RestoreStep(action=RestoreAction.WAIT, restore=waits, look_again=POLL)
    attempt = seen.restore.attempt + 1
    begun = replace(
        seen.restore,
        phase=RestorePhase.RESTORING,
        rid=min(seen.serving),
        # Another replica lacks the databases that are not shared.
        position=seen.restore.position if seen.restore.rid == min(seen.serving) else 0,
        stage=RestoreStage.STRUCTURE,
        attempt=attempt,
        retry_at=None,
        sent=False,
        started_at=seen.restore.started_at or now,
        raises_versions=True,
        missing_access=MissingAccess.PENDING,
    ).because(RestoreReason.STARTED)
    return RestoreStep(action=RestoreAction.BEGIN, restore=with_new_id(seen, begun))


def with_new_id(seen: RestoreSeen, restore: Restore) -> Restore:
    batch = f"-{restore.position}-{restore.batch}" if restore.batch else ""
    turn = f"{restore.handovers}-" if restore.handovers else ""
    identity = f"restore-{seen.identity}-{turn}{restore.stage.value}-{restore.attempt}{batch}"
    return replace(restore, id=identity, sent=False)


def follow(seen: RestoreSeen, now: datetime) -> RestoreStep:
    restore = seen.restore
    if seen.operation is OperationState.LOST:
        text = f"replica {restore.rid} no longer exists"
        return replace_replica(seen, text, now)
    if restore.stage is RestoreStage.TRIAL:
        return RestoreStep(action=RestoreAction.TRY, restore=restore, look_again=POLL)
    if restore.stage is RestoreStage.COMPARE and seen.behind:
        waits = restore.because(
            RestoreReason.FETCHING, f"replicas still fetching data: {', '.join(seen.behind)}"
        )
        return RestoreStep(action=RestoreAction.WAIT, restore=waits, look_again=POLL)
    if restore.stage is RestoreStage.COMPARE:
        return RestoreStep(action=RestoreAction.COMPARE, restore=restore)
    match seen.operation:
        case OperationState.UNKNOWN if not restore.sent:
            sent = replace(restore, sent=True, retry_at=None)
            return RestoreStep(action=RestoreAction.SEND, restore=sent)
        case OperationState.UNKNOWN:
            text = f"replica {restore.rid} was restarted during the restore"
            return replace_replica(seen, text, now)
        case OperationState.FAILED if restore.batch > 1:
            smaller = with_new_id(seen, replace(restore, batch=restore.batch // 2))
            return RestoreStep(action=RestoreAction.ADVANCE, restore=smaller)
        case OperationState.FAILED if fails_alone(restore, seen.error):
            return replace(advance(seen), action=RestoreAction.LEAVE_OUT)
        case OperationState.FAILED:
            return fail_or_retry(seen, RestoreReason.STATEMENT_FAILED, seen.error, now)
        case OperationState.DONE:
            return advance(seen)
        case _:
            waits = restore.because(RestoreReason.RESTORING, f"{restore.stage.value}")
            return RestoreStep(action=RestoreAction.WAIT, restore=waits, look_again=POLL)


def replace_replica(seen: RestoreSeen, why: str, now: datetime) -> RestoreStep:
    """Goes on with a replica that has all rows so far. It fills the tables that are empty there,
    which includes those whose engine does not replicate."""
    restore = seen.restore
    if restore.stage is RestoreStage.STRUCTURE:
        return fail_or_retry(seen, RestoreReason.REPLICA_LOST, why, now)
    if restore.local_databases:
        return fail(restore, RestoreReason.REPLICA_LOST, f"{why}, with its own databases", now)
    if seen.successors:
        rid = min(seen.successors)
        moved = replace(restore, rid=rid, first_error="", attempt=1, lost_at=None)
        if restore.stage is not RestoreStage.TRIAL:
            moved = replace(moved, stage=RestoreStage.DATA, position=0, batch=0, units=0)
            moved = moved.because(RestoreReason.RESTORING, f"{why}; replica {rid} continues")
        moved = replace(moved, handovers=restore.handovers + 1)
        return RestoreStep(action=RestoreAction.RETRY, restore=with_new_id(seen, moved))
    lost_at, text = restore.lost_at or now, f"{why}, and no other replica has all its rows"
    if now - lost_at >= SUCCESSOR_TIMEOUT:
        return fail(restore, RestoreReason.REPLICA_LOST, text, now)
    waits = replace(restore, lost_at=lost_at).because(RestoreReason.FETCHING, text)
    return RestoreStep(action=RestoreAction.WAIT, restore=waits, look_again=POLL)


def fails_alone(restore: Restore, error: str) -> bool:
    """The first batch of the structure has no table, so its failure concerns the whole backup."""
    is_structure = restore.stage is RestoreStage.STRUCTURE
    attempts = ATTEMPTS_IF_REFUSED if is_structure and not TRANSIENT.search(error) else ATTEMPTS
    is_object = restore.batch == 1 and (restore.position > 0 or not is_structure)
    return is_object and restore.attempt >= attempts


def advance(seen: RestoreSeen) -> RestoreStep:
    """Goes on to the next batch, which is twice as large, or to the next stage."""
    restore = seen.restore
    position = restore.position + restore.batch
    if position < restore.units:
        batch = min(2 * restore.batch, restore.units - position)
        further = replace(restore, position=position, batch=batch)
    else:
        further = replace(restore, stage=next_stage(restore), position=0, batch=0, units=0)
    further = with_new_id(seen, replace(further, attempt=1, first_error=""))
    restoring = further.because(RestoreReason.RESTORING, further.stage.value)
    return RestoreStep(action=RestoreAction.ADVANCE, restore=restoring)


def next_stage(restore: Restore) -> RestoreStage:
    if restore.stage is RestoreStage.STRUCTURE:
        return RestoreStage.DATA
    if restore.stage is RestoreStage.DATA and restore.rewritten:
        return RestoreStage.REWRITTEN
    return RestoreStage.COMPARE


def fail_or_retry(
    seen: RestoreSeen, reason: RestoreReason, message: str, now: datetime
) -> RestoreStep:
    """Retry only if that cannot duplicate data. Otherwise, the warehouse must be deleted and
    created again."""
    restore = seen.restore
    first = restore.first_error or message
    if restore.attempt < ATTEMPTS and is_repeatable(restore, reason):
        retry_at = now + FIRST_RETRY * 2 ** (restore.attempt - 1)
        again = replace(again_from(seen), retry_at=retry_at, sent=False, first_error=first)
        text = f"attempt {restore.attempt} failed: {message}"
        return RestoreStep(
            action=RestoreAction.RETRY, restore=again.because(RestoreReason.BACKING_OFF, text)
        )
    later = f"; attempt {restore.attempt}: {message}" if first != message else ""
    return fail(restore, reason, f"{first}{later}", now)


def fail(restore: Restore, reason: RestoreReason, message: str, now: datetime) -> RestoreStep:
    ended = replace(restore, phase=RestorePhase.FAILED, finished_at=now)
    return RestoreStep(action=RestoreAction.FAIL, restore=ended.because(reason, message))


def is_repeatable(restore: Restore, reason: RestoreReason) -> bool:
    """Existing tables are left as they are. Data is only restored into empty tables."""
    return restore.stage is RestoreStage.STRUCTURE or reason is RestoreReason.STATEMENT_FAILED


def again_from(seen: RestoreSeen) -> Restore:
    restore = seen.restore
    if restore.stage is RestoreStage.STRUCTURE:
        return replace(restore, phase=RestorePhase.CHOSEN)
    return with_new_id(seen, replace(restore, attempt=restore.attempt + 1))
