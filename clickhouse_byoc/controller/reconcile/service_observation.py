"""Reads all that a pass needs to know about a service."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.service_status import IdleMemory
from clickhouse_byoc.contract.warehouse_data import WarehouseData
from clickhouse_byoc.controller.clickhouse.activity import IdleChecker
from clickhouse_byoc.controller.cluster import Key, Login, Peer
from clickhouse_byoc.controller.reconcile.fallback_config import config_for_new_replicas
from clickhouse_byoc.controller.reconcile.replica_reports import ReplicaReports
from clickhouse_byoc.controller.reconcile.service_inputs import (
    is_server_config_known,
    keeper_has_majority,
    objects_differ,
    survivors_of,
    with_client_route,
    with_deployment_addresses,
)
from clickhouse_byoc.controller.reconcile.waking import can_seed, estimate_wake
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.database_catalog import Catalog
from clickhouse_byoc.scaling.estimates import Estimate, Method
from clickhouse_byoc.scaling.placement import with_slots
from clickhouse_byoc.scaling.repair import outdate_doomed
from clickhouse_byoc.scaling.replicas import ObservedReplicas
from clickhouse_byoc.scaling.seeding import outdate_laggards, outdate_sleepers
from clickhouse_byoc.warehouses.admission import admit, admit_stop
from clickhouse_byoc.warehouses.lifecycle.idle_state import (
    with_sleep_request,
)
from clickhouse_byoc.warehouses.lifecycle.last_backup import (
    OwedBackup,
    owed_backup,
    wants_last_backup,
)
from clickhouse_byoc.warehouses.lifecycle.maintenance import (
    with_quorum_if_due,
    within_window,
)
from clickhouse_byoc.warehouses.lifecycle.service import ServiceSeen
from clickhouse_byoc.warehouses.lifecycle.sleep_steps import rest_step
from clickhouse_byoc.warehouses.lifecycle.status import (
    Reported,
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
