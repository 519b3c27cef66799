"""One step of a restore into a new warehouse."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import timedelta

import structlog

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.restore import (
    MAX_LISTED_NAMES,
    CopyState,
    MissingAccess,
    Restore,
    RestorePhase,
    RestoreReason,
    RestoreStage,
    restore_status,
)
from clickhouse_byoc.contract.service_status import ServiceStatus
from clickhouse_byoc.controller.backups.interfaces import BackupTools, RefusedError, keys_of
from clickhouse_byoc.controller.backups.records import all_statistics
from clickhouse_byoc.controller.cluster import Key, Login, Peer
from clickhouse_byoc.controller.reconcile.restore_sending import RestoreSender
from clickhouse_byoc.controller.reconcile.service import NOW
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.replicas import PodPhase
from clickhouse_byoc.warehouses.backups.restore import (
    Comparison,
    OperationState,
    RestoreAction,
    RestoreSeen,
    RestoreStep,
    choose,
    compare,
    doubts_without_statistics,
    fail_or_retry,
    next_restore_step,
)
from clickhouse_byoc.warehouses.backups.storage import needs_copy
from clickhouse_byoc.warehouses.backups.table_statistics import databases_of
from clickhouse_byoc.warehouses.lifecycle.status import would_change
from clickhouse_byoc.warehouses.server.statements import database_uuid

log = structlog.get_logger("controller")
REPORTED_ACTIONS = (
    RestoreAction.CHOOSE,
    RestoreAction.BEGIN,
    RestoreAction.RETRY,
)


@dataclass(frozen=True, kw_only=True)
class RestoreView:
    seen: RestoreSeen
    backups: Sequence[Backup]
    login: Login | None
    everywhere: Sequence[Peer]
    """Serving replicas of all services."""
    peer: Peer | None
    """The replica that runs the restore."""


class BatchError(Exception):
    """The tables of a statement could not be prepared. This counts as its failure."""

    def __init__(self, message: str, restore: Restore) -> None:
        super().__init__(message)
        self.restore = restore


def reconcile_restore(warehouse: Warehouse, world: World) -> timedelta:
    now = world.clock()
    view = observe_restore(warehouse, world)
    step = next_restore_step(view.seen, now)
    try:
        result = take_step(step, view, warehouse, world)
    except BatchError as error:
        failed = replace(view.seen, restore=error.restore, operation=OperationState.FAILED)
        view = replace(view, seen=replace(failed, error=str(error)))
        step = next_restore_step(view.seen, now)
        result = take_step(step, view, warehouse, world)
    except (RefusedError, StoreError) as error:
        if step.action not in (RestoreAction.SEND, RestoreAction.LEAVE_OUT):
            raise
        step = fail_or_retry(view.seen, RestoreReason.STATEMENT_FAILED, str(error), now)
        result = take_step(step, view, warehouse, world)
    report(warehouse, result, world)
    if result.phase is RestorePhase.PENDING:  # also if the chosen location could not be read
        return step.look_again
    if result.ended or (step.action in REPORTED_ACTIONS and result.stage is not RestoreStage.TRIAL):
        report_restore(warehouse, result, world)
    return NOW if step.acts else step.look_again


def observe_restore(warehouse: Warehouse, world: World) -> RestoreView:
    cluster = world.cluster
    backups = world.backups.objects.backups(warehouse.namespace)
    services = cluster.services_of(Key(warehouse.namespace, warehouse.name))
    primary = next((s for s in services if s.is_primary and not s.deleting), None)
    login = cluster.login(warehouse)
    restore = warehouse.restore or Restore()
    peer = find_peer(primary, restore.rid, world)
    state, error = operation(restore, peer, primary, login, world)
    everywhere = cluster.peers(services)
    asked = warehouse.restore_from
    is_lost = state is OperationState.LOST or (state is OperationState.UNKNOWN and restore.sent)
    return RestoreView(
        seen=RestoreSeen(
            restore=restore,
            candidate=choose(asked, backups) if asked else Restore(),
            serving=settled_replicas(primary, world),
            operation=state,
            error=error,
            identity=warehouse.uid,
            behind=replicas_behind(restore, everywhere, login, world),
            successors=successors(restore, primary, login, world) if is_lost else (),
        ),
        backups=backups,
        login=login,
        everywhere=everywhere,
        peer=peer,
    )


def replicas_behind(
    restore: Restore, everywhere: Sequence[Peer], login: Login | None, world: World
) -> tuple[str, ...]:
    """Users read from every replica, so a restore is only finished when all serving ones have the
    data."""
    looks = restore.stage is RestoreStage.COMPARE and not restore.ended
    if not looks or login is None or not restore.databases:
        return ()
    return world.backups.sql.replicas_behind(login, everywhere, restore.databases)


def successors(
    restore: Restore, primary: Service | None, login: Login | None, world: World
) -> tuple[str, ...]:
    """A replica that was restarted has resumed its merges, so its parts cannot be compared."""
    if primary is None or login is None or not restore.databases:
        return ()
    peers = world.cluster.peers([primary])
    behind = world.backups.sql.replicas_behind(login, peers, restore.databases)
    return tuple(peer.rid for peer in peers if peer.rid not in (restore.rid, *behind))


def settled_replicas(primary: Service | None, world: World) -> tuple[str, ...]:
    """Returns the primary's replicas once all of them serve, so that each gets the databases at
    once."""
    if primary is None:
        return ()
    found = world.cluster.service(Key(primary.namespace, primary.name))
    status = found[1].status if found else ServiceStatus()
    if not status.ready_replicas == len(status.replicas) == primary.replicas:
        return ()
    return tuple(sorted(peer.rid for peer in world.cluster.peers([primary])))


def find_peer(primary: Service | None, rid: str, world: World) -> Peer | None:
    if primary is None or not rid:
        return None
    for one in world.cluster.observe(primary):
        if one.seen.rid == rid and one.seen.pod is PodPhase.READY and one.address:
            return Peer(rid=rid, service=primary.name, address=one.address)
    return None


def operation(
    restore: Restore,
    peer: Peer | None,
    primary: Service | None,
    login: Login | None,
    world: World,
) -> tuple[OperationState | None, str]:
    if restore.phase is not RestorePhase.RESTORING:
        return None, ""
    if peer is None or login is None:
        known = {one.seen.rid for one in world.cluster.observe(primary)} if primary else set()
        if restore.rid in known:
            return OperationState.SILENT, ""
        return OperationState.LOST, ""
    return world.backups.sql.restore_state(login, peer, restore.id)


def take_step(step: RestoreStep, view: RestoreView, warehouse: Warehouse, world: World) -> Restore:
    """Returns the state to record afterwards."""
    tools = world.backups
    match step.action:
        case RestoreAction.CHOOSE:
            try:
                return with_copy(with_databases(step.restore, warehouse, tools), warehouse)
            except StoreError as error:
                return Restore().because(RestoreReason.NO_BACKUP, str(error))
        case RestoreAction.SEND:
            return send(step.restore, view, warehouse, world)
        case RestoreAction.LEAVE_OUT:
            sender = sender_of(view.seen.restore, view, warehouse, world)
            return sender.with_failure(step.restore, view.seen.error)
        case RestoreAction.COMPARE:
            compared = compare_with_backup(step.restore, view, warehouse, world)
            if warehouse.restore_from and warehouse.restore_from.drill:
                return replace(compared, stage=RestoreStage.TRIAL)
            return finish(compared, world)
        case RestoreAction.TRY:
            return try_tables(step.restore, view, world)
        case RestoreAction.FAIL:
            resume_merges(view, tools)
    return step.restore


def with_databases(restore: Restore, warehouse: Warehouse, tools: BackupTools) -> Restore:
    """Without a Backup object, read the databases from the manifest of the backup."""
    if restore.backup or restore.place is None:
        return restore
    keys = keys_of(tools, warehouse.namespace, restore.place)
    manifest = f"{restore.path.strip('/')}/.backup"
    if tools.store.size(restore.place, keys, manifest) is None:
        where = f"{tools.store.scheme}://{restore.place.bucket}/{restore.place.prefix}{manifest}"
        return Restore().because(RestoreReason.NO_BACKUP, f"{where} does not exist")
    names = databases_of(tools.store.read(restore.place, keys, manifest))
    return replace(restore, databases=tuple(names), path=restore.path.strip("/"))


def with_copy(restore: Restore, warehouse: Warehouse) -> Restore:
    is_needed = restore.place is not None and needs_copy(warehouse, restore.place)
    return replace(restore, copy=CopyState.COPYING) if is_needed else restore


def send(restore: Restore, view: RestoreView, warehouse: Warehouse, world: World) -> Restore:
    sender, sql = sender_of(restore, view, warehouse, world), world.backups.sql
    if restore.stage is RestoreStage.STRUCTURE and not restore.position:
        restore = sender.with_findings()
        identities = {name: database_uuid(warehouse, name) for name in restore.databases}
        sql.prepare(sender.login, view.everywhere, identities)
    if restore.stage is RestoreStage.REWRITTEN and not restore.position:
        restore = sender.with_rewritten()
    if restore.stage is not RestoreStage.STRUCTURE:
        sql.hold(sender.login, view.everywhere, held=True)
    restore, without = sender.choose_batch(restore)
    if restore.stage is not RestoreStage.STRUCTURE:
        try:
            sender.raise_versions(without)
        except (RefusedError, StoreError) as error:
            raise BatchError(str(error), restore) from error
    # Must be on record even if the controller stops after sending.
    report(warehouse, replace(restore, sent=False), world)
    sql.send_restore(sender.login, sender.peer, restore, without)
    return restore


def sender_of(
    restore: Restore, view: RestoreView, warehouse: Warehouse, world: World
) -> RestoreSender:
    login, peer = require_connection(view)
    return RestoreSender(
        restore=restore, warehouse=warehouse, tools=world.backups, login=login, peer=peer
    )


def compare_with_backup(
    restore: Restore, view: RestoreView, warehouse: Warehouse, world: World
) -> Restore:
    login, peer = require_connection(view)
    tools = world.backups
    names = (*restore.databases, *restore.local_databases)
    source = next((b for b in view.backups if b.name == restore.backup), None)
    saved = all_statistics(source, tools) if source else ()
    found = tools.sql.figures(login, peer, names, None) if source and source.counted else None
    tools.sql.hold(login, view.everywhere, held=False)
    seen = compare(saved, found) if source and found is not None else Comparison()
    count = seen.equal + len(seen.differing)
    ended = replace(restore, tables=count).with_differing(seen.differing)
    if restore.differing:
        lacking = ", ".join(each.partition(": ")[0] for each in ended.differing[:MAX_LISTED_NAMES])
        more = " and more" if ended.differing[MAX_LISTED_NAMES:] else ""
        return ended.because(RestoreReason.MISSING, f"missing or not whole: {lacking}{more}")
    if source is None or found is None:
        doubts = (text for p in view.everywhere for text in doubts_without_statistics(p.image))
        return ended.with_differing(doubts).because(
            RestoreReason.NOT_COMPARED, "the backup has no table statistics to compare with"
        )
    if seen.differing:
        text = f"{len(seen.differing)} of {count} tables differ from the backup"
        return ended.because(RestoreReason.DIFFERENT, text)
    matching = "1 table matches" if count == 1 else f"{count} tables match"
    text = f"{matching} the rows and checksums in the backup"
    if not saved:
        text = "the backup has no rows to compare"
    if seen.written:
        text += f"; not compared because they have changed since: {', '.join(seen.written)}"
    return ended.because(RestoreReason.SAME, text)


def try_tables(restore: Restore, view: RestoreView, world: World) -> Restore:
    stuck = world.backups.sql.try_tables(*require_connection(view), world.backups.limits.trial)
    if stuck is None:
        return restore
    if stuck and not restore.differing:
        restore = restore.because(RestoreReason.UNUSABLE, "; ".join(stuck[:MAX_LISTED_NAMES]))
    return finish(restore.with_differing(stuck), world)


def finish(restore: Restore, world: World) -> Restore:
    if restore.missing_access is MissingAccess.PENDING:
        restore = replace(restore, missing_access=None)
    return replace(restore, phase=RestorePhase.DONE, finished_at=world.clock())


def resume_merges(view: RestoreView, tools: BackupTools) -> None:
    try:
        if view.login is not None:
            tools.sql.hold(view.login, view.everywhere, held=False)
    except ClusterError as error:
        log.warning("merges stay paused until the replicas restart", error=str(error))


def require_connection(view: RestoreView) -> tuple[Login, Peer]:
    if view.login is None or view.peer is None:
        raise ClusterError("the restoring replica is not available")
    return view.login, view.peer


def report(warehouse: Warehouse, restore: Restore, world: World) -> None:
    before = restore_status(warehouse.restore) if warehouse.restore else {}
    status = restore_status(restore)
    if would_change(before, status):
        world.cluster.report(warehouse, {"restore": status})


def report_restore(warehouse: Warehouse, restore: Restore, world: World) -> None:
    bad = restore.phase is RestorePhase.FAILED or bool(restore.differing)
    message = restore.message or f"restoring {restore.backup or restore.path}"
    log.info("restore", warehouse=warehouse.name, reason=restore.reason.value, message=message)
    world.journal.announce(warehouse, restore.reason.value, message, warning=bad)
