"""Replicas that only a new release has outdated are replaced in the maintenance window."""

from dataclasses import replace
from datetime import datetime

from clickhouse_byoc.contract.releases import Window
from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.scaling.replicas import ObservedReplicas, ReplicaSeen
from clickhouse_byoc.scaling.steps import Reason


def is_outdated(seen: ObservedReplicas, replica: ReplicaSeen) -> bool:
    """Checks whether the replica is as users requested, but an earlier release defined it."""
    wanted = seen.wanted
    as_requested = bool(wanted.request) and replica.request == wanted.request
    return as_requested and replica.spec_hash != wanted.spec_hash


def is_due(seen: ObservedReplicas, window: Window, now: datetime) -> bool:
    """An attempt that has begun continues after the window closes. If it fails or waits for a
    user, the next one waits for the window again, unless there is no next one."""
    if window.is_open(now):
        return True
    op = seen.op
    if op is None or not op.renews or op.target_hash != seen.wanted.spec_hash:
        return False
    if op.reason is Reason.DETACHED_DATA:
        return False
    return op.state not in (State.ABORT, State.FAILED) or seen.given_up


def defer(seen: ObservedReplicas) -> ObservedReplicas:
    """Outdated replicas count as wanted ones. A replica that is added meanwhile gets the new
    definition, because a release can only create its own."""
    replicas = tuple(
        replace(r, spec_hash=seen.wanted.spec_hash, deferred=True) if is_outdated(seen, r) else r
        for r in seen.replicas
    )
    return replace(seen, replicas=replicas)


def renews(seen: ObservedReplicas) -> bool:
    return any(is_outdated(seen, r) for r in seen.replicas)


def deferred_replicas(seen: ObservedReplicas) -> list[ReplicaSeen]:
    return [r for r in seen.replicas if r.staying and r.deferred]
