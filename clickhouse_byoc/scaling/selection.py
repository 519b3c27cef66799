"""Select the replicas that match the wanted state, those to keep, and the surplus."""

import math
from collections.abc import Callable, Iterable

from clickhouse_byoc.scaling.replicas import ObservedReplicas, ReplicaSeen

MIN_REDUNDANT = 2


def matching_replicas(seen: ObservedReplicas) -> list[ReplicaSeen]:
    """Replicas that are not being removed and match the wanted spec, best first."""
    same = [r for r in seen.replicas if r.staying and r.spec_hash == seen.wanted.spec_hash]
    return sorted(same, key=keep_priority)


def keep_priority(replica: ReplicaSeen) -> tuple[bool, bool, bool, float, int, int, str, str]:
    """Sort key, best first: admitted, up, of this release, with clients, least behind, oldest."""
    return (
        replica.admitted_at is None,
        not replica.up,
        replica.deferred,
        math.inf if replica.slot is None else replica.slot,
        -replica.copied_bytes,
        replica.backlog,
        replica.created_at.isoformat(),
        replica.rid,
    )


def replicas_to_keep(seen: ObservedReplicas) -> list[ReplicaSeen]:
    return matching_replicas(seen)[: seen.wanted.replicas]


def surplus(seen: ObservedReplicas) -> list[ReplicaSeen]:
    return matching_replicas(seen)[seen.wanted.replicas :]


def stale_replicas(seen: ObservedReplicas) -> list[ReplicaSeen]:
    """Replicas that are not being removed but have an outdated spec, best first."""
    other = [r for r in seen.replicas if r.staying and r.spec_hash != seen.wanted.spec_hash]
    return sorted(other, key=keep_priority)


def able_to_wait(seen: ObservedReplicas) -> list[ReplicaSeen]:
    """Returns the outdated replicas that still have all clients. There are none if they are too few
    or one is down: then the service needs new replicas."""
    old = [r for r in stale_replicas(seen) if r.admitted_at]
    healthy = len(old) >= min(seen.wanted.replicas, MIN_REDUNDANT) and all(r.up for r in old)
    return old if healthy and all(r.fresh for r in matching_replicas(seen)) else []


def capacity(seen: ObservedReplicas) -> int:
    return sum(r.up for r in seen.replicas if r.staying)


def rids(
    replicas: Iterable[ReplicaSeen], test: Callable[[ReplicaSeen], object] = bool
) -> tuple[str, ...]:
    return tuple(replica.rid for replica in replicas if test(replica))
