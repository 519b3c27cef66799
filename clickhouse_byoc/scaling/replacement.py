"""Make-before-break replacement: choose the next step from the existing to the wanted replicas.

Each rule depends only on the observed state, so a restarted controller can continue, and a new
request needs no queue of intermediate targets. Until the first replica that had clients is
condemned, every failure falls back to the old capacity.
"""

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.scaling import creation, database_changes, removal, repair, seeding, serving
from clickhouse_byoc.scaling.renewal import deferred_replicas, renews
from clickhouse_byoc.scaling.replicas import ObservedReplicas
from clickhouse_byoc.scaling.selection import matching_replicas
from clickhouse_byoc.scaling.steps import Action, Operation, Reason, Step
from clickhouse_byoc.scaling.time_limits import Limits

Rule = Callable[[ObservedReplicas, datetime], Step | None]

RULES: tuple[Rule, ...] = (
    removal.fence,
    removal.undrain,
    creation.discard,
    repair.discard_emptied,
    seeding.discard_seed,
    creation.start_stopped,
    database_changes.share_before_serving,
    serving.readmit,
    serving.serve_best,
    database_changes.drop_broken_tables,
    creation.admit,
    creation.send_back,
    serving.withdraw,
    serving.review,
    repair.redefine,
    repair.repair_start,
    creation.create_replica,
    seeding.pack_seed,
    seeding.register_seed,
    database_changes.record_changes,
    database_changes.follow_catalog,
    creation.join,
    serving.measure_leaving_replicas,
    creation.progress,
    seeding.verify_seed,
    removal.drain,
    removal.release,
    removal.remove,
    serving.await_review,
)
AFTER_COPYING = frozenset({Reason.SYNC_STUCK, Reason.SOAK_FAILED})
GIVEN_UP = (
    "given up after {tries} attempts: remove the cause, then restart the service or request another"
    " change"
)


def next_step(seen: ObservedReplicas, now: datetime) -> Step:
    """The first rule with something to do; otherwise the first with something to wait for."""
    waits: list[Step] = []
    for rule in RULES:
        step = rule(seen, now)
        if step is not None and step.action is not Action.WAIT:
            return step
        if step is not None:
            waits.append(step)
    if not waits:
        return Step(
            action=Action.WAIT,
            reason=Reason.STEADY,
            state=State.DONE,
            look_again=seen.limits.look_again,
        )
    return replace(waits[0], look_again=min(wait.look_again for wait in waits))


def record(seen: ObservedReplicas, step: Step, now: datetime) -> Operation | None:
    """State of the operation after this step; None before the first operation."""
    op = seen.op
    if op is None and step.state is State.DONE:
        return None
    if (
        op is None
        or not op.aims_at(seen.wanted)
        or (op.state is State.DONE and step.action is Action.MAKE)
    ):
        op = begin_operation(seen, now)
    failure = seeding.seed_failure(seen, step) or op.seed_failure
    op = replace(op, renews=renews(seen), seed_failure=failure)
    if step.action is Action.ABORT:
        return abort_operation(op, step, seen, now)
    if seen.backing_off(now) and step.state is not State.DONE:
        undoing = step.acts or any(r.removing for r in seen.replicas)
        return with_state(op, State.ABORT if undoing else State.FAILED, now)
    op = with_state(op, step.state, now)
    if step.state is State.DONE:
        finished = op.finished or now
        return replace(
            op,
            reason=step.reason,
            message="",
            failures=0,
            seed_failure="",
            costly_failures=op.costly_failures if deferred_replicas(seen) else 0,
            retry_at=None,
            finished=finished,
        )
    return replace(op, reason=step.reason, message=step.message, finished=None)


def begin_operation(seen: ObservedReplicas, now: datetime) -> Operation:
    """Attempts in earlier maintenance windows count."""
    wanted, before = seen.wanted, seen.op
    return Operation(
        id=f"{wanted.spec_hash[:6]}-{wanted.replicas}-{int(now.timestamp()):x}",
        target_hash=wanted.spec_hash,
        target_replicas=wanted.replicas,
        state=State.MAKE,
        since=now,
        started=now,
        costly_failures=before.costly_failures if before and before.aims_at(wanted) else 0,
    )


def with_state(op: Operation, state: State, now: datetime) -> Operation:
    return op if op.state is state else replace(op, state=state, since=now)


def abort_operation(op: Operation, step: Step, seen: ObservedReplicas, now: datetime) -> Operation:
    limits = seen.limits
    failures, costly = op.failures + 1, op.costly_failures + is_costly(step, seen)
    again = costly < limits.costly_tries
    return replace(
        with_state(op, State.ABORT, now),
        reason=step.reason,
        message=step.message if again else f"{step.message}; {GIVEN_UP.format(tries=costly)}",
        failures=failures,
        costly_failures=costly,
        retry_at=now + backoff(failures, limits) if again else None,
        finished=None,
    )


def is_costly(step: Step, seen: ObservedReplicas) -> bool:
    """Other attempts, such as those that find no node, are repeated until they succeed."""
    copied = sum(replica.copied_bytes for replica in matching_replicas(seen) if replica.fresh)
    return step.reason in AFTER_COPYING or copied >= seen.limits.costly_bytes


def backoff(failures: int, limits: Limits) -> timedelta:
    doubled: timedelta = limits.first_backoff * 2 ** min(failures - 1, 16)
    return min(doubled, limits.longest_backoff)
