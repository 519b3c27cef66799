"""Choose the next step of a service: admit, create, run, stop or delete."""

from dataclasses import dataclass, field
from datetime import datetime

from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.service_spec import Desired
from clickhouse_byoc.contract.service_status import Phase
from clickhouse_byoc.contract.warehouse_spec import Retention
from clickhouse_byoc.scaling.database_changes import record_changes, tidy
from clickhouse_byoc.scaling.removal import next_drain_step, next_removal
from clickhouse_byoc.scaling.repair import discard_on_request, rebuild
from clickhouse_byoc.scaling.replacement import next_step, record
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.selection import rids
from clickhouse_byoc.scaling.steps import Action, Operation, Reason, Step
from clickhouse_byoc.warehouses.admission import Verdict
from clickhouse_byoc.warehouses.lifecycle.last_backup import OwedBackup, last_backup_step
from clickhouse_byoc.warehouses.lifecycle.maintenance import wakes_for_window
from clickhouse_byoc.warehouses.lifecycle.phases import running_phase
from clickhouse_byoc.warehouses.lifecycle.sleep_steps import (
    Rest,
    follow_sleep_request,
    rest_step,
    resume,
    wait_for_primary,
    wait_for_quorum,
)
from clickhouse_byoc.warehouses.lifecycle.steps import act, guard, halt, wait
from clickhouse_byoc.warehouses.server.zone_safety import quorum_of


@dataclass(frozen=True, kw_only=True)
class ServiceSeen:
    service: Service
    warehouse: Warehouse | None
    verdict: Verdict
    stop_verdict: Verdict
    replicas: ObservedReplicas
    secondaries: tuple[str, ...] = ()
    primary_deleting: bool = False
    others_serve: bool = False
    """A replica of another service of the warehouse serves."""
    objects_differ: bool = False
    coordination_ready: bool = True
    previous: Phase | None = None
    rest: Rest = field(default_factory=Rest)
    owed_backup: OwedBackup | None = None


@dataclass(frozen=True, kw_only=True)
class Decision:
    step: Step
    phase: Phase
    op: Operation | None = None
    asleep: bool | None = None
    """Whether the service is asleep or going to sleep; None if this step does not say."""


def decide(seen: ServiceSeen, now: datetime) -> Decision:
    service = seen.service
    op = seen.replicas.op
    recovering = seen.warehouse is not None and seen.warehouse.recovering
    if service.deleting and (seen.primary_deleting or not recovering):
        return Decision(step=deletion(seen, now), phase=Phase.DELETING, op=op)
    begun = bool(seen.replicas.replicas)
    if not seen.verdict.accepted and not begun:
        step = wait(Reason.WAREHOUSE_NOT_READY, seen.verdict.message)
        return Decision(step=step, phase=Phase.PENDING, op=op)
    if not service.finalizing:
        step = guard(Action.ADD_FINALIZER, Reason.NOT_GUARDED)
        return Decision(step=step, phase=seen.previous or Phase.PENDING, op=op)
    if seen.objects_differ:
        step = guard(Action.ENSURE_OBJECTS, Reason.OBJECTS_DIFFER)
        return Decision(step=step, phase=before_objects(seen), op=op)
    if repair := rebuild(seen.replicas) or requested_discard(seen):
        return Decision(step=repair, phase=before_objects(seen), op=op)
    if seen.warehouse is not None and (trouble := seen.warehouse.keeper_trouble):
        step = wait(Reason.KEEPER_DATA_LOST, trouble)
        return Decision(step=step, phase=without_keeper(seen), op=op)
    if not seen.coordination_ready and not begun:
        step = wait(Reason.KEEPER_NOT_READY, "waiting for a majority of Keeper members")
        return Decision(step=step, phase=Phase.PENDING, op=op)
    if service.desired is Desired.STOPPED and seen.stop_verdict.accepted:
        return decide_stopping(seen, now)
    if wakes_for_window(seen.replicas, seen.warehouse, now):
        return decide_running(seen, now)
    return decide_at_rest(seen) or decide_running(seen, now)


def requested_discard(seen: ServiceSeen) -> Step | None:
    """A recovery of Keeper stops all servers, so none of the others can be expected to run."""
    rid, replicas = seen.service.requests.discard, seen.replicas
    recovering = seen.warehouse is not None and seen.warehouse.recovering
    others = [r for r in replicas.replicas if r.rid != rid and r.holds_data]
    held = seen.others_serve or any(recovering or r.usable for r in others)
    held |= recovering and not seen.service.is_primary
    return discard_on_request(replicas, rid, others_hold_data=held)


def before_objects(seen: ServiceSeen) -> Phase:
    """The objects may differ because a new size is wanted. Reporting Running now would make callers
    that wait for the change think that it is done."""
    if seen.previous is Phase.RUNNING:
        return running_phase(seen.replicas, seen.previous)
    return seen.previous or Phase.PENDING


def without_keeper(seen: ServiceSeen) -> Phase:
    """The recovery of the warehouse stops and starts the replicas. The service keeps whether it
    is to run afterwards."""
    if seen.previous in (Phase.PENDING, Phase.CREATING, Phase.IDLE, Phase.STOPPED):
        return seen.previous
    return Phase.DEGRADED if seen.previous else Phase.PENDING


def decide_at_rest(seen: ServiceSeen) -> Decision | None:
    rested = rest_step(seen.replicas, seen.rest, seen.previous)
    if rested is None:
        return None
    step, phase = rested
    asleep = phase is not Phase.QUIESCING
    return Decision(step=step, phase=phase, op=seen.replicas.op, asleep=asleep)


def decide_running(seen: ServiceSeen, now: datetime) -> Decision:
    waiting = wait_for_primary(seen.replicas, seen.rest)
    step = waiting or tidy(seen.replicas, resume(seen.replicas, next_step(seen.replicas, now)), now)
    if seen.previous is Phase.WAKING:
        own_quorum = quorum_of(seen.service) - seen.others_serve
        step = wait_for_quorum(seen.replicas, step, own_quorum, now) if own_quorum > 1 else step
    return Decision(
        step=follow_sleep_request(seen.replicas, seen.rest, step),
        phase=running_phase(seen.replicas, seen.previous),
        op=seen.replicas.op if waiting else record(seen.replicas, step, now),
        asleep=False,
    )


def decide_stopping(seen: ServiceSeen, now: datetime) -> Decision:
    """Replicas stay registered and keep their volumes. Replicas that are being removed are handled
    first."""
    op = seen.replicas.op
    step = record_changes(seen.replicas, now) or stop_step(seen)
    phase = Phase.STOPPED if step.reason is Reason.STOPPED else Phase.STOPPING
    return Decision(step=step, phase=phase, op=op, asleep=False)


def stop_step(seen: ServiceSeen) -> Step:
    replicas, soon = seen.replicas.replicas, seen.replicas.limits.look_soon
    unused = rids(replicas, lambda r: r.admitted_at is None and not r.removing)
    if unused:
        return act(Action.CONDEMN, Reason.STOP_WANTED, unused)
    removal = next_removal([r for r in replicas if r.removing], soon)
    if removal is not None:
        return removal
    return halt(replicas, Reason.STOP_WANTED, soon) or wait(Reason.STOPPED)


def deletion(seen: ServiceSeen, now: datetime) -> Step:
    replicas = seen.replicas.replicas
    if not seen.service.finalizing:
        return wait(Reason.ALL_GONE)
    owed = seen.owed_backup if keeps_data(seen) else None
    if seen.service.is_primary and (others := owed.staying if owed else seen.secondaries):
        return wait(Reason.SECONDARIES_EXIST, f"delete the secondaries first: {', '.join(others)}")
    if not replicas and not (seen.service.is_primary and seen.secondaries):
        return act(Action.DROP_FINALIZER, Reason.ALL_GONE)
    if repair := repair_for_deletion(seen):
        return repair
    if owed is not None:
        if barred := rids(replicas, lambda r: awaits_certificate(seen, r)):
            return act(Action.STOP, Reason.DELETE_WANTED, barred)
        return last_backup_step(owed, seen.service, seen.replicas, now)
    if keeps_data(seen):
        soon = seen.replicas.limits.look_soon
        return halt(replicas, Reason.DELETE_WANTED, soon) or act(
            Action.DELETE, Reason.GONE, rids(replicas, lambda r: True)
        )
    return give_up_replicas(seen, now)


def repair_for_deletion(seen: ServiceSeen) -> Step | None:
    """If a service is deleted in the foreground, as Pulumi does, Kubernetes deletes its objects
    without waiting for the finalizer. Replicas need them to hand over their data and to stop."""
    if seen.objects_differ and (needs_proof(seen) or seen.owed_backup):
        return guard(Action.ENSURE_OBJECTS, Reason.OBJECTS_DIFFER)
    return rebuild(seen.replicas)


def keeps_data(seen: ServiceSeen) -> bool:
    """The last service of a warehouse that retains its data leaves volumes and objects
    untouched. So does a writer that is deleted with it, because no replica takes its last rows."""
    warehouse, service = seen.warehouse, seen.service
    is_last = service.is_primary or (seen.primary_deleting and not service.read_only)
    return is_last and warehouse is not None and warehouse.retention is Retention.RETAIN


def give_up_replicas(seen: ServiceSeen, now: datetime) -> Step:
    """Removes all replicas the way a replacement removes old ones; the last copy needs no proof."""
    replicas, soon = seen.replicas.replicas, seen.replicas.limits.look_soon
    condemned = [r for r in replicas if r.removing]
    rest = [r for r in replicas if not r.removing]
    free = rids(rest, lambda r: r.admitted_at is None or not needs_proof(seen))
    serving = rids(replicas, lambda r: r.serving)
    if serving:
        return act(Action.UNSERVE, Reason.DELETE_WANTED, serving)
    if free:
        return act(Action.CONDEMN, Reason.DELETE_WANTED, free)
    undrained = rids(rest, lambda r: not r.draining)
    if undrained:
        return act(Action.DRAIN, Reason.DELETE_WANTED, undrained)
    barred = rids(rest, lambda r: awaits_certificate(seen, r))
    if barred:
        return act(Action.STOP, Reason.DELETE_WANTED, barred)
    removal = next_removal(condemned, soon)
    leading = record_changes(seen.replicas, now) or next_drain_step(seen.replicas, rest, now)
    if leading is not None and leading.acts:
        return leading
    return removal or leading or wait(Reason.POD_ENDING, look_again=soon)


def awaits_certificate(seen: ServiceSeen, replica: ReplicaSeen) -> bool:
    """The certificate may never arrive, and no client needs it any more, so the replica is
    restarted without TLS."""
    awaits = replica.pod is PodPhase.STARTING and not replica.stopped
    made_with = replica.spec_hash != seen.replicas.wanted.spec_hash
    return seen.service.tls is not None and awaits and made_with


def needs_proof(seen: ServiceSeen) -> bool:
    """A read-only replica never created parts. A primary is deleted last, together with the
    data."""
    return not (seen.service.read_only or seen.service.is_primary or seen.primary_deleting)
