"""One pass over a service: observe, decide, report and take one step."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.clouds.data_keys import DataKeys
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse, server_image
from clickhouse_byoc.contract.routing import Placement
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.contract.service_status import IdleMemory
from clickhouse_byoc.contract.warehouse_data import WarehouseData
from clickhouse_byoc.controller.access_interfaces import AccessTools
from clickhouse_byoc.controller.backups.interfaces import BackupTools
from clickhouse_byoc.controller.clickhouse.activity import IdleChecker
from clickhouse_byoc.controller.cluster import Cluster, Key, Login, Peer
from clickhouse_byoc.controller.databases import Databases
from clickhouse_byoc.controller.health.conditions import insert_conditions
from clickhouse_byoc.controller.keeper_recovery.tools import RecoveryTools
from clickhouse_byoc.controller.last_results import LastResults
from clickhouse_byoc.controller.parallel_queries import MapFunction, map_sequentially
from clickhouse_byoc.controller.pipes.tools import PipeTools
from clickhouse_byoc.controller.reconcile.client_mover import ClientMover, next_stage_in
from clickhouse_byoc.controller.reconcile.fallback_config import config_for_new_replicas
from clickhouse_byoc.controller.reconcile.journal import Journal
from clickhouse_byoc.controller.reconcile.keeper.reports import HttpKeeperReports, KeeperReports
from clickhouse_byoc.controller.reconcile.replica_creation import probe_sources
from clickhouse_byoc.controller.reconcile.replica_reports import ReplicaReports
from clickhouse_byoc.controller.reconcile.replica_steps import take_step
from clickhouse_byoc.controller.reconcile.service_inputs import (
    desired_replicas,
    is_server_config_known,
    keeper_has_majority,
    objects_differ,
    survivors_of,
    with_client_route,
    with_deployment_addresses,
)
from clickhouse_byoc.controller.reconcile.step_context import IdSource, StepContext
from clickhouse_byoc.controller.reconcile.waking import can_seed, estimate_wake
from clickhouse_byoc.scaling.database_catalog import Catalog
from clickhouse_byoc.scaling.estimates import Estimate, Method
from clickhouse_byoc.scaling.placement import with_slots
from clickhouse_byoc.scaling.repair import outdate_doomed
from clickhouse_byoc.scaling.replicas import ObservedReplicas
from clickhouse_byoc.scaling.seeding import outdate_laggards, outdate_sleepers
from clickhouse_byoc.scaling.steps import Action, WantedReplicas
from clickhouse_byoc.scaling.time_limits import Limits
from clickhouse_byoc.warehouses.admission import Verdict, admit, admit_stop
from clickhouse_byoc.warehouses.backups.restore_conditions import phase_during_restore, with_restore
from clickhouse_byoc.warehouses.lifecycle.client_routing import with_placement
from clickhouse_byoc.warehouses.lifecycle.database_conditions import database_conditions
from clickhouse_byoc.warehouses.lifecycle.health_conditions import with_health
from clickhouse_byoc.warehouses.lifecycle.idle_state import (
    awake,
    falling_asleep,
    with_sleep_request,
)
from clickhouse_byoc.warehouses.lifecycle.last_backup import (
    OwedBackup,
    last_backup_conditions,
    owed_backup,
    wants_last_backup,
)
from clickhouse_byoc.warehouses.lifecycle.maintenance import (
    release_conditions,
    with_quorum_if_due,
    within_window,
)
from clickhouse_byoc.warehouses.lifecycle.routing_conditions import routing_conditions
from clickhouse_byoc.warehouses.lifecycle.seed_conditions import seed_conditions, wake_conditions
from clickhouse_byoc.warehouses.lifecycle.service import Decision, ServiceSeen, decide, keeps_data
from clickhouse_byoc.warehouses.lifecycle.sizing_conditions import sizing_conditions
from clickhouse_byoc.warehouses.lifecycle.sleep_steps import rest_step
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


@dataclass(frozen=True, kw_only=True)
class World:
    cluster: Cluster
    databases: Databases
    journal: Journal
    clock: Callable[[], datetime]
    new_id: IdSource
    backups: BackupTools
    data_keys: DataKeys
    access: AccessTools
    keepers: KeeperReports = field(default_factory=HttpKeeperReports)
    recovery: RecoveryTools | None = None
    """This is None where no Keeper runs."""
    pipes: PipeTools | None = None
    limits: Limits = field(default_factory=Limits)
    ask: MapFunction = map_sequentially
    wanted_replicas: LastResults[[Deployment, Warehouse | None, Service], WantedReplicas] = field(
        default_factory=lambda: LastResults(desired_replicas)
    )


@dataclass(frozen=True, kw_only=True)
class ServicePass:
    """Observed state of a service in one pass."""

    seen: ServiceSeen
    deployment: Deployment
    login: Login | None
    survivors: Sequence[Peer]
    readers: Sequence[Peer]
    pods: Mapping[str, tuple[str, str]]
    catalog: Catalog
    data_stays: bool
    wake: Estimate | None
    """How the stopped replicas of a waking service catch up, if they have missed much."""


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


def observe_service(
    service: Service, reported: Reported, world: World, now: datetime
) -> ServicePass:
    cluster = world.cluster
    deployment = cluster.deployment()
    neighbours = cluster.neighbours(service)
    siblings = [s for s in neighbours if s.warehouse == service.warehouse]
    found = cluster.warehouse(Key(service.namespace, service.warehouse))
    warehouse = found[0] if found else None
    service = with_quorum_if_due(service, warehouse, now)
    login = cluster.login(warehouse) if warehouse else None
    if warehouse is not None:
        cluster.record_requests(deployment, warehouse, service, reported)
        cluster.volumes.record(service)
    observed = cluster.observe(service)
    if warehouse is not None and not service.deleting:
        config = config_for_new_replicas(cluster, warehouse, service, observed, reported.op)
        service = replace(service, replica_config=config)
    peers = cluster.peers([sibling for sibling in siblings if not sibling.deleting])
    survivors = survivors_of(service, peers)
    readers = [peer for peer in peers if peer not in survivors]
    catalog = cluster.catalog(warehouse) if warehouse else Catalog()
    primary_deleting = any(s.is_primary and s.deleting for s in siblings)
    data_stays = not (service.deleting and (service.is_primary or primary_deleting))
    reports = ReplicaReports(
        databases=world.databases,
        ask=world.ask,
        service=service,
        warehouse=warehouse,
        login=login,
        catalog=catalog,
        data_stays=data_stays,
        restrictions=reported.status.restrictions,
    )
    replicas = reports.replicas(observed, survivors, readers)
    memory = with_sleep_request(reported.status.idle, service.requests, now)
    service = with_client_route(
        with_deployment_addresses(service, deployment), neighbours, memory, reported, replicas
    )
    service = replace(service, is_closed=warehouse is not None and warehouse.is_closed)
    secondaries = tuple(sorted(s.name for s in siblings if s.name != service.name))
    watcher = IdleChecker(
        databases=world.databases,
        login=login,
        service=service,
        warehouse=warehouse,
        secondaries=len(secondaries),
        pipe_running=bool(world.pipes and world.pipes.objects.keep_awake(service)),
        is_backed_up=is_woken_backup_done(service, memory, world),
        reported=reported,
        now=now,
    )
    primaries = {s.name for s in siblings if s.is_primary}
    rest = watcher.rest(
        memory,
        replicas,
        {o.seen.rid: o.address for o in observed},
        primary_serves=any(peer.service in primaries for peer in survivors),
    )
    existing = ObservedReplicas(
        wanted=world.wanted_replicas.of(service.uid, deployment, warehouse, service),
        replicas=with_slots(replicas, reported.status.placement),
        op=reported.op,
        warehouse_serves=bool(peers),
        needs_source=not service.is_primary or bool(reported.status.version),
        limits=world.limits,
    )
    existing = within_window(outdate_doomed(existing), warehouse, reported.phase, now)
    seedable = bool(survivors) and can_seed(service, warehouse, reported.status.version, cluster)
    wake = None
    if found and login and not (service.stop_wanted or rest_step(existing, rest, reported.phase)):
        data = found[1].status.data or WarehouseData()
        wake = estimate_wake(existing, data, world.databases, login, survivors, seedable=seedable)
    if wake and wake.method is Method.SEED:
        existing = outdate_sleepers(existing)
    existing = outdate_laggards(existing) if seedable else existing
    return ServicePass(
        seen=ServiceSeen(
            service=service,
            warehouse=warehouse,
            verdict=admit(service, warehouse, deployment, neighbours),
            stop_verdict=admit_stop(service, siblings),
            replicas=reports.with_detached(existing, observed),
            secondaries=secondaries,
            primary_deleting=primary_deleting,
            others_serve=any(peer.service != service.name for peer in peers),
            # Read after the replicas were queried: no new clients reach them once this is settled.
            objects_differ=objects_differ(cluster, deployment, warehouse, service),
            coordination_ready=login is not None
            and keeper_has_majority(found)
            and is_server_config_known(found),
            previous=reported.phase,
            rest=rest,
            owed_backup=find_owed_backup(warehouse, siblings, world) if service.deleting else None,
        ),
        deployment=deployment,
        login=login,
        survivors=survivors,
        readers=readers,
        pods={o.seen.rid: (o.pod, o.address) for o in observed},
        catalog=catalog,
        data_stays=data_stays,
        wake=wake,
    )


def is_woken_backup_done(service: Service, memory: IdleMemory, world: World) -> bool:
    objects, woken_at = world.backups.objects, memory.called_at
    if not memory.woken_for_backup or woken_at is None:
        return False
    backups = objects.backups_of(Key(service.namespace, service.warehouse))
    in_use = objects.backups_in_use(service.namespace)
    is_needed = any(each.waits or each.running or each.name in in_use for each in backups)
    return not is_needed and any((each.finished_at or woken_at) > woken_at for each in backups)


def find_owed_backup(
    warehouse: Warehouse | None, services: Sequence[Service], world: World
) -> OwedBackup | None:
    """A primary that has never reported a version has never served, and so has no data."""
    primary = next((each for each in services if each.is_primary), None)
    if primary is None or warehouse is None or not wants_last_backup(primary, warehouse):
        return None
    found = world.cluster.service(Key(primary.namespace, primary.name))
    if found is None or not found[1].status.version:
        return None
    backups = world.backups.objects.backups_of(Key(warehouse.namespace, warehouse.name))
    return owed_backup(primary, warehouse, services, backups)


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
