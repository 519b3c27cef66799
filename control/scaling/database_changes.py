"""Rules for databases that users create or drop on one replica instead of on all of them."""

from datetime import datetime

from control.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen
from control.scaling.selection import rids
from control.scaling.steps import Action, Reason, State, Step


def follow_drop(seen: ObservedReplicas, now: datetime) -> Step | None:
    """Drop the database everywhere before its absence on one replica counts as missing data."""
    dropping = rids(seen.replicas, lambda r: r.staying and r.dropped_databases)
    if not dropping:
        return None
    state = seen.op.state if seen.op else State.DONE
    return Step(
        action=Action.DROP_DATABASES, reason=Reason.DATABASE_DROPPED, state=state, rids=dropping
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
    changed = rids(staying, has_changed)
    if step.acts or not (sharing or changed):
        return step
    if sharing:
        action, reason = Action.SHARE_DATABASES, Reason.DATABASE_LOCAL
    else:
        action, reason = Action.NOTE_DATABASES, Reason.DATABASES_CHANGED
    return Step(action=action, reason=reason, state=step.state, rids=sharing or changed)


def can_share(seen: ObservedReplicas, replica: ReplicaSeen, now: datetime) -> bool:
    probe, before = replica.probe, replica.not_shared
    if probe is None or not probe.local_databases or not probe.quiet or probe.keeper_lost:
        return False
    if before is None or set(before.databases) != set(probe.local_databases):
        return True
    return now - before.tried_at >= seen.limits.share_again


def has_changed(replica: ReplicaSeen) -> bool:
    """A drop is only detected for databases that the replica is known to have had."""
    probe = replica.probe
    if probe is None or probe.lacks or replica.pod is not PodPhase.READY:
        return False
    return set(probe.databases) != set(replica.known_databases)
