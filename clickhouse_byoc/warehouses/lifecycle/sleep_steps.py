"""Put a service to sleep, and handle wake requests on the way: Running, Quiescing, Stopping, Idle.

Waking needs no steps of its own: a service that is no longer asleep starts its replicas.
"""

from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.service_status import IdleMemory, Phase, State
from clickhouse_byoc.scaling.idling import Awake
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.selection import capacity, rids
from clickhouse_byoc.scaling.steps import Action, Reason, Step
from clickhouse_byoc.warehouses.lifecycle.phases import running_phase
from clickhouse_byoc.warehouses.lifecycle.steps import act, halt, wait

AT_ONCE = timedelta(0)
FOR_GOOD = frozenset({Awake.IDLING_OFF, Awake.PRIMARY_OF_SECONDARIES, Awake.PIPE_RUNNING})
"""Reasons for which a sleeping service wakes without a request."""
TEMPORARY = frozenset(
    {Awake.OPERATION_IN_FLIGHT, Awake.BACKUP_RUNNING, Awake.QUERIES_RUNNING, Awake.UNKNOWN}
)
"""Reasons to stay awake that may end without an event."""
PRIMARY_FIRST = timedelta(minutes=5)
"""A secondary waits this long for its primary to wake, then serves the data it has."""


@dataclass(frozen=True, kw_only=True)
class Rest:
    """Input for sleep decisions."""

    memory: IdleMemory = field(default_factory=IdleMemory)
    awake: Awake | None = Awake.IDLING_OFF
    """Why the service stays awake; None if it may sleep."""
    called: bool = False
    unchanged_since: datetime | None = None
    """A time after the last write of a service that falls asleep, if one is known."""
    users: frozenset[str] = frozenset()
    """Users whose queries keep it awake."""
    primary_asleep: bool = False
    waking_for: timedelta = timedelta(0)


def rest_step(
    seen: ObservedReplicas, rest: Rest, previous: Phase | None
) -> tuple[Step, Phase] | None:
    """Returns None if the service is awake or has to wake up."""
    if rest.called or rest.awake in FOR_GOOD:
        return None
    if previous is Phase.RUNNING and running_phase(seen, previous) is Phase.RUNNING:
        return quiesce(seen, rest) if rest.awake is None else None
    if previous is Phase.QUIESCING:
        return quiesce(seen, rest)
    return go_to_sleep(seen, rest) if rest.memory.sleep else None


def quiesce(seen: ObservedReplicas, rest: Rest) -> tuple[Step, Phase] | None:
    """Stop new merges and flush the logs. Only then is it certain that there are no clients."""
    if rest.awake not in (None, Awake.MERGES_RUNNING):
        return None
    loud = rids(seen.replicas, lambda r: not r.quieted)
    if loud:
        return act(Action.QUIESCE, Reason.QUIET, loud), Phase.QUIESCING
    if rest.awake is Awake.MERGES_RUNNING:
        soon = seen.limits.look_soon
        return wait(Reason.QUIESCING, "waiting for merges to finish", soon), Phase.QUIESCING
    return wait(Reason.QUIET, look_again=AT_ONCE), Phase.STOPPING


def go_to_sleep(seen: ObservedReplicas, rest: Rest) -> tuple[Step, Phase] | None:
    """Clients are already routed to the activator. A client that connected earlier wakes the
    service again."""
    if rest.awake is not None and all(answers(replica) for replica in seen.replicas):
        return None
    step = halt(seen.replicas, Reason.QUIET, seen.limits.look_soon)
    return (step, Phase.STOPPING) if step else (wait(Reason.IDLE), Phase.IDLE)


def answers(replica: ReplicaSeen) -> bool:
    return not replica.stopped and replica.pod is PodPhase.READY


def resume(seen: ObservedReplicas, step: Step) -> Step:
    """Restart merges on replicas where they were stopped, when nothing more urgent is pending."""
    quieted = rids(seen.replicas, lambda r: r.quieted and r.probe is not None)
    if step.acts or not quieted:
        return step
    return Step(action=Action.RESUME, reason=Reason.CALLED_BACK, state=step.state, rids=quieted)


def follow_sleep_request(seen: ObservedReplicas, rest: Rest, step: Step) -> Step:
    """A user waits for the service to sleep, so check again soon if it cannot sleep yet."""
    if step.acts or rest.memory.asked_to_sleep_at is None or rest.awake not in TEMPORARY:
        return step
    return replace(step, look_again=min(step.look_again, seen.limits.look_soon))


def wait_for_primary(seen: ObservedReplicas, rest: Rest) -> Step | None:
    """Replicas fetch missing data from the primary, so it has to wake first."""
    stopped = rids(seen.replicas, lambda r: r.stopped)
    if not (rest.primary_asleep and stopped) or rest.waking_for >= PRIMARY_FIRST:
        return None
    return Step(
        action=Action.WAIT,
        reason=Reason.PRIMARY_ASLEEP,
        state=State.START,
        message="waiting for the primary of the warehouse to wake up",
        look_again=seen.limits.look_soon,
    )


def wait_for_quorum(seen: ObservedReplicas, step: Step, quorum: int, now: datetime) -> Step:
    """Keeps the clients of a waking service waiting until `quorum` replicas can store their
    inserts. If they take too long, at least the reads are answered."""
    if step.action is not Action.SERVE or capacity(seen):
        return step
    probes = [r.probe for r in seen.replicas if r.usable and r.probe]
    if sum(not (each.keeper_lost or each.readonly_tables) for each in probes) >= quorum:
        return step
    first = min((r.ready_at for r in seen.replicas if r.usable and r.ready_at), default=None)
    if first is None or now - first >= seen.limits.wait_for_quorum:
        return step
    return Step(
        action=Action.WAIT,
        reason=Reason.STARTING,
        state=State.START,
        message="waiting for another replica, which inserts need",
        look_again=seen.limits.look_soon,
    )
