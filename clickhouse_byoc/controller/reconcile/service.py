"""One pass over a service: observe, decide, report and take one step."""

from dataclasses import replace
from datetime import datetime, timedelta

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Service, server_image
from clickhouse_byoc.contract.routing import Placement
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.contract.service_status import IdleMemory
from clickhouse_byoc.controller.cluster import Cluster, Key, Peer
from clickhouse_byoc.controller.health.conditions import insert_conditions
from clickhouse_byoc.controller.reconcile.client_mover import ClientMover, next_stage_in
from clickhouse_byoc.controller.reconcile.replica_creation import probe_sources
from clickhouse_byoc.controller.reconcile.replica_steps import take_step
from clickhouse_byoc.controller.reconcile.service_observation import ServicePass, observe_service
from clickhouse_byoc.controller.reconcile.step_context import StepContext
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.steps import Action
from clickhouse_byoc.warehouses.admission import Verdict
from clickhouse_byoc.warehouses.backups.restore_conditions import phase_during_restore, with_restore
from clickhouse_byoc.warehouses.lifecycle.client_routing import with_placement
from clickhouse_byoc.warehouses.lifecycle.database_conditions import database_conditions
from clickhouse_byoc.warehouses.lifecycle.health_conditions import with_health
from clickhouse_byoc.warehouses.lifecycle.idle_state import (
    awake,
    falling_asleep,
)
from clickhouse_byoc.warehouses.lifecycle.last_backup import (
    last_backup_conditions,
)
from clickhouse_byoc.warehouses.lifecycle.maintenance import (
    release_conditions,
)
from clickhouse_byoc.warehouses.lifecycle.routing_conditions import routing_conditions
from clickhouse_byoc.warehouses.lifecycle.seed_conditions import seed_conditions, wake_conditions
from clickhouse_byoc.warehouses.lifecycle.service import Decision, ServiceSeen, decide, keeps_data
from clickhouse_byoc.warehouses.lifecycle.sizing_conditions import sizing_conditions
from clickhouse_byoc.warehouses.lifecycle.status import (
    Reported,
    idle_condition,
    service_conditions,
    service_status,
    would_change,
)

NOW = timedelta(0)
DESTRUCTIVE_ACTIONS = frozenset(
    {
        Action.ABORT,
        Action.SEND_BACK,
        Action.DRAIN,
        Action.CONDEMN,
        Action.DISCARD,
        Action.REBUILD,
        Action.BEGIN_REPAIR,
        Action.RECORD_DATABASE_CHANGES,
        Action.DROP_DATABASES,
        Action.RENAME_DATABASES,
        Action.LEAVE,
        Action.STOP,
        Action.DELETE,
        Action.DROP_FINALIZER,
    }
)
"""Actions that remove something, so they require fresh state instead of the cache."""


def reconcile_service(key: Key, world: World) -> timedelta | None:
    """Runs one pass. Returns the time until the next one, or None if the service is gone."""
    found = world.cluster.service(key)
    if found is None:
        return None
    service, reported = found
    now = world.clock()
    try:
        view, decision = observe_and_decide(service, reported, world, now)
        if decision.step.action in DESTRUCTIVE_ACTIONS and refresh_cache(view, world):
            found = world.cluster.service(key)
            if found is None:
                return None
            reported, now = found[1], world.clock()
            view, decision = observe_and_decide(*found, world, now)
        step, context = probe_sources(decision.step, step_context(view, decision, world, now))
        if step is not decision.step and decision.op:
            decision = replace(decision, step=step, op=replace(decision.op, message=step.message))
        mover = ClientMover(context=context, seen=view.seen.replicas, clock=world.clock)
        asleep = bool(next_idle_state(view.seen, decision, now).sleep)
        placement = mover.advance(reported.status.placement, asleep=asleep)
        if placement.moves_cluster_address:  # the pause counts from now, so it cannot wait a pass
            context = replace(
                context, service=with_placement(context.service, placement, mover.serving)
            )
            world.cluster.ensure_service_objects(context.service)
        report(view, decision, placement, reported, world, now)
        withdraw_rejected_stop(view.seen, world.cluster)
        world.journal.step(service, decision.step, decision.op)
        if decision.step.action is Action.BACK_UP:
            world.backups.objects.create_last(service)
        take_step(decision.step, context)
    except ClusterError as error:
        world.journal.report_failure(service, error)
        raise
    look_again = min(decision.step.look_again, next_stage_in(placement, world.clock()))
    before = reported.status.placement or placement
    has_moved = (before.routing, before.slots) != (placement.routing, placement.slots)
    return NOW if decision.step.acts or has_moved else look_again


def withdraw_rejected_stop(seen: ServiceSeen, cluster: Cluster) -> None:
    """Sets a rejected stop back to Running. Left in the spec, it would suspend backups, and take
    effect when the last secondary is deleted."""
    verdict = seen.stop_verdict
    if verdict.refusal and cluster.change_spec(seen.service, {"desired": "Running"}):
        message = f"spec.desired was set back to Running: {verdict.message}"
        cluster.announce(seen.service, verdict.refusal.value, message, warning=True)


def observe_and_decide(
    service: Service, reported: Reported, world: World, now: datetime
) -> tuple[ServicePass, Decision]:
    view = observe_service(service, reported, world, now)
    decision = decide(view.seen, now)
    return view, replace(decision, phase=phase_during_restore(decision.phase, view.seen.warehouse))


def refresh_cache(view: ServicePass, world: World) -> bool:
    """Refreshes the cache. Returns whether it did, in which case the decision must be repeated."""
    service = view.seen.service
    own = [
        Peer(rid=rid, service=service.name, address=address)
        for rid, (_, address) in view.pods.items()
    ]
    for peer in [*own, *view.survivors]:
        world.databases.forget(peer)
    return world.cluster.refresh_cache(service)


def report(
    view: ServicePass,
    decision: Decision,
    placement: Placement,
    reported: Reported,
    world: World,
    now: datetime,
) -> None:
    seen, service = view.seen, view.seen.service
    verdict = first_refusal(seen.verdict, seen.stop_verdict)
    image = server_image(view.deployment, seen.warehouse, service) if seen.warehouse else ""
    conditions = service_conditions(
        service, verdict, seen.replicas, decision.phase, decision.step, decision.op
    )
    if service.idle.enabled:
        conditions.append(idle_condition(decision.phase, seen.rest.awake, seen.rest.users))
    conditions.extend(insert_conditions(seen, reported, world.cluster))
    conditions.extend(sizing_conditions(reported.status, service.schedule, now))
    conditions = with_health(
        conditions,
        service,
        seen.warehouse,
        seen.replicas,
        decision.phase,
        decision.step,
        reported.status,
    )
    conditions.extend(database_conditions(seen.replicas))
    conditions.extend(routing_conditions(service, placement, reported.status.idle_replicas))
    conditions.extend(last_backup_conditions(decision.step))
    conditions.extend(seed_conditions(seen.replicas))
    conditions.extend(wake_conditions(view.wake, decision.phase, reported.status))
    conditions.extend(release_conditions(seen.replicas, seen.warehouse, now))
    status = service_status(
        service=service,
        image=image,
        warehouse=seen.warehouse,
        seen=seen.replicas,
        pods=view.pods,
        phase=decision.phase,
        op=decision.op,
        idle=next_idle_state(seen, decision, now),
        conditions=with_restore(conditions, seen.warehouse),
        before=reported.status,
        now=now,
    )
    status["placement"] = write(placement)
    if would_change(reported.document, status):
        world.cluster.report(service, status)
    if (warning := status["insertWarning"]) and not reported.status.insert_warning:
        world.cluster.announce(service, "FewReplicas", warning, warning=True)


def next_idle_state(seen: ServiceSeen, decision: Decision, now: datetime) -> IdleMemory:
    memory = seen.rest.memory
    if decision.asleep is None:
        return memory
    if decision.asleep:
        return falling_asleep(memory, now, seen.rest.unchanged_since)
    return awake(memory, seen.service.requests, now)


def first_refusal(*verdicts: Verdict) -> Verdict:
    return next((verdict for verdict in verdicts if not verdict.accepted), verdicts[0])


def step_context(view: ServicePass, decision: Decision, world: World, now: datetime) -> StepContext:
    seen = view.seen
    return StepContext(
        cluster=world.cluster,
        databases=world.databases,
        deployment=view.deployment,
        service=seen.service,
        warehouse=seen.warehouse,
        login=view.login,
        replicas={replica.rid: replica for replica in seen.replicas.replicas},
        addresses={rid: address for rid, (_, address) in view.pods.items()},
        survivors=view.survivors,
        readers=view.readers,
        catalog=view.catalog,
        keep_volumes=seen.service.deleting and keeps_data(seen),
        must_evict=view.data_stays,
        seed_failure=decision.op.seed_failure if decision.op else "",
        state_since=decision.op.since if decision.op else now,
        new_id=world.new_id,
        limits=world.limits,
        now=now,
    )
