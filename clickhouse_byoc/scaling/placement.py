"""Choose the replicas that get a service's clients, and moves that disturb as few as possible."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from clickhouse_byoc.contract.routing import Placement, Routing
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen, describe_lag
from clickhouse_byoc.scaling.selection import replicas_to_keep, rids


@dataclass(frozen=True, kw_only=True)
class Takeover:
    """A replica is to get clients whose earlier replicas cannot be asked what they have."""

    sources: tuple[str, ...]
    """The replicas that may have had these clients."""
    own: tuple[str, ...]
    """All replicas of the service."""
    overdue: bool = False
    """The sources have had their time to return."""

    def awaits_part(self, origin: str, holders: Mapping[str, bool]) -> bool:
        """Checks whether clients wait for a part even when overdue. `holders` says whether each
        replica that has it is running. If two have had it, it may be an insert with a quorum. Its
        origin is one of them, even if that replica has been discarded."""
        had_it = {*holders, origin} - {""}
        was_confirmed = bool(holders) and len(had_it) > 1 and origin in ("", *self.own)
        return any(holders.values()) or was_confirmed


def with_slots(
    replicas: Iterable[ReplicaSeen], placement: Placement | None
) -> tuple[ReplicaSeen, ...]:
    slots = placement.slots if placement else ()
    return tuple(replace(r, slot=slots.index(r.rid)) if r.rid in slots else r for r in replicas)


def gets_clients(replica: ReplicaSeen) -> bool:
    """This is the ingress's view, which one slow answer to a probe does not change."""
    return replica.serving and replica.pod is PodPhase.READY


def wanted_slots(seen: ObservedReplicas, placement: Placement, routing: Routing) -> tuple[str, ...]:
    """Old replicas keep their clients until all new ones serve."""
    kept = rids(replicas_to_keep(seen), gets_clients)
    able = kept if len(kept) == seen.wanted.replicas else rids(seen.replicas, gets_clients)
    uses_all = routing is Routing.CLIENT and not is_calm_since_waking(seen, placement)
    if uses_all and set(able) == set(placement.slots):
        return placement.slots
    count = len(able) if uses_all else 1
    staying = {placement.slots.index(rid): rid for rid in placement.slots[:count] if rid in able}
    others = iter(sorted(set(able) - set(staying.values())))
    return tuple(staying.get(slot) or next(others) for slot in range(count))


def is_calm_since_waking(seen: ObservedReplicas, placement: Placement) -> bool:
    """The activator does not know the addresses of clients, so it gives all to one replica. A move
    would end their sessions, which is worthwhile only once queries compete or replicas change."""
    slept_at = placement.slept_at
    return slept_at is not None and not any(
        (r.admitted_at and r.admitted_at > slept_at) or (r.probe and r.probe.user_queries > 1)
        for r in seen.replicas
        if placement.slots
    )


def sources_of(seen: ObservedReplicas, placement: Placement) -> list[ReplicaSeen]:
    """Returns the replicas that lose clients in the move."""
    assert placement.move is not None
    if placement.routing is Routing.SPREAD and placement.move.routing is not Routing.SPREAD:
        return [r for r in seen.replicas if r.holds_data]
    losing = {rid for slot, rid in enumerate(placement.slots) if placement.moves(slot)}
    return [r for r in seen.replicas if r.rid in losing]


def targets_of(placement: Placement) -> list[str]:
    """Returns the replicas that may gain clients in the move."""
    assert placement.move is not None
    return sorted({rid for slot, rid in enumerate(placement.move.slots) if placement.moves(slot)})


def loses_cluster_address(placement: Placement, rid: str) -> bool:
    """Checks whether the replica may have connections that no proxy can lead elsewhere, and must
    not keep them. HTTP is closed only then, because each such connection fails one request."""
    after = placement.move or placement
    if after.routing is Routing.SPREAD or rid in after.slots[:1]:
        return False
    return rid not in placement.slots or placement.slots.index(rid) == 0


def why_not_ready(seen: ObservedReplicas, target: ReplicaSeen, sources: list[ReplicaSeen]) -> str:
    """Describes what the probes show the target to lack; empty if nothing."""
    if (lag := describe_lag(target, seen.limits)) or target.probe is None:
        return f"replica {target.rid} is {lag}"
    for source in sources:
        if source.probe is None or source is target:
            continue
        refused = source.not_shared
        hopeless = refused.databases if refused and not refused.passing else ()
        differing = set(source.probe.databases) ^ set(target.probe.databases)
        names = {*source.probe.local_databases, *dict(differing)} - set(hopeless)
        if names:
            return f"database {min(names)} is not the same on replica {target.rid} yet"
    return ""
