"""Carry out one step with calls to the cluster and its databases."""

import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.common.redaction import redacted
from clickhouse_byoc.contract import names
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.controller.cluster import Peer
from clickhouse_byoc.controller.kubernetes.progress_note import progress_text
from clickhouse_byoc.controller.reconcile.copy_meter import CopyMeter
from clickhouse_byoc.controller.reconcile.hand_over import check_for, copy_target
from clickhouse_byoc.controller.reconcile.replica_creation import create_replicas, seed_steps
from clickhouse_byoc.controller.reconcile.seed_steps import SeedSteps
from clickhouse_byoc.controller.reconcile.step_context import (
    StepContext,
    login_of,
    warehouse_of,
)
from clickhouse_byoc.scaling.replicas import PodPhase
from clickhouse_byoc.scaling.steps import Action, Step

NOT_WITHDRAWN = {names.WITHDRAWN_AT: None, names.REVIEW_SINCE: None}


def take_step(step: Step, context: StepContext) -> None:
    cluster, service = context.cluster, context.service
    match step.action:
        case Action.WAIT | Action.ABORT | Action.BACK_UP:
            return
        case Action.ADD_FINALIZER:
            cluster.set_finalizer(service, present=True)
        case Action.DROP_FINALIZER:
            cluster.set_finalizer(service, present=False)
        case Action.ENSURE_OBJECTS:
            cluster.ensure_service_objects(service)
            if context.warehouse is not None and not service.deleting:
                cluster.ensure_settings(context.deployment, context.warehouse, service)
        case Action.MAKE:
            create_replicas(step.count, context)
        case Action.NOTE_PROGRESS:
            note_progress(step.rids, context)
        case Action.PACK_SEED | Action.REGISTER_SEED | Action.VERIFY_SEED:
            for rid in step.rids:
                if seed := context.replicas[rid].seed:
                    SEED_ACTIONS[step.action](seed_steps(context), context.peer(rid), seed)
        case _:
            for rid in step.rids:
                REPLICA_ACTIONS[step.action](context, rid)


def start(context: StepContext, rid: str) -> None:
    service = context.service
    if service.deleting and service.tls is not None and context.warehouse is not None:
        own = context.cluster.own_configs.of_replica(service, rid)
        going = replace(service.without_tls_if_deleted, replica_config=own)
        context.cluster.ensure_replica(context.deployment, context.warehouse, going, rid)
    context.cluster.start(service, rid)
    if context.replicas[rid].stopped_at:
        context.cluster.note(service, rid, {names.STOPPED_AT: None})


def rebuild(context: StepContext, rid: str) -> None:
    service, cluster, warehouse = context.service, context.cluster, warehouse_of(context)
    if service.deleting:
        wanted = cluster.own_configs.wanted(warehouse, service)
        service = replace(service.without_tls_if_deleted, replica_config=wanted)
    if service.replica_config.problem:
        service = replace(service, replica_config=cluster.own_configs.of_replica(service, rid))
    cluster.volumes.rebuild(context.deployment, warehouse, service, context.replicas[rid])


def begin_repair(context: StepContext, rid: str) -> None:
    replica = context.replicas[rid]
    context.cluster.failed_starts.begin_repair(context.deployment, context.service, replica)


def end_repair(context: StepContext, rid: str) -> None:
    context.cluster.failed_starts.end_repair(context.service, rid)


def join(context: StepContext, rid: str) -> None:
    login, warehouse, sources = login_of(context), warehouse_of(context), context.sources(rid)
    context.databases.join(login, warehouse, context.peer(rid), sources, context.catalog)


def note_progress(rids: Sequence[str], context: StepContext) -> None:
    meter = CopyMeter(
        databases=context.databases, login=login_of(context), limits=context.limits, now=context.now
    )
    source = meter.source(context.survivors)
    for rid in rids:
        progress = meter.progress(context.replicas[rid], context.peer(rid), source)
        context.cluster.note(context.service, rid, {names.PROGRESS: progress_text(progress)})


def warm_cache(context: StepContext, rid: str) -> None:
    """Starts to fill the replica's cache. It is tried only once, so that neither an error nor a
    crash holds up the change."""
    context.cluster.note(context.service, rid, {names.WARMING_SINCE: format_timestamp(context.now)})
    serving = [context.peer(each.rid) for each in context.replicas.values() if each.up]
    peer, limit = context.peer(rid), context.limits.warm_up
    try:
        context.databases.start_warm_up(login_of(context), peer, serving, limit)
    except ClusterError as error:
        message = f"replica {rid} will serve with an empty cache: {redacted(str(error))}"
        context.cluster.announce(context.service, "NotWarmed", message, warning=True)


def serve(context: StepContext, rid: str) -> None:
    """Record the admission first, so that a replica that had clients is never treated as new."""
    moment = format_timestamp(context.now)
    notes: dict[str, str | None] = {names.SERVED_AT: moment, names.PROGRESS: None, **NOT_WITHDRAWN}
    if context.replicas[rid].admitted_at is None:
        notes[names.ADMITTED_AT] = moment
    if context.replicas[rid].database_plan.settled:
        notes |= known_databases(context, rid)
    context.cluster.note(context.service, rid, notes)
    context.cluster.volumes.record(context.service)
    context.cluster.set_serving(context.service, rid, serving=True)


def known_databases(context: StepContext, rid: str) -> dict[str, str]:
    probe = context.replicas[rid].probe
    if probe is None:
        return {}
    recorded = {"at": format_timestamp(context.now), "revision": context.catalog.revision}
    return {
        names.DATABASES: json.dumps(dict(probe.databases)),
        names.DATABASES_RECORDED: json.dumps(recorded),
    }


def unserve(context: StepContext, rid: str) -> None:
    context.cluster.set_serving(context.service, rid, serving=False)


def withdraw(context: StepContext, rid: str) -> None:
    context.cluster.set_serving(context.service, rid, serving=False)
    notes = {names.WITHDRAWN_AT: format_timestamp(context.now), names.REVIEW_SINCE: None}
    context.cluster.note(context.service, rid, notes)


def begin_review(context: StepContext, rid: str) -> None:
    context.cluster.note(context.service, rid, {names.REVIEW_SINCE: format_timestamp(context.now)})


def end_review(context: StepContext, rid: str) -> None:
    context.cluster.note(context.service, rid, {names.REVIEW_SINCE: None})


def send_back(context: StepContext, rid: str) -> None:
    context.cluster.set_serving(context.service, rid, serving=False)
    failures = context.replicas[rid].soak_failures + 1
    notes: dict[str, str | None] = {
        names.SERVED_AT: None,
        names.SOAK_FAILURES: str(failures),
        names.SENT_BACK_AT: format_timestamp(context.now),
    }
    context.cluster.note(context.service, rid, notes)


def drain(context: StepContext, rid: str) -> None:
    context.cluster.note(
        context.service, rid, {names.DRAINING_SINCE: format_timestamp(context.now)}
    )
    context.cluster.set_serving(context.service, rid, serving=False)


def undrain(context: StepContext, rid: str) -> None:
    notes = {
        names.DRAINING_SINCE: None,
        names.SERVED_AT: format_timestamp(context.now),
        names.PROGRESS: None,
    } | NOT_WITHDRAWN
    context.cluster.note(context.service, rid, notes)
    context.cluster.set_serving(context.service, rid, serving=True)


def condemn(context: StepContext, rid: str) -> None:
    context.cluster.note(
        context.service, rid, {names.REMOVING_SINCE: format_timestamp(context.now)}
    )
    context.cluster.set_serving(context.service, rid, serving=False)
    if (probe := context.replicas[rid].probe) and probe.warming:  # it would delay the removal
        context.databases.end_warm_up(login_of(context), context.peer(rid))


def discard(context: StepContext, rid: str) -> None:
    context.cluster.note(context.service, rid, {names.ABANDONED: "true"})
    condemn(context, rid)


def note_databases(context: StepContext, rid: str) -> None:
    context.cluster.note(context.service, rid, known_databases(context, rid))


def share_databases(context: StepContext, rid: str) -> None:
    """Databases that cannot be shared are recorded, and tried again later."""
    probe = context.replicas[rid].probe
    if probe is None:
        return
    others = context.survivors_and_siblings(
        rid, lambda r: not r.removing and r.pod is PodPhase.READY
    )
    refused = context.databases.share(
        login_of(context), context.peer(rid), others, probe.local_databases, context.catalog
    )
    note = {
        "databases": sorted(refused),
        "why": "; ".join(f"{name}: {refused[name].why}" for name in sorted(refused)),
        "passing": any(refusal.passing for refusal in refused.values()),
        "triedAt": format_timestamp(context.now),
    }
    if refused or context.replicas[rid].not_shared:
        text = json.dumps(note) if refused else None
        context.cluster.note(context.service, rid, {names.NOT_SHARED: text})


def record_database_changes(context: StepContext, rid: str) -> None:
    """Other services would follow in their next pass. A dropped database is removed there at once,
    so that it accepts no more rows."""
    login, made = login_of(context), context.replicas[rid].database_plan.made
    context.cluster.record_changes(warehouse_of(context), made)
    drops = tuple((uuid, name) for uuid, name in made if name is None)
    for peer in context.others(rid) if drops else ():
        with suppress(ClusterError):  # it follows in its own next pass
            if (
                peer.rid not in context.replicas
                and not context.databases.queued_statements(login, peer).pending
            ):
                context.databases.follow(login, peer, drops)


def follow_catalog(context: StepContext, rid: str) -> None:
    context.databases.follow(
        login_of(context), context.peer(rid), context.replicas[rid].database_plan.due
    )


def drop_broken_tables(context: StepContext, rid: str) -> None:
    context.databases.drop_broken_tables(login_of(context), context.peer(rid))


def copy_databases(context: StepContext, rid: str) -> None:
    context.databases.copy_databases(
        login_of(context), context.peer(rid), require_copy_target(context, rid)
    )


def copy_logs(context: StepContext, rid: str) -> None:
    context.databases.copy_logs(
        login_of(context), context.peer(rid), require_copy_target(context, rid)
    )


def require_copy_target(context: StepContext, rid: str) -> Peer:
    target = copy_target(rid, context.survivors)
    if target is None:
        raise ClusterError(f"no other replica with write access can take over from {rid}")
    return target


def leave(context: StepContext, rid: str) -> None:
    check = check_for(context.replicas[rid], context.service, data_stays=context.must_evict)
    context.databases.leave(login_of(context), context.peer(rid), context.others(rid), check)


def stop(context: StepContext, rid: str) -> None:
    """A restarted server resumes merges automatically."""
    if not context.service.is_primary and context.replicas[rid].staying:
        context.cluster.note(
            context.service, rid, {names.STOPPED_AT: format_timestamp(context.now)}
        )
    context.cluster.stop(context.service, rid)
    if context.replicas[rid].quieted:
        context.cluster.note(context.service, rid, {names.QUIETED_AT: None})


def quiesce(context: StepContext, rid: str) -> None:
    """The request is recorded first, so that merges are always resumed later."""
    context.cluster.note(context.service, rid, {names.QUIETED_AT: format_timestamp(context.now)})
    context.databases.quiesce(login_of(context), context.peer(rid))


def resume(context: StepContext, rid: str) -> None:
    context.databases.resume(login_of(context), context.peer(rid))
    context.cluster.note(context.service, rid, {names.QUIETED_AT: None})


def delete(context: StepContext, rid: str) -> None:
    """Deletes a replica. If it was never condemned, nothing has verified its volume, so that
    stays."""
    unverified = context.must_evict and context.replicas[rid].removing_since is None
    if context.replicas[rid].seed_open or not context.replicas[rid].whole:
        context.cluster.seeds.delete_packer(context.service, rid)
    if context.must_evict and context.login is not None:
        context.databases.evict(context.login, rid, context.sources(rid))
    context.cluster.delete_replica(
        context.service, rid, keep_volume=context.keep_volumes or unverified
    )


SEED_ACTIONS = {
    Action.PACK_SEED: SeedSteps.pack,
    Action.REGISTER_SEED: SeedSteps.register,
    Action.VERIFY_SEED: SeedSteps.verify,
}
REPLICA_ACTIONS: dict[Action, Callable[[StepContext, str], None]] = {
    Action.START: start,
    Action.REBUILD: rebuild,
    Action.BEGIN_REPAIR: begin_repair,
    Action.END_REPAIR: end_repair,
    Action.JOIN: join,
    Action.WARM_CACHE: warm_cache,
    Action.SERVE: serve,
    Action.UNSERVE: unserve,
    Action.WITHDRAW: withdraw,
    Action.BEGIN_REVIEW: begin_review,
    Action.END_REVIEW: end_review,
    Action.SEND_BACK: send_back,
    Action.DRAIN: drain,
    Action.UNDRAIN: undrain,
    Action.CONDEMN: condemn,
    Action.DISCARD: discard,
    Action.NOTE_DATABASES: note_databases,
    Action.SHARE_DATABASES: share_databases,
    Action.RECORD_DATABASE_CHANGES: record_database_changes,
    Action.DROP_DATABASES: follow_catalog,
    Action.RENAME_DATABASES: follow_catalog,
    Action.DROP_BROKEN_TABLES: drop_broken_tables,
    Action.CARRY_DATABASES: copy_databases,
    Action.CARRY_LOGS: copy_logs,
    Action.LEAVE: leave,
    Action.STOP: stop,
    Action.QUIESCE: quiesce,
    Action.RESUME: resume,
    Action.DELETE: delete,
}
