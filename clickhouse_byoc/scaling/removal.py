"""Rules that drain replicas, prove that no data is lost, and remove them."""

from dataclasses import replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.scaling.creation import wait_for
from clickhouse_byoc.scaling.database_changes import can_share
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.selection import (
    capacity,
    matching_replicas,
    replicas_to_keep,
    rids,
    stale_replicas,
    surplus,
)
from clickhouse_byoc.scaling.steps import Action, Reason, Step


def fence(seen: ObservedReplicas, now: datetime) -> Step | None:
    """Draining and condemned replicas never serve, whatever the label on their pod says."""
    leaking = rids(seen.replicas, lambda r: r.serving and not r.staying)
    if not leaking:
        return None
    return Step(action=Action.UNSERVE, reason=Reason.LEAVING, state=State.DRAIN, rids=leaking)


def undrain(seen: ObservedReplicas, now: datetime) -> Step | None:
    draining = [r for r in seen.replicas if r.draining]
    wanted_again = [r for r in draining if r.spec_hash == seen.wanted.spec_hash]
    missing = seen.wanted.replicas - len(matching_replicas(seen))
    if missing > 0 and wanted_again and not seen.backing_off(now):
        return Step(
            action=Action.UNDRAIN,
            reason=Reason.WANTED_AGAIN,
            state=State.ADMIT,
            rids=rids(wanted_again[:missing]),
        )
    lost = seen.wanted.replicas - capacity(seen)
    able = [r for r in draining if seen.synced(r) and not r.soaking_failed]
    if lost > 0 and able:
        return Step(
            action=Action.UNDRAIN,
            reason=Reason.CAPACITY_LOST,
            state=State.ADMIT,
            rids=rids(able[:lost]),
        )
    return None


def drain(seen: ObservedReplicas, now: datetime) -> Step | None:
    """Drain old replicas once every new one is up and has soaked. Drain surplus replicas at
    once."""
    old, extra = stale_replicas(seen), surplus(seen)
    if not old:
        return drain_step(seen, Reason.SURPLUS, extra) if extra else None
    kept = replicas_to_keep(seen)
    if len(kept) < seen.wanted.replicas or not all(r.up for r in kept):
        return None
    remaining = max(soak_left(seen, replica, now) for replica in kept)
    if remaining > timedelta(0):
        return Step(
            action=Action.WAIT,
            reason=Reason.SOAKING,
            state=State.ADMIT,
            look_again=remaining,
        )
    return drain_step(seen, Reason.REPLACED, [*old, *extra])


def drain_step(seen: ObservedReplicas, reason: Reason, leaving: list[ReplicaSeen]) -> Step:
    for replica in leaving:
        if replica.slot is not None:
            used = replace(replica, detail="its clients have yet to move")
            return wait_for(used, State.ADMIT, Reason.MOVING_CLIENTS, seen.limits.look_soon)
    return Step(action=Action.DRAIN, reason=reason, state=State.DRAIN, rids=rids(leaving))


def soak_left(seen: ObservedReplicas, replica: ReplicaSeen, now: datetime) -> timedelta:
    if replica.served_at is None:
        return seen.limits.soak
    return replica.served_at + seen.limits.soak - now


def release(seen: ObservedReplicas, now: datetime) -> Step | None:
    """Wait until drained replicas have no connections, then until the others hold all their
    data."""
    return next_drain_step(seen, [r for r in seen.replicas if r.draining], now)


def next_drain_step(
    seen: ObservedReplicas, draining: list[ReplicaSeen], now: datetime
) -> Step | None:
    """Condemn replicas that can be removed at once; handle the others together, or wait for
    them."""
    holds = {replica.rid: why_held(seen, replica, now) for replica in draining}
    done = tuple(rid for rid, hold in holds.items() if hold is None)
    if done:
        return Step(
            action=Action.CONDEMN,
            reason=Reason.PARTS_HELD_BY_SURVIVORS,
            state=State.REMOVE,
            rids=done,
        )
    steps = [hold for hold in holds.values() if hold is not None]
    for step in steps:
        if step.acts:
            alike = [other.rids[0] for other in steps if other.action is step.action]
            return replace(step, rids=tuple(alike))
    return steps[0] if steps else None


def why_held(seen: ObservedReplicas, replica: ReplicaSeen, now: datetime) -> Step | None:
    """Returns why a drained replica cannot be removed yet; None once nothing would be lost."""
    if replica.abandoned:
        return None
    if not replica.severed:
        return restart_to_close_connections(seen, replica, now)
    if replica.stopped:
        return restart_drain(seen, replica)
    if replica.probe is None:
        return wait_for(replica, State.SYNC_OUT, Reason.STARTING, seen.limits.look_soon)
    if replica.probe.backups:
        return wait_for(replica, State.DRAIN, Reason.BACKUP_RUNNING, seen.limits.look_soon)
    if can_share(seen, replica, now):
        return hand_over(replica, Action.SHARE_DATABASES, Reason.DATABASE_LOCAL)
    if not replica.survivors_hold_all:
        return wait_for_proof(seen, replica, State.SYNC_OUT, now)
    if replica.databases_left:
        return hand_over(replica, Action.CARRY_DATABASES, Reason.DATABASES_LEFT)
    return hand_over(replica, Action.CARRY_LOGS, Reason.LOGS_LEFT) if replica.logs_left else None


def wait_for_proof(
    seen: ObservedReplicas, replica: ReplicaSeen, state: State, now: datetime
) -> Step:
    """The other replicas always need a short time to fetch its last parts."""
    began = max(filter(None, (replica.draining_since, replica.ready_at)), default=now)
    step = wait_for(replica, state, Reason.PARTS_NOT_PROVEN, seen.limits.look_soon)
    return replace(step, expected=now - began < seen.limits.hand_over)


def hand_over(replica: ReplicaSeen, action: Action, reason: Reason) -> Step:
    names = ", ".join(replica.databases_left) if action is Action.CARRY_DATABASES else ""
    message = f"replica {replica.rid}: copying the definitions of {names}" if names else ""
    return Step(
        action=action, reason=reason, state=State.SYNC_OUT, rids=(replica.rid,), message=message
    )


def restart_to_close_connections(
    seen: ObservedReplicas, replica: ReplicaSeen, now: datetime
) -> Step | None:
    """Restart the server before the final check. Existing connections could insert at any time, so
    its data is only final after an orderly shutdown and restart."""
    assert replica.draining_since is not None
    soon = seen.limits.look_soon
    drained_for = now - replica.draining_since
    settled_for = drained_for - seen.limits.settle
    if settled_for < timedelta(0):
        return wait_for(replica, State.DRAIN, Reason.QUERIES_RUNNING, -settled_for)
    probe = replica.probe
    if replica.stopped:
        return restart_drain(seen, replica)
    if probe is not None and probe.backups:
        return wait_for(replica, State.DRAIN, Reason.BACKUP_RUNNING, soon)
    older = probe is None or (not probe.quiet and probe.oldest_query > settled_for)
    if older and drained_for < seen.limits.drain:
        return wait_for(replica, State.DRAIN, Reason.QUERIES_RUNNING, soon)
    if replica.survivors_hold_all is False:
        return wait_for_proof(seen, replica, State.DRAIN, now)
    return Step(
        action=Action.STOP,
        reason=Reason.CONNECTIONS_LEFT,
        state=State.DRAIN,
        rids=(replica.rid,),
    )


def restart_drain(seen: ObservedReplicas, replica: ReplicaSeen) -> Step:
    if replica.pod is not PodPhase.ABSENT:
        return wait_for(replica, State.DRAIN, Reason.POD_ENDING, seen.limits.look_soon)
    return Step(
        action=Action.START,
        reason=Reason.CONNECTIONS_CLOSED,
        state=State.SYNC_OUT,
        rids=(replica.rid,),
    )


def remove(seen: ObservedReplicas, now: datetime) -> Step | None:
    condemned = [r for r in seen.replicas if r.removing]
    return next_removal(condemned, seen.limits.look_soon)


def next_removal(condemned: list[ReplicaSeen], look_again: timedelta) -> Step | None:
    """Detach from the databases, stop, and delete the objects once the pod is gone. A replica that
    has received data since it was condemned stays, or starts again, until the others have it."""
    held = [r for r in condemned if r.whole and r.survivors_hold_all is False]
    needed = rids(held, lambda r: r.stopped and r.pod is PodPhase.ABSENT)
    if needed:
        return removal(Action.START, Reason.PARTS_NOT_PROVEN, needed)
    step = free_removal([r for r in condemned if r not in held], look_again)
    if held and (step is None or not step.acts):
        return wait_for(held[0], State.REMOVE, Reason.PARTS_NOT_PROVEN, look_again)
    return step


def free_removal(condemned: list[ReplicaSeen], look_again: timedelta) -> Step | None:
    for replica in condemned:
        if replica.databases_left:
            return hand_over(replica, Action.CARRY_DATABASES, Reason.DATABASES_LEFT)
    leaving = rids(condemned, can_leave)
    if leaving:
        return removal(Action.LEAVE, Reason.LEAVING, leaving)
    running = rids(condemned, lambda r: r.whole and not r.stopped)
    if running:
        return removal(Action.STOP, Reason.STOPPING, running)
    gone = rids(condemned, lambda r: r.pod is PodPhase.ABSENT)
    if gone:
        return removal(Action.DELETE, Reason.GONE, gone)
    if not condemned:
        return None
    return Step(
        action=Action.WAIT,
        reason=Reason.POD_ENDING,
        state=State.REMOVE,
        rids=rids(condemned),
        look_again=look_again,
    )


def can_leave(replica: ReplicaSeen) -> bool:
    probe = replica.probe
    return (
        replica.whole
        and not replica.stopped
        and replica.pod is PodPhase.READY
        and probe is not None
        and (probe.joined or bool(probe.databases))
        and not probe.keeper_lost
    )


def removal(action: Action, reason: Reason, leaving: tuple[str, ...]) -> Step:
    return Step(action=action, reason=reason, state=State.REMOVE, rids=leaving)
