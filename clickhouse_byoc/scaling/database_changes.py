"""Rules for databases that users create, drop or rename on one replica instead of on all."""

from dataclasses import replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.scaling.replicas import DatabaseChanges, ObservedReplicas, ReplicaSeen
from clickhouse_byoc.scaling.selection import rids
from clickhouse_byoc.scaling.steps import Action, Reason, Step

SHORT_QUERY = timedelta(seconds=1)
"""Sharing a database waits this long for running queries, and does not start beside longer ones."""


def record_changes(seen: ObservedReplicas, now: datetime) -> Step | None:
    """This runs before any replica follows the catalog, stops, or gets a missing database again."""
    for replica in seen.replicas:
        if made := replica.database_plan.made:
            return step_on(seen, replica, Action.RECORD_DATABASE_CHANGES, reason_of(made))
    return None


def follow_catalog(seen: ObservedReplicas, now: datetime) -> Step | None:
    for replica in seen.replicas:
        if due := replica.database_plan.due:
            reason = reason_of(due)
            drops = reason is Reason.DATABASE_DROPPED
            action = Action.DROP_DATABASES if drops else Action.RENAME_DATABASES
            return step_on(seen, replica, action, reason)
    return None


def step_on(seen: ObservedReplicas, replica: ReplicaSeen, action: Action, reason: Reason) -> Step:
    state = seen.op.state if seen.op else State.DONE
    return Step(action=action, reason=reason, state=state, rids=(replica.rid,))


def reason_of(changes: DatabaseChanges) -> Reason:
    drops = any(name is None for _, name in changes)
    return Reason.DATABASE_DROPPED if drops else Reason.DATABASE_RENAMED


def share_before_serving(seen: ObservedReplicas, now: datetime) -> Step | None:
    """A replica that wakes up may have an empty original of a database that is shared by now."""
    back = [r for r in seen.replicas if r.staying and not r.serving and not r.fresh]
    sharing = rids(back, lambda r: can_share(seen, r, now))[:1]
    if not sharing:
        return None
    return Step(
        action=Action.SHARE_DATABASES, reason=Reason.DATABASE_LOCAL, state=State.SYNC, rids=sharing
    )


def drop_broken_tables(seen: ObservedReplicas, now: datetime) -> Step | None:
    """A replica that never had clients only has copies of the dropped tables. On others, they may
    hold the last copy of rows, so the user decides."""
    new = rids(seen.replicas, lambda r: r.staying and r.admitted_at is None and can_drop_broken(r))
    if not new:
        return None
    return Step(
        action=Action.DROP_BROKEN_TABLES, reason=Reason.BROKEN_TABLES, state=State.SYNC, rids=new
    )


def can_drop_broken(replica: ReplicaSeen) -> bool:
    probe = replica.probe
    if probe is None or probe.keeper_lost or probe.incomplete_databases:
        return False
    return bool(probe.broken_tables_in)


def tidy(seen: ObservedReplicas, step: Step, now: datetime) -> Step:
    """Share and record databases when nothing more urgent is pending.

    Only one replica shares at a time, because two may have created the same database.
    """
    staying = [r for r in seen.replicas if r.up and r.staying]
    sharing = rids(staying, lambda r: can_share(seen, r, now))[:1]
    changed = rids(seen.replicas, lambda r: r.database_plan.settled and r.database_plan.unrecorded)
    if step.acts:
        return step
    if not (sharing or changed):
        again = any(r.not_shared and r.not_shared.passing and has_local(r) for r in staying)
        soon = min(step.look_again, seen.limits.share_soon)
        return replace(step, look_again=soon) if again else step
    if sharing:
        action, reason = Action.SHARE_DATABASES, Reason.DATABASE_LOCAL
    else:
        action, reason = Action.NOTE_DATABASES, Reason.DATABASES_CHANGED
    return Step(action=action, reason=reason, state=step.state, rids=sharing or changed)


def has_local(replica: ReplicaSeen) -> bool:
    return replica.probe is not None and bool(replica.probe.local_databases)


def can_share(seen: ObservedReplicas, replica: ReplicaSeen, now: datetime) -> bool:
    probe, before = replica.probe, replica.not_shared
    if probe is None or not probe.local_databases or probe.keeper_lost or not probe.joined:
        return False
    brief = probe.oldest_query < SHORT_QUERY and not probe.backups
    if not (probe.quiet or brief) or not replica.database_plan.settled:
        return False
    if before is None or set(before.databases) != set(probe.local_databases):
        return True
    pause = seen.limits.share_soon if before.passing else seen.limits.share_again
    return now - before.tried_at >= pause
