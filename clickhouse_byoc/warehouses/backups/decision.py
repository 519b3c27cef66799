"""Choose the next step for the backups of a warehouse: delete, follow up, start, schedule or
expire."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.backup import Backup, BackupPhase, BackupReason, BackupType, Trigger
from clickhouse_byoc.contract.backup_plan import DAY, BackupPlan
from clickhouse_byoc.contract.bucket_expiry import why_too_long
from clickhouse_byoc.warehouses.backups.chain import choose_base
from clickhouse_byoc.warehouses.backups.completeness import describe_unapplied
from clickhouse_byoc.warehouses.backups.expiry import lasts_for, overdue_renewal
from clickhouse_byoc.warehouses.backups.limits import BackupLimits
from clickhouse_byoc.warehouses.backups.removal import needs_finalizer, why_kept
from clickhouse_byoc.warehouses.backups.retention import expired_backups
from clickhouse_byoc.warehouses.backups.schedule import next_due
from clickhouse_byoc.warehouses.backups.steps import (
    BackupAction,
    BackupsSeen,
    BackupStep,
    OnReplica,
    Progress,
)
from clickhouse_byoc.warehouses.loss.consequences import last_complete_backup


def decide_backups(seen: BackupsSeen, now: datetime) -> BackupStep:
    """Takes the most urgent step first, so an interrupted backup never blocks a new one."""
    steps = (
        guard(seen),
        removal(seen),
        follow(seen, now),
        refusal(seen, now),
        begin(seen, now),
        schedule(seen, now),
        wake(seen, now),
    )
    step = next((step for step in steps if step is not None and step.acts), None)
    if step is not None:
        return step
    needed = {*seen.restoring, *last_complete_backup(seen.backups, seen.lost_since)}
    going = expired_backups(seen.backups, needed, seen.limits, now)
    if going:  # what the bucket has left of a backup is not erased, and the bucket may be gone
        backup = replace(going[0], keep_files=True) if going[0].expired else going[0]
        return act(BackupAction.EXPIRE, BackupReason.EXPIRED, backup)
    following = follow(seen, now)
    return following or BackupStep(
        action=BackupAction.WAIT,
        reason=BackupReason.DONE,
        look_again=until_next(seen, now),
    )


def guard(seen: BackupsSeen) -> BackupStep | None:
    unguarded = (b for b in seen.backups if not b.finalizing and not b.deleting)
    bare = next(filter(needs_finalizer, unguarded), None)
    return act(BackupAction.GUARD, BackupReason.CREATED, bare) if bare else None


def removal(seen: BackupsSeen) -> BackupStep | None:
    for backup in seen.backups:
        is_due = backup.given_up and backup.finalizing
        if not is_due or why_kept(backup, seen.backups, seen.restoring):
            continue
        if backup.running and seen.progress and seen.progress.state is OnReplica.WRITING:
            return act(BackupAction.CANCEL, BackupReason.CANCELLED, backup)
        if backup.running and seen.progress and seen.progress.state is OnReplica.SILENT:
            continue  # it may still write files, which nothing would erase later
        if backup.written and backup.keep_files:
            return act(BackupAction.RELEASE, BackupReason.RELEASED, backup)
        return act(BackupAction.ERASE, BackupReason.ERASED, backup)
    return None


def follow(seen: BackupsSeen, now: datetime) -> BackupStep | None:
    backup, progress = running_backup(seen), seen.progress
    if backup is None or progress is None:
        return None
    look, limits = seen.limits.poll, seen.limits
    if progress.state is not OnReplica.UNKNOWN:
        backup = backup.with_missing(map(describe_unapplied, progress.changing))
    match progress.state:
        case OnReplica.CREATED:
            return act(BackupAction.FINISH, BackupReason.DONE, finish(backup, progress, seen, now))
        case OnReplica.FAILED:
            return failure(backup, BackupReason.STATEMENT_FAILED, progress.error, limits, now)
        case OnReplica.GONE:
            message = f"replica {backup.rid} no longer exists"
            return failure(backup, BackupReason.REPLICA_LOST, message, limits, now)
        case OnReplica.UNKNOWN if backup.sent:
            message = f"replica {backup.rid} was restarted during the backup"
            return failure(backup, BackupReason.REPLICA_LOST, message, limits, now)
        case OnReplica.UNKNOWN:
            return send_when_caught_up(backup, progress, limits, now)
        case OnReplica.SILENT:
            return silence(backup, limits, now)
        case _:
            written = replace(
                backup,
                sent=True,
                files_written=progress.files_written,
                files=progress.files,
                seen_at=None,
            ).because(BackupReason.WRITING)
            return follow_on(written, look)


def send_when_caught_up(
    backup: Backup, progress: Progress, limits: BackupLimits, now: datetime
) -> BackupStep:
    """One stuck table must not prevent all backups, so a timeout leads to an incomplete one."""
    missing = [f"the latest rows of {table}" for table in progress.lagging]
    missing += map(describe_unapplied, progress.changing)
    if missing and now - (backup.started_at or now) < limits.catch_up:
        message = f"replica {backup.rid} waits for {', '.join(missing)}"
        return follow_on(backup.because(BackupReason.STARTED, message), limits.poll)
    sent = replace(backup.with_missing(missing), sent=True).because(BackupReason.STARTED)
    return act(BackupAction.SEND, BackupReason.STARTED, sent)


def silence(backup: Backup, limits: BackupLimits, now: datetime) -> BackupStep:
    since = backup.seen_at if backup.seen_at and backup.seen_at <= now else now
    message = f"replica {backup.rid} does not respond"
    if now - since >= limits.unreachable:
        return failure(backup, BackupReason.REPLICA_LOST, message, limits, now)
    quiet = replace(backup, seen_at=since).because(BackupReason.REPLICA_UNREACHABLE, message)
    return follow_on(quiet, limits.poll)


def finish(backup: Backup, progress: Progress, seen: BackupsSeen, now: datetime) -> Backup:
    retention = backup.retention or (seen.plan.retention if seen.plan else BackupPlan().retention)
    done = replace(
        backup,
        phase=BackupPhase.DONE,
        sent=True,
        seen_at=None,
        finished_at=now,
        expires_at=now + retention,
        files=progress.files,
        files_written=progress.files_written or progress.files,
        size_bytes=progress.size_bytes,
        total_bytes=progress.total_bytes,
    )
    return done.because(BackupReason.DONE).with_missing(())


def failure(
    backup: Backup, reason: BackupReason, message: str, limits: BackupLimits, now: datetime
) -> BackupStep:
    """Retry with increasing delays; the last failure is final."""
    broken = replace(backup, sent=False, seen_at=None, id="", files_written=0, files=0)
    if backup.attempt >= limits.attempts:
        given_up = replace(broken, phase=BackupPhase.FAILED, finished_at=now)
        text = f"{backup.attempt} attempts failed; last error: {message}"
        return act(BackupAction.FAIL, BackupReason.GAVE_UP, given_up.because(reason, text), text)
    wait = min(limits.first_retry * 2 ** (backup.attempt - 1), limits.longest_retry)
    again = replace(broken, phase=BackupPhase.PENDING, retry_at=now + wait)
    return act(BackupAction.FAIL, reason, again.because(reason, message), message)


def refusal(seen: BackupsSeen, now: datetime) -> BackupStep | None:
    for backup in waiting_backups(seen):
        if why := why_too_long(backup.retention, seen.expiry):
            refused = replace(backup, phase=BackupPhase.FAILED, finished_at=now)
            reason = BackupReason.GAVE_UP
            return act(BackupAction.FAIL, reason, refused.because(reason, why), why)
    return None


def begin(seen: BackupsSeen, now: datetime) -> BackupStep | None:
    """Starts one backup at a time, oldest first. Its operation ID is recorded before the statement
    is sent."""
    if running_backup(seen) is not None:
        return None
    for backup in waiting_backups(seen):
        if why_waits(backup, seen, now) or seen.place is None or seen.plan is None:
            continue
        base = choose_base(backup, seen.backups, seen.place, seen.limits, now)
        needed = backup.retention or scheduled_lifetime(seen.plan, seen.expiry)
        base = base if base and lasts_for(base, needed, seen.limits, now) else None
        attempt = backup.attempt + 1
        begun = replace(
            backup,
            phase=BackupPhase.RUNNING,
            attempt=attempt,
            id=f"{backup.folder}-{attempt}",
            rid=choose_replica(backup, seen.serving),
            sent=False,
            place=seen.place,
            path=f"{backup.folder}/{attempt}",
            type=BackupType.INCREMENTAL if base else BackupType.FULL,
            base=base.name if base else "",
            chain=base.chain + 1 if base else 1,
            started_at=now,
            finished_at=None,
            retry_at=None,
            seen_at=None,
        ).because(BackupReason.STARTED)
        return act(BackupAction.BEGIN, BackupReason.STARTED, begun)
    return None


def scheduled_lifetime(plan: BackupPlan, expiry: timedelta | None) -> timedelta:
    """A backup stays until the next one is as old as the retention. If the bucket cannot keep it
    that long, one backup a day is full, and not every one."""
    wanted = plan.retention + plan.period
    return min(wanted, expiry - DAY + plan.period / 2) if expiry else wanted


def choose_replica(backup: Backup, serving: Sequence[str]) -> str:
    """Prefers another replica after a failure."""
    return min(serving, key=lambda rid: (rid == backup.rid, rid))


def waiting_backups(seen: BackupsSeen) -> list[Backup]:
    return sorted((b for b in seen.backups if b.waits), key=lambda b: (b.created_at, b.name))


def why_waits(backup: Backup, seen: BackupsSeen, now: datetime) -> tuple[BackupReason, str] | None:
    """Returns why a pending backup cannot start yet. None of these reasons is a failure."""
    if seen.plan is None:
        return BackupReason.NO_WAREHOUSE, f"warehouse {backup.warehouse!r} does not exist"
    if seen.place is None:
        text = "neither the deployment nor the warehouse has a backup bucket"
        return BackupReason.NO_BUCKET, text
    if backup.retry_at is not None and now < backup.retry_at <= now + seen.limits.longest_retry:
        return BackupReason.BACKING_OFF, backup.message
    if seen.sleeping is not None and not seen.serving:
        return BackupReason.ASLEEP, "the primary is asleep and is being woken for this backup"
    if not seen.serving:
        return BackupReason.NO_REPLICA, "no replica of the primary is serving; it may be asleep"
    other = running_backup(seen)
    if other is not None:
        return (
            BackupReason.QUEUED,
            f"waiting for backup {other.name}: a warehouse runs one backup at a time",
        )
    return None


def schedule(seen: BackupsSeen, now: datetime) -> BackupStep | None:
    if seen.plan is None or seen.made_at is None or seen.place is None:
        return None
    if any(b.trigger is Trigger.SCHEDULE and (b.waits or b.running) for b in seen.backups):
        return None  # they would pile up behind a long backup, or while the primary is stopped
    due = next_due(seen.plan, seen.made_at, seen.backups, now)
    renewal = overdue_renewal(seen.backups, seen.limits, now)
    if due is None or (renewal is None and (due > now or is_covered(seen))):
        return None
    if renewal is not None and due > now:
        if any(b.waits or b.running or b.created_at >= renewal for b in seen.backups):
            return None
        due = now
    return BackupStep(action=BackupAction.SCHEDULE, reason=BackupReason.DUE, due=due)


def is_covered(seen: BackupsSeen) -> bool:
    """Checks whether a sleeping primary has not changed since its newest backup."""
    if seen.sleeping is None or seen.serving:
        return False
    begun = [b.started_at for b in seen.backups if b.done and not b.deleting and b.started_at]
    return max(begun, default=None) is not None and max(begun) >= seen.sleeping.unchanged_since


def wake(seen: BackupsSeen, now: datetime) -> BackupStep | None:
    """Wake the primary for a requested backup, or for a scheduled one if there is new data."""
    for backup in waiting_backups(seen):
        why = why_waits(backup, seen, now)
        if why is not None and why[0] is BackupReason.ASLEEP:
            poll = seen.limits.poll
            return BackupStep(
                action=BackupAction.WAKE, reason=why[0], backup=backup, look_again=poll
            )
    return None


def backups_to_update(seen: BackupsSeen, now: datetime) -> list[Backup]:
    """Backups whose recorded status is out of date."""
    found = []
    for backup in seen.backups:
        kept = why_kept(backup, seen.backups, seen.restoring) if backup.given_up else ""
        why = why_waits(backup, seen, now) if backup.waits else None
        if kept:
            found.append(backup.because(BackupReason.NEEDED, kept))
        elif why is not None and why[0] is not BackupReason.BACKING_OFF:
            found.append(backup.because(*why))
    return [
        told
        for told, before in ((t, b) for t in found for b in seen.backups if b.name == t.name)
        if (told.reason, told.message) != (before.reason, before.message)
    ]


def running_backup(seen: BackupsSeen) -> Backup | None:
    return next((backup for backup in seen.backups if backup.running), None)


def until_next(seen: BackupsSeen, now: datetime) -> timedelta:
    """Time until something is due, up to the usual interval."""
    moments = [b.retry_at for b in seen.backups if b.waits and b.retry_at]
    moments += [b.expires_at for b in seen.backups if b.done and b.expires_at]
    if seen.plan is not None and seen.made_at is not None:
        due = next_due(seen.plan, seen.made_at, seen.backups, now)
        moments += [due] if due is not None else []
    waits = [moment - now for moment in moments if moment > now]
    return max(min([*waits, seen.limits.look]), timedelta(seconds=1))


def act(
    action: BackupAction, reason: BackupReason, backup: Backup | None, message: str = ""
) -> BackupStep:
    return BackupStep(action=action, reason=reason, backup=backup, message=message)


def follow_on(backup: Backup, look_again: timedelta) -> BackupStep:
    return BackupStep(
        action=BackupAction.FOLLOW, reason=backup.reason, backup=backup, look_again=look_again
    )
