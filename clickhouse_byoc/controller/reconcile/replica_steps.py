"""Carry out one step with calls to the cluster and its databases."""

import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.contract import names
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.objects import moment_text
from clickhouse_byoc.controller.cluster import Cluster, ClusterError, Databases, Login, Peer
from clickhouse_byoc.controller.kubernetes.progress_note import progress_text
from clickhouse_byoc.controller.reconcile.copy_meter import Meter
from clickhouse_byoc.scaling.database_catalog import Catalog
from clickhouse_byoc.scaling.replicas import PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.steps import Action, Step
from clickhouse_byoc.scaling.time_limits import Limits
from clickhouse_byoc.warehouses.server.inventory import Check

IdSource = Callable[[], str]


@dataclass(frozen=True, kw_only=True)
class Stage:
    """Everything that the actions of one pass need."""

    cluster: Cluster
    databases: Databases
    deployment: Deployment
    service: Service
    warehouse: Warehouse | None
    login: Login | None
    replicas: dict[str, ReplicaSeen]
    addresses: dict[str, str]
    survivors: Sequence[Peer]
    catalog: Catalog
    keep_volumes: bool
    must_evict: bool
    new_id: IdSource
    limits: Limits
    now: datetime

    def peer(self, rid: str) -> Peer:
        return Peer(
            rid=rid,
            service=self.service.name,
            address=self.addresses[rid],
            read_only=self.service.read_only,
        )

    def others(self, rid: str) -> list[Peer]:
        return [peer for peer in self.survivors if peer.rid != rid]

    def beside(self, rid: str, test: Callable[[ReplicaSeen], bool]) -> list[Peer]:
        """The other survivors, and those of its own service that respond and pass the test."""
        listed = {rid, *(peer.rid for peer in self.survivors)}
        own = [r for r in self.replicas.values() if r.probe and r.rid not in listed and test(r)]
        return [*self.others(rid), *(self.peer(replica.rid) for replica in own)]


def take(step: Step, stage: Stage) -> None:
    cluster, service = stage.cluster, stage.service
    match step.action:
        case Action.WAIT | Action.ABORT:
            return
        case Action.ADD_FINALIZER:
            cluster.set_finalizer(service, present=True)
        case Action.DROP_FINALIZER:
            cluster.set_finalizer(service, present=False)
        case Action.ENSURE_OBJECTS:
            cluster.ensure_service_objects(service)
            if stage.warehouse is not None:
                cluster.ensure_settings(stage.deployment, stage.warehouse, service)
        case Action.MAKE:
            make(step.count, stage)
        case Action.NOTE_PROGRESS:
            note_progress(step.rids, stage)
        case _:
            for rid in step.rids:
                ON_ONE[step.action](stage, rid)


def make(count: int, stage: Stage) -> None:
    taken = set(stage.replicas)
    for _ in range(count):
        rid = next_free(stage.new_id, taken)
        taken.add(rid)
        stage.cluster.ensure_replica(stage.deployment, warehouse_of(stage), stage.service, rid)


def next_free(new_id: IdSource, taken: set[str]) -> str:
    while (rid := new_id()) in taken:
        continue
    return rid


def warehouse_of(stage: Stage) -> Warehouse:
    if stage.warehouse is None:
        raise ClusterError(f"warehouse {stage.service.warehouse} does not exist")
    return stage.warehouse


def login_of(stage: Stage) -> Login:
    if stage.login is None:
        raise ClusterError(f"the passwords of warehouse {stage.service.warehouse} do not exist")
    return stage.login


def start(stage: Stage, rid: str) -> None:
    service = stage.service
    if service.deleting and service.tls is not None and stage.warehouse is not None:
        going = service.without_tls_if_deleted
        stage.cluster.ensure_replica(stage.deployment, stage.warehouse, going, rid)
    stage.cluster.start(service, rid)


def join(stage: Stage, rid: str) -> None:
    sources = stage.beside(rid, lambda r: r.draining)
    login, warehouse = login_of(stage), warehouse_of(stage)
    stage.databases.join(login, warehouse, stage.peer(rid), sources, stage.catalog)


def note_progress(rids: Sequence[str], stage: Stage) -> None:
    meter = Meter(
        databases=stage.databases, login=login_of(stage), limits=stage.limits, now=stage.now
    )
    source = meter.source(stage.survivors)
    for rid in rids:
        progress = meter.progress(stage.replicas[rid], stage.peer(rid), source)
        stage.cluster.note(stage.service, rid, {names.PROGRESS: progress_text(progress)})


def serve(stage: Stage, rid: str) -> None:
    """Record the admission first, so that a replica that had clients is never treated as new."""
    moment = moment_text(stage.now)
    notes: dict[str, str | None] = {names.SERVED_AT: moment, names.PROGRESS: None}
    if stage.replicas[rid].admitted_at is None:
        notes[names.ADMITTED_AT] = moment
    notes |= known_databases(stage, rid)
    stage.cluster.note(stage.service, rid, notes)
    stage.cluster.set_serving(stage.service, rid, serving=True)


def known_databases(stage: Stage, rid: str) -> dict[str, str]:
    probe = stage.replicas[rid].probe
    if probe is None:
        return {}
    recorded = {"at": moment_text(stage.now), "revision": stage.catalog.revision}
    return {
        names.DATABASES: json.dumps(dict(probe.databases)),
        names.DATABASES_RECORDED: json.dumps(recorded),
    }


def unserve(stage: Stage, rid: str) -> None:
    stage.cluster.set_serving(stage.service, rid, serving=False)


def send_back(stage: Stage, rid: str) -> None:
    stage.cluster.set_serving(stage.service, rid, serving=False)
    failures = stage.replicas[rid].soak_failures + 1
    notes: dict[str, str | None] = {
        names.SERVED_AT: None,
        names.SOAK_FAILURES: str(failures),
        names.SENT_BACK_AT: moment_text(stage.now),
    }
    stage.cluster.note(stage.service, rid, notes)


def drain(stage: Stage, rid: str) -> None:
    stage.cluster.note(stage.service, rid, {names.DRAINING_SINCE: moment_text(stage.now)})
    stage.cluster.set_serving(stage.service, rid, serving=False)


def undrain(stage: Stage, rid: str) -> None:
    notes = {names.DRAINING_SINCE: None, names.SERVED_AT: moment_text(stage.now)}
    stage.cluster.note(stage.service, rid, notes)
    stage.cluster.set_serving(stage.service, rid, serving=True)


def condemn(stage: Stage, rid: str) -> None:
    stage.cluster.note(stage.service, rid, {names.REMOVING_SINCE: moment_text(stage.now)})
    stage.cluster.set_serving(stage.service, rid, serving=False)


def note_databases(stage: Stage, rid: str) -> None:
    stage.cluster.note(stage.service, rid, known_databases(stage, rid))


def share_databases(stage: Stage, rid: str) -> None:
    """Databases that cannot be shared are recorded, and tried again later."""
    probe = stage.replicas[rid].probe
    if probe is None:
        return
    others = stage.beside(rid, lambda r: not r.removing and r.pod is PodPhase.READY)
    refused = stage.databases.share(
        login_of(stage), stage.peer(rid), others, probe.local_databases, stage.catalog
    )
    note = {
        "databases": sorted(refused),
        "why": "; ".join(f"{name}: {refused[name].why}" for name in sorted(refused)),
        "passing": any(refusal.passing for refusal in refused.values()),
        "triedAt": moment_text(stage.now),
    }
    if refused or stage.replicas[rid].not_shared:
        text = json.dumps(note) if refused else None
        stage.cluster.note(stage.service, rid, {names.NOT_SHARED: text})


def record_database_changes(stage: Stage, rid: str) -> None:
    """Other services would follow in their next pass. A dropped database is removed there at once,
    so that it accepts no more rows."""
    login, made = login_of(stage), stage.replicas[rid].database_plan.made
    stage.cluster.record_changes(warehouse_of(stage), made)
    drops = tuple((uuid, name) for uuid, name in made if name is None)
    for peer in stage.others(rid) if drops else ():
        with suppress(ClusterError):
            if peer.rid not in stage.replicas and not stage.databases.queued(login, peer).pending:
                stage.databases.follow(login, peer, drops)


def follow_catalog(stage: Stage, rid: str) -> None:
    stage.databases.follow(login_of(stage), stage.peer(rid), stage.replicas[rid].database_plan.due)


def drop_broken_tables(stage: Stage, rid: str) -> None:
    stage.databases.drop_broken_tables(login_of(stage), stage.peer(rid))


def carry_databases(stage: Stage, rid: str) -> None:
    stage.databases.carry_databases(login_of(stage), stage.peer(rid), taker_from(stage, rid))


def carry_logs(stage: Stage, rid: str) -> None:
    stage.databases.carry_logs(login_of(stage), stage.peer(rid), taker_from(stage, rid))


def taker_from(stage: Stage, rid: str) -> Peer:
    taker = taker_of(rid, stage.survivors)
    if taker is None:
        raise ClusterError(f"no other replica with write access can take over from {rid}")
    return taker


def taker_of(rid: str, survivors: Sequence[Peer]) -> Peer | None:
    """Always the same replica: one of its own service if possible, and one that can insert."""
    able = [peer for peer in survivors if peer.rid != rid and not peer.read_only]
    own = [peer for peer in able if peer.service == survivors[0].service]
    return min(own or able, key=lambda peer: peer.rid, default=None)


def leave(stage: Stage, rid: str) -> None:
    check = check_for(stage.replicas[rid], stage.service, data_stays=stage.must_evict)
    stage.databases.leave(login_of(stage), stage.peer(rid), stage.others(rid), check)


def check_for(replica: ReplicaSeen, service: Service, *, data_stays: bool) -> Check | None:
    """The check before its next step towards removal. Users cannot write to a read-only replica."""
    if replica.staying or replica.abandoned or service.read_only or not data_stays:
        return None
    if replica.probe is None:
        return Check.AWAITED if replica.removing else None
    if replica.admitted_at is None:
        return Check.OWN_WRITES
    return Check.EVERYTHING if replica.removing or replica.severed else Check.MEMORY


def stop(stage: Stage, rid: str) -> None:
    """A restarted server resumes merges automatically."""
    stage.cluster.stop(stage.service, rid)
    if stage.replicas[rid].quieted:
        stage.cluster.note(stage.service, rid, {names.QUIETED_AT: None})


def quiesce(stage: Stage, rid: str) -> None:
    """Record this first, so that merges are always resumed later."""
    stage.cluster.note(stage.service, rid, {names.QUIETED_AT: moment_text(stage.now)})
    stage.databases.quiesce(login_of(stage), stage.peer(rid))


def resume(stage: Stage, rid: str) -> None:
    stage.databases.resume(login_of(stage), stage.peer(rid))
    stage.cluster.note(stage.service, rid, {names.QUIETED_AT: None})


def delete(stage: Stage, rid: str) -> None:
    """A replica that was never condemned has lost its objects to someone else. Nothing has verified
    its volume, so that stays."""
    unverified = stage.must_evict and stage.replicas[rid].removing_since is None
    if stage.must_evict and stage.login is not None:
        stage.databases.evict(stage.login, rid, stage.survivors)
    stage.cluster.delete_replica(stage.service, rid, keep_volume=stage.keep_volumes or unverified)


ON_ONE: dict[Action, Callable[[Stage, str], None]] = {
    Action.START: start,
    Action.JOIN: join,
    Action.SERVE: serve,
    Action.UNSERVE: unserve,
    Action.SEND_BACK: send_back,
    Action.DRAIN: drain,
    Action.UNDRAIN: undrain,
    Action.CONDEMN: condemn,
    Action.NOTE_DATABASES: note_databases,
    Action.SHARE_DATABASES: share_databases,
    Action.RECORD_DATABASE_CHANGES: record_database_changes,
    Action.DROP_DATABASES: follow_catalog,
    Action.RENAME_DATABASES: follow_catalog,
    Action.DROP_BROKEN_TABLES: drop_broken_tables,
    Action.CARRY_DATABASES: carry_databases,
    Action.CARRY_LOGS: carry_logs,
    Action.LEAVE: leave,
    Action.STOP: stop,
    Action.QUIESCE: quiesce,
    Action.RESUME: resume,
    Action.DELETE: delete,
}
