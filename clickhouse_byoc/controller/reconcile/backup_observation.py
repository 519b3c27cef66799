"""Observes the primary and the running backup of a warehouse, for one pass."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.bucket_expiry import expiry_of
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.service_spec import Desired
from clickhouse_byoc.contract.service_status import IdleMemory
from clickhouse_byoc.controller.backups.interfaces import BackupTools
from clickhouse_byoc.controller.cluster import Key, Login, Peer, ReplicaObservation
from clickhouse_byoc.controller.reconcile.keeper.definitions_copy import serving_address
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.replicas import PodPhase
from clickhouse_byoc.warehouses.backups.decision import running_backup
from clickhouse_byoc.warehouses.backups.steps import BackupsSeen, OnReplica, Progress, Sleeping
from clickhouse_byoc.warehouses.backups.storage import backup_place
from clickhouse_byoc.warehouses.lifecycle.last_backup import wants_last_backup
from clickhouse_byoc.warehouses.lifecycle.status import ReportedWarehouse


@dataclass(frozen=True, kw_only=True)
class BackupsPass:
    """Observed state of a warehouse's backups in one pass."""

    seen: BackupsSeen
    warehouse: Warehouse | None
    reported: ReportedWarehouse | None
    login: Login | None
    addresses: Mapping[str, str]
    """Addresses of the primary's responsive replicas, by replica ID."""
    peers: Sequence[Peer]
    """Serving replicas of all services."""
    find_keeper: Callable[[], str | None]

    def peer(self, rid: str) -> tuple[Login, Peer]:
        if self.login is None or rid not in self.addresses:
            raise ClusterError(f"replica {rid} is not available")
        return self.login, Peer(rid=rid, service="", address=self.addresses[rid])


def observe_backups(
    found: tuple[Warehouse, ReportedWarehouse] | None,
    backups: tuple[Backup, ...],
    key: Key,
    world: World,
) -> BackupsPass:
    cluster = world.cluster
    warehouse, reported = found if found else (None, None)
    siblings = cluster.services_of(key)
    primary = next((s for s in siblings if s.is_primary), None)
    is_ending = bool(primary and warehouse and wants_last_backup(primary, warehouse))
    there = warehouse if warehouse is not None and (is_ending or not warehouse.deleting) else None
    peers = running_writers(siblings, world) if is_ending else cluster.peers(siblings)
    may_write = primary is not None and (is_ending or not primary.deleting)
    observed = {one.seen.rid: one for one in cluster.observe(primary)} if primary else {}
    login = cluster.login(there) if there else None
    deployment, plan = cluster.deployment(), there.backup if there else None
    if plan and primary and any(each.last_of == primary.uid for each in backups):
        plan = replace(plan, enabled=False)
    place = backup_place(deployment, there) if there else None
    seen = BackupsSeen(
        plan=plan,
        made_at=there.created_at if there else None,
        place=place,
        expiry=expiry_of(place.bucket, deployment.backup_expiry_days, plan) if place else None,
        backups=backups,
        serving=tuple(sorted(p.rid for p in peers if p.rid in observed and may_write and login)),
        stopped=primary is not None and primary.stop_wanted,
        sleeping=sleep_state(primary, siblings, world),
        restoring=world.backups.objects.backups_in_use(key.namespace),
        lost_since=there.loss.since if there else None,
        limits=world.backups.limits,
    )
    progress = progress_of(running_backup(seen), observed, login, world.backups, world.clock())
    return BackupsPass(
        seen=replace(seen, progress=progress),
        warehouse=there,
        reported=reported,
        login=login,
        addresses={rid: one.address for rid, one in observed.items() if is_reachable(one)},
        peers=peers if there else (),
        find_keeper=lambda: keeper_of(there, world) if there else None,
    )


def keeper_of(warehouse: Warehouse, world: World) -> str | None:
    observed = world.cluster.observe_warehouse(world.cluster.deployment(), warehouse)
    return serving_address(warehouse, observed)


def running_writers(services: Sequence[Service], world: World) -> list[Peer]:
    """Returns the replicas that take part in a last backup. They no longer have clients."""
    return [
        Peer(rid=one.seen.rid, service=service.name, address=one.address)
        for service in services
        if not service.read_only
        for one in world.cluster.observe(service)
        if is_reachable(one) and one.seen.holds_data and not one.seen.withdrawn
    ]


def sleep_state(
    primary: Service | None, siblings: Sequence[Service], world: World
) -> Sleeping | None:
    """Returns the primary's sleep as its object records it. A primary that was stopped by hand is
    not asleep."""
    if primary is None or primary.deleting or primary.desired is Desired.STOPPED:
        return None
    found = world.cluster.service(Key(primary.namespace, primary.name))
    memory = found[1].status.idle if found else IdleMemory()
    if not memory.sleep or memory.unchanged_since is None:
        return None
    others_write = any(not s.read_only for s in siblings if s.name != primary.name)
    return Sleeping(
        service=primary.name,
        sleep=memory.sleep,
        unchanged_since=world.clock() if others_write else memory.unchanged_since,
    )


def is_reachable(one: ReplicaObservation) -> bool:
    return one.seen.pod is PodPhase.READY and bool(one.address)


def progress_of(
    backup: Backup | None,
    observed: Mapping[str, ReplicaObservation],
    login: Login | None,
    tools: BackupTools,
    now: datetime,
) -> Progress | None:
    if backup is None:
        return None
    one = observed.get(backup.rid)
    if one is None:
        return Progress(state=OnReplica.GONE)
    if login is None or not is_reachable(one):
        return Progress(state=OnReplica.SILENT)
    peer = Peer(rid=backup.rid, service="", address=one.address)
    progress = tools.sql.progress(login, peer, backup.id)
    if progress.state in (OnReplica.WRITING, OnReplica.CREATED) and not backup.files:
        # The server counts files once it has chosen the parts. Later changes do not affect them.
        changing = tools.sql.tables_being_changed(login, peer, replace(backup, sent=True))
        return replace(progress, changing=changing)
    if progress.state is not OnReplica.UNKNOWN or backup.sent:
        return progress
    age = now - (backup.started_at or now)
    lagging = tools.sql.tables_behind(login, peer, backup.databases, age)
    return replace(
        progress, lagging=lagging, changing=tools.sql.tables_being_changed(login, peer, backup)
    )
