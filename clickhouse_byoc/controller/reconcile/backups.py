"""One pass over the backups of a warehouse: observe, decide, record and take one step."""

from dataclasses import replace
from datetime import datetime, timedelta

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup import MAX_MISSING_ENTRIES, Backup, BackupReason
from clickhouse_byoc.contract.backup_plan import DAY
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.restore import CopyState
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.backups.interfaces import BackupTools, keys_of
from clickhouse_byoc.controller.backups.records import BackupRecords
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.reconcile.activation import (
    is_activation_requested,
    reconcile_activation,
)
from clickhouse_byoc.controller.reconcile.backup_checks import BackupChecks
from clickhouse_byoc.controller.reconcile.backup_observation import BackupsPass, observe_backups
from clickhouse_byoc.controller.reconcile.backup_records import (
    finds_more_backups,
    hand_over_files,
    record_backups,
    try_to_record,
)
from clickhouse_byoc.controller.reconcile.backup_survey import BackupSurvey
from clickhouse_byoc.controller.reconcile.restore import reconcile_restore
from clickhouse_byoc.controller.reconcile.restore_copy import copy_backup, erase_used_copy
from clickhouse_byoc.controller.reconcile.service import NOW
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.warehouses.backups.chain import bases
from clickhouse_byoc.warehouses.backups.decision import (
    backups_to_update,
    decide_backups,
    is_covered,
    running_backup,
)
from clickhouse_byoc.warehouses.backups.restore import POLL
from clickhouse_byoc.warehouses.backups.steps import BackupAction, BackupStep
from clickhouse_byoc.warehouses.backups.summary import WARNING_REASONS, summary
from clickhouse_byoc.warehouses.backups.trimming import trimmed_backups
from clickhouse_byoc.warehouses.identities import awaits_identity
from clickhouse_byoc.warehouses.lifecycle.status import would_change
from clickhouse_byoc.warehouses.loss.consequences import missing_from_backups

QUIET_ACTIONS = (BackupAction.FOLLOW, BackupAction.WAIT, BackupAction.GUARD, BackupAction.WAKE)
DELAYED_RECHECK_ACTIONS = (BackupAction.CANCEL, BackupAction.WAKE)
"""Actions that others carry out asynchronously."""

log = structlog.get_logger("controller")


def reconcile_backups(key: Key, world: World) -> timedelta | None:
    """`key` is the name of a warehouse. Its backups outlive it, so it may be gone."""
    tools = world.backups
    found = world.cluster.warehouse(key)
    backups = tuple(tools.objects.backups_of(key))
    if found is None and not backups:
        tools.metrics.forget(key.name)
        tools.metrics.update_incomplete(key.name, ())
        tools.metrics.update_expiring(key.name, ())
        tools.checked_at.pop(key, None)
        return None
    if found is not None and is_restoring(found[0]):
        return advance_restore(found[0], world)
    if found is not None and erase_used_copy(found[0], world):
        return NOW
    if found is not None and is_activation_requested(found[0]):
        reconcile_activation(found[0], world)
        return NOW
    now = world.clock()
    records = BackupRecords(tools=tools, cluster=world.cluster, namespace=key.namespace)
    survey = BackupSurvey(key=key, warehouse=found[0] if found else None, records=records, now=now)
    backups = survey.update(backups)
    view = observe_backups(found, backups, key, world)
    for backup in backups_to_update(view.seen, now):
        tools.objects.report(backup)
    step = decide_backups(view.seen, now)
    if finds_more_backups(step, view.seen.place, records):
        return NOW
    take_step(step, view, key, records, now)
    apply_patches(step, view, tools, now)
    report_backups(view, key, world, now)
    record_backups(backups, records)
    for backup in () if step.acts else trimmed_backups(backups, now):
        tools.objects.report(backup)
    if step.acts and step.action not in DELAYED_RECHECK_ACTIONS:
        return NOW
    return step.look_again


def advance_restore(warehouse: Warehouse, world: World) -> timedelta:
    """The identity decides whether the servers can read the backup where it is."""
    if awaits_identity(world.cluster.deployment(), warehouse):
        return POLL
    if warehouse.restore and warehouse.restore.copy is CopyState.COPYING:
        return copy_backup(warehouse, warehouse.restore, world)
    return reconcile_restore(warehouse, world)


def is_restoring(warehouse: Warehouse) -> bool:
    restore = warehouse.restore
    asked = warehouse.restore_from is not None and not warehouse.deleting
    return asked and (restore is None or not restore.ended)


def take_step(
    step: BackupStep, view: BackupsPass, key: Key, records: BackupRecords, now: datetime
) -> None:
    backup, tools = step.backup, records.tools
    if step.action is BackupAction.SCHEDULE and step.due is not None:
        log.info("backup due", warehouse=str(key), due=format_timestamp(step.due))
        tools.objects.create(key.name, key.namespace, step.due)
    if backup is None:
        return
    match step.action:
        case BackupAction.GUARD:
            tools.objects.set_finalizer(backup, present=True)
        case BackupAction.BEGIN:
            begin(backup, view, tools)
        case BackupAction.SEND:
            send(with_stopped_databases(backup, view, tools), view, tools)
        case BackupAction.FOLLOW:
            tools.objects.report(backup)
        case BackupAction.FINISH:
            backup = backup.with_missing(missing_from_backups(view.warehouse))
            backup = verify_backup(backup, view, tools, now)
            try_to_record(backup, records)
            tools.objects.report(backup)
            step = replace(step, reason=backup.reason, message=backup.message)
            tools.metrics.attempts.labels(backup.warehouse, "done").inc()
        case BackupAction.FAIL:
            tools.objects.report(backup)
            tools.metrics.attempts.labels(backup.warehouse, "failed").inc()
        case BackupAction.CANCEL:
            login, peer = view.peer(backup.rid)
            tools.sql.cancel(login, peer, backup.id)
        case BackupAction.WAKE if view.seen.sleeping is not None:
            log.info("wake requested", service=view.seen.sleeping.service, backup=backup.name)
            tools.objects.request_wake(backup.namespace, view.seen.sleeping)
        case BackupAction.ERASE:
            erase(backup, tools)
        case BackupAction.RELEASE:
            hand_over_files(backup, records, now)
        case BackupAction.EXPIRE:
            tools.objects.delete(backup)
    announce(step, backup, tools)


def apply_patches(step: BackupStep, view: BackupsPass, tools: BackupTools, now: datetime) -> None:
    """Applies the lightweight updates for which a backup waits. Otherwise only a merge would apply
    them."""
    backup, progress = step.backup, view.seen.progress
    if step.action is not BackupAction.FOLLOW or backup is None or backup.sent:
        return
    if progress is not None and progress.changing:
        tools.sql.apply_patches(*view.peer(backup.rid), backup, now - (backup.started_at or now))


def announce(step: BackupStep, backup: Backup, tools: BackupTools) -> None:
    if step.action in QUIET_ACTIONS:
        return
    message = step.message or describe(backup)
    facts = {"backup": f"{backup.namespace}/{backup.name}", "action": step.action.value}
    log.info("backup", reason=step.reason.value, message=message, **facts)
    try:
        warning = step.reason in WARNING_REASONS
        tools.objects.announce(backup, step.reason.value, message, warning=warning)
    except ClusterError as error:
        log.warning("cannot write event", error=str(error), **facts)


def describe(backup: Backup) -> str:
    made = f"{backup.type.value} " if backup.type else ""
    return f"{made}backup of {backup.warehouse}, attempt {backup.attempt}, on {backup.rid or '-'}"


def begin(backup: Backup, view: BackupsPass, tools: BackupTools) -> None:
    """A backup that cannot begin stays pending, and says why."""
    try:
        begun = with_databases(backup, view, tools)
    except ClusterError as error:
        waiting = next(each for each in view.seen.backups if each.name == backup.name)
        tools.objects.report(waiting.because(BackupReason.REPLICA_UNREACHABLE, str(error)))
        raise
    tools.objects.report(begun)


def with_databases(backup: Backup, view: BackupsPass, tools: BackupTools) -> Backup:
    """Adds the databases that exist at the start. Databases created later are in the next
    backup."""
    login, peer = view.peer(backup.rid)
    shared, local = tools.sql.databases(login, peer)
    others = [other for other in view.peers if other.rid != backup.rid and not other.read_only]
    missing: list[str] = []
    for other in others:
        theirs, own = tools.sql.databases(login, other)
        lacking = [*own, *(name for name in theirs if name not in shared)]
        missing += [f"{name} on replica {other.rid}" for name in lacking]
    left_out = tools.sql.gather(login, [peer, *others], (*shared, *local))
    notes = (*inactive_objects(view.warehouse), *left_out.notes)
    return replace(
        backup,
        databases=tuple(shared),
        local_databases=tuple(local),
        missing_databases=(),
        not_included=notes[:MAX_MISSING_ENTRIES],
    ).with_missing((*missing_from_backups(view.warehouse), *missing, *left_out.missing))


def inactive_objects(warehouse: Warehouse | None) -> list[str]:
    count = warehouse.restore.inactive_count if warehouse and warehouse.restore else 0
    return [f"the definitions of {count} objects that wait for activation"] if count else []


def with_stopped_databases(backup: Backup, view: BackupsPass, tools: BackupTools) -> Backup:
    """BACKUP silently skips the rows of tables that the replica lacks."""
    return backup.with_missing(
        f"any tables of {name} that replica {backup.rid} lacks, where its replication has stopped"
        for name in tools.sql.stopped_databases(*view.peer(backup.rid))
        if name in backup.databases
    )


def send(backup: Backup, view: BackupsPass, tools: BackupTools) -> None:
    """The operation ID has already been recorded, so it is always possible to check whether this
    was sent."""
    login, peer = view.peer(backup.rid)
    by_name = {each.name: each for each in view.seen.backups}
    below = bases(backup, by_name)
    if backup.missing_databases:  # must be on record even if the controller stops after sending
        tools.objects.report(replace(backup, sent=False))
    tools.sql.send(login, peer, backup, below[0].path if below else "")
    tools.objects.report(backup)


def verify_backup(backup: Backup, view: BackupsPass, tools: BackupTools, now: datetime) -> Backup:
    """A backup whose checks get no answer for some time is incomplete."""
    try:
        backup = with_stopped_databases(backup, view, tools)
        return checks_of(backup, view, tools).verify(backup)
    except ClusterError as error:
        running = running_backup(view.seen) or backup
        since = running.seen_at or now
        if timedelta(0) <= now - since < tools.limits.checks:
            text = f"the backup is written, but could not be checked yet: {error}"
            tools.objects.report(replace(running, seen_at=since).because(running.reason, text))
            raise
        return backup.with_missing([f"possibly more, because it could not be checked: {error}"])


def checks_of(backup: Backup, view: BackupsPass, tools: BackupTools) -> BackupChecks:
    login, peer = view.peer(backup.rid)
    if backup.place is None:
        raise ClusterError("its location is not known")
    if (keeper_address := view.find_keeper()) is None:
        raise ClusterError("Keeper has no majority")
    keys = keys_of(tools, backup.namespace, backup.place)
    return BackupChecks(
        tools=tools,
        files=BackupFiles(store=tools.store, place=backup.place, keys=keys, path=backup.path),
        login=login,
        peer=peer,
        keeper_address=keeper_address,
        others=view.seen.backups,
    )


def erase(backup: Backup, tools: BackupTools) -> None:
    if backup.place is not None:
        keys = keys_of(tools, backup.namespace, backup.place)
        if not tools.store.erase(backup.place, keys, backup.folder):
            return
    tools.objects.set_finalizer(backup, present=False)


def report_backups(view: BackupsPass, key: Key, world: World, now: datetime) -> None:
    """Updates the metrics, and the status of the warehouse if it has changed."""
    seen, warehouse = view.seen, view.warehouse
    plan = seen.plan if seen.plan is not None and seen.plan.enabled else None
    made_at = seen.made_at if plan and seen.place else None
    good = replace(seen, backups=tuple(b for b in seen.backups if b.good and not b.expires_soon))
    whole_at = now if is_covered(good) else None
    # No backup starts a stopped primary, so a night's stop must not count as missed backups.
    period = max(plan.period, DAY if seen.stopped else plan.period) if plan else None
    world.backups.metrics.update(key.name, made_at, period, seen.backups, whole_at)
    world.backups.metrics.update_incomplete(key.name, seen.backups if warehouse else ())
    world.backups.metrics.update_expiring(key.name, seen.backups)
    if warehouse is None or view.reported is None:
        return
    status = write(summary(seen, now))
    if would_change(view.reported.document.get("backups") or {}, status):
        world.cluster.report(warehouse, {"backups": status})
