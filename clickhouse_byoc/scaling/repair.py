"""Rules for replicas that have lost objects or their volume, or that their owner gives up."""

from dataclasses import replace
from datetime import datetime

from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.scaling.database_changes import step_on
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen, StartRepair
from clickhouse_byoc.scaling.serving import has_all_tables
from clickhouse_byoc.scaling.steps import Action, Reason, Step

OUTDATED = "-outdated"
"""Suffix of the hash of a replica that differs from the definition with that hash."""


def rebuild(seen: ObservedReplicas) -> Step | None:
    """The volume is the replica, so whatever is missing around it is created again."""
    for replica in seen.replicas:
        if replica.rebuildable and not replica.whole:
            step = step_on(seen, replica, Action.REBUILD, Reason.OBJECTS_DELETED)
            why = f"objects of replica {replica.rid} were deleted, and are created again"
            return replace(step, message=why)
    return None


def redefine(seen: ObservedReplicas, now: datetime) -> Step | None:
    """A replica that cannot start is usually replaced. That needs another one to copy from, and
    needs it to start once more. Failing that, it gets the wanted definition on its own volume."""
    for replica in seen.replicas:
        stuck = replica.trouble and (replica.draining or not seen.has_source)
        differs = replica.spec_hash.removesuffix(OUTDATED) != seen.wanted.spec_hash
        intact = replica.holds_data and replica.rebuildable
        if stuck and differs and intact and not (seen.wanted.problem or seen.backing_off(now)):
            step = step_on(seen, replica, Action.REBUILD, Reason.CANNOT_START)
            why = f"replica {replica.rid} does not start, so it gets the present definition"
            return replace(step, message=why)
    return None


def repair_start(seen: ObservedReplicas, now: datetime) -> Step | None:
    """One table must not keep a server from serving the others."""
    for replica in (each for each in seen.replicas if each.whole and each.holds_data):
        table = replica.unloadable
        if table is not None and table.repair is not None and replica.pod is PodPhase.STARTING:
            step = step_on(seen, replica, Action.BEGIN_REPAIR, Reason.TABLE_NOT_LOADED)
            without = "it" if table.repair is StartRepair.FORGET_DEFINITION else "its broken parts"
            why = f"replica {replica.rid} cannot load table {table.name}"
            return replace(step, message=f"{why}, and starts without {without}")
        if replica.repairing and replica.usable and has_all_tables(replica):
            return step_on(seen, replica, Action.END_REPAIR, Reason.REPAIRED)
    return None


def outdate_doomed(seen: ObservedReplicas) -> ObservedReplicas:
    """A replica whose claim was deleted is replaced while its pod still runs."""

    def outdate(replica: ReplicaSeen) -> ReplicaSeen:
        if not (replica.volume_ending and replica.usable):
            return replica
        return replace(replica, spec_hash=replica.spec_hash + OUTDATED, request="")

    return replace(seen, replicas=tuple(map(outdate, seen.replicas)))


def discard_emptied(seen: ObservedReplicas, now: datetime) -> Step | None:
    """Keeper knows the replica's name, so it cannot join again. While no other replica serves, it
    stays: Keeper's record of its tables must not be replaced with empty ones."""
    emptied = next((r.rid for r in seen.replicas if r.lost_volume and not r.removing), None)
    if emptied is None or not seen.warehouse_serves:
        return None
    return Step(
        action=Action.CONDEMN,
        reason=Reason.VOLUME_LOST,
        state=State.REMOVE,
        rids=(emptied,),
        message=f"replica {emptied} has lost its volume, and is replaced",
    )


def discard_on_request(seen: ObservedReplicas, rid: str, *, others_hold_data: bool) -> Step | None:
    """The last replica with data is never given up."""
    replica = next((r for r in seen.replicas if r.rid == rid and r.whole), None)
    if replica is None or (replica.abandoned and replica.removing):
        return None
    if replica.admitted_at is not None and not others_hold_data:
        return None
    return Step(
        action=Action.DISCARD,
        reason=Reason.DISCARD_WANTED,
        state=State.REMOVE,
        rids=(rid,),
        message=f"replica {rid} is discarded on request, with all that only it has",
    )
