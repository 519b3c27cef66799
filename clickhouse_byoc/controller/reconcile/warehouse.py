"""One pass over a warehouse: version, passwords, Keeper and deletion."""

from dataclasses import replace
from datetime import timedelta

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.limits import NEW_SYSTEM_TABLES
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.controller.cluster import Key, WarehouseObservation
from clickhouse_byoc.controller.reconcile.data_erasure import erase_data
from clickhouse_byoc.controller.reconcile.identities import assign_identity
from clickhouse_byoc.controller.reconcile.keeper.definitions_copy import COPY_INTERVAL, check_keeper
from clickhouse_byoc.controller.reconcile.keeper.membership import (
    LONG_RECHECK,
    SHORT_RECHECK,
    images_during_change,
    member_step,
    step_from,
    with_members,
)
from clickhouse_byoc.controller.reconcile.keeper.recovery_pass import RecoveryPass, wants_recovery
from clickhouse_byoc.controller.reconcile.service import NOW
from clickhouse_byoc.controller.reconcile.sharing_default import begin_sharing
from clickhouse_byoc.controller.reconcile.warehouse_credentials import (
    credentials_step,
    ensure_credentials,
)
from clickhouse_byoc.controller.reconcile.warehouse_keys import (
    Keyring,
    ensure_keys,
    observe_keys,
)
from clickhouse_byoc.controller.reconcile.warehouse_pass import (
    NOT_READY,
    WarehousePass,
    has_majority,
    readiness_message,
)
from clickhouse_byoc.controller.reconcile.warehouse_report import report
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.steps import Action, Reason, Step
from clickhouse_byoc.warehouses.identities import awaits_identity, describe_refusal
from clickhouse_byoc.warehouses.keeper.members import MemberStep
from clickhouse_byoc.warehouses.keeper.recovery import KeeperData
from clickhouse_byoc.warehouses.lifecycle.status import (
    ReportedWarehouse,
)
from clickhouse_byoc.warehouses.server.storage_profiles import missing_engine
from clickhouse_byoc.warehouses.versions import (
    next_images,
    upgrade_condition,
    why_not_created,
)

IDENTITY_RECHECK = timedelta(seconds=10)
DESTRUCTIVE_ACTIONS = frozenset({Action.RECORD_MEMBERS, Action.DELETE_VOLUME})
"""These actions require fresh state instead of the cache."""


def reconcile_warehouse(key: Key, world: World) -> timedelta | None:
    found = current_warehouse(key, world)
    if found is None:
        return None
    warehouse, reported = found
    try:
        if warehouse.system_tables_granted and not warehouse.names_system_tables:
            world.cluster.change_spec(warehouse, {"systemTables": NEW_SYSTEM_TABLES})
            return NOW
        if warehouse.finalizing:
            world.cluster.take_over_objects(warehouse)
        view = observe_warehouse(warehouse, world)
        careful = view.step.action in DESTRUCTIVE_ACTIONS or wants_recovery(warehouse)
        if careful and world.cluster.refresh_warehouse_cache(warehouse):
            found = world.cluster.warehouse(key)
            if found is None:
                return None
            warehouse, reported = found
            if warehouse.deleting or wants_recovery(warehouse):  # members do not depend on services
                world.cluster.refresh_services(key.namespace)
            view = observe_warehouse(warehouse, world)
        if view.step.action is Action.ADD_FINALIZER and awaits_identity(view.deployment, warehouse):
            account = assign_identity(warehouse, world.cluster, world.backups.store)
            if account is None:
                refusal = step_of(
                    Action.WAIT, Reason.NO_IDENTITY, describe_refusal(view.deployment, warehouse)
                )
                view = replace(view, step=replace(refusal, look_again=IDENTITY_RECHECK))
            elif account != warehouse.service_account:
                world.cluster.change_spec(warehouse, {"serviceAccount": account})
                return NOW
        view = with_keeper_data(view, world)
        report(view, reported, world)
        world.journal.step(warehouse, view.step, None)
        take_step(view, world)
        if warehouse.finalizing and not warehouse.deleting:
            world.cluster.update_copies(warehouse)
            begin_sharing(warehouse, view.services, world.cluster)
    except ClusterError as error:
        world.journal.report_failure(warehouse, error)
        raise
    return NOW if view.step.acts else view.step.look_again


def observe_warehouse(recorded: Warehouse, world: World) -> WarehousePass:
    cluster, now = world.cluster, world.clock()
    deployment = cluster.deployment()
    upgrade = next_images(deployment, recorded, now)
    images = images_during_change(recorded, upgrade.images)
    warehouse = with_members(replace(recorded, images=images), cluster)
    services = list(cluster.services_of(Key(recorded.namespace, recorded.name)))
    observed = cluster.observe_warehouse(deployment, warehouse)
    members = member_step(warehouse, observed, world)
    keyring = observe_keys(warehouse, deployment, cluster, world.data_keys)
    return WarehousePass(
        warehouse=warehouse,
        deployment=deployment,
        observed=observed,
        services=services,
        current=upgrade_condition(upgrade, deployment, warehouse, now),
        members=members,
        keyring=keyring,
        step=refusal_step(deployment, warehouse)
        or next_warehouse_step(warehouse, observed, members, services, keyring),
    )


def with_keeper_data(view: WarehousePass, world: World) -> WarehousePass:
    """Copies the definitions in Keeper, or reports their loss, or works on the recovery."""
    tools, step = world.recovery, view.step
    check = check_keeper(view.warehouse, view.observed, tools, world.clock())
    warehouse = replace(view.warehouse, keeper_data_lost=check.data is KeeperData.LOST)
    if tools is not None and wants_recovery(warehouse) and not step.acts:
        warehouse = RecoveryPass(
            warehouse=warehouse,
            observed=view.observed,
            services=view.services,
            data=check.data,
            world=world,
            tools=tools,
        ).advance()
    if warehouse.keeper_trouble and not step.acts:
        step = step_of(Action.WAIT, Reason.KEEPER_DATA_LOST, warehouse.keeper_trouble)
    if tools is not None:
        soon = SHORT_RECHECK if warehouse.recovering else COPY_INTERVAL
        step = replace(step, look_again=min(step.look_again, soon))
    return replace(view, warehouse=warehouse, step=step, copied=check.copied)


def current_warehouse(key: Key, world: World) -> tuple[Warehouse, ReportedWarehouse] | None:
    """Returns the warehouse. If it is being deleted, it is read afresh instead of from the
    cache."""
    found = world.cluster.warehouse(key)
    if found is None or not found[0].deleting:
        return found
    world.cluster.refresh_warehouse_cache(found[0])
    world.cluster.refresh_services(key.namespace)
    return world.cluster.warehouse(key)


def refusal_step(deployment: Deployment, warehouse: Warehouse) -> Step | None:
    """Returns a step that waits if a new warehouse has no usable engine. This is checked only
    before anything is created."""
    if warehouse.deleting or warehouse.finalizing:
        return None
    if problem := why_not_created(warehouse):
        return step_of(Action.WAIT, Reason.VERSION_TOO_OLD, problem)
    problem = missing_engine(deployment, warehouse)
    return step_of(Action.WAIT, Reason.NO_ENGINE, problem) if problem else None


def next_warehouse_step(
    warehouse: Warehouse,
    observed: WarehouseObservation,
    members: MemberStep,
    services: list[Service],
    keyring: Keyring | None,
) -> Step:
    if warehouse.deleting:
        return deletion_step(warehouse, observed, services)
    if not warehouse.finalizing:
        return step_of(Action.ADD_FINALIZER, Reason.NOT_GUARDED)
    if keyring is not None and (keyring.is_refused or keyring.action is not Action.WAIT):
        return step_of(keyring.action, keyring.reason, keyring.decision.message)
    has_run = warehouse.ensemble.founded or warehouse.recovery is not None
    credentials = credentials_step(warehouse, observed.credentials, has_run=has_run)
    if credentials is not None and (credentials.acts or not has_run):
        return credentials
    if observed.passwords_differ:
        return step_of(Action.ENSURE_PASSWORDS, Reason.PASSWORDS_CHANGED)
    if observed.objects_differ:
        return step_of(Action.ENSURE_OBJECTS, Reason.OBJECTS_DIFFER)
    step = step_from(members, warehouse)
    if not step.acts and not has_majority(warehouse, observed):
        message = f"{readiness_message(warehouse, observed)}; {step.message}".removesuffix("; ")
        reason = Reason.MEMBER_LOST if step.reason is Reason.MEMBER_LOST else NOT_READY
        return replace(step, reason=reason, message=message)
    if not step.acts and credentials is not None:
        return replace(credentials, look_again=step.look_again)
    troubled = keyring is not None and keyring.decision.trouble is not None
    if step.reason is Reason.STEADY and keyring is not None and troubled:
        return step_of(Action.WAIT, keyring.reason, keyring.decision.message)
    return step


def deletion_step(
    warehouse: Warehouse, observed: WarehouseObservation, services: list[Service]
) -> Step:
    if not warehouse.finalizing:
        return step_of(Action.WAIT, Reason.ALL_GONE)
    if services:
        names = ", ".join(sorted(service.name for service in services))
        return step_of(Action.WAIT, Reason.SERVICES_EXIST, f"delete its services first: {names}")
    if observed.objects_left:
        return step_of(Action.DELETE, Reason.DELETE_WANTED)
    if observed.pods_left:
        return step_of(Action.WAIT, Reason.POD_ENDING)
    return step_of(Action.DROP_FINALIZER, Reason.ALL_GONE)


def step_of(action: Action, reason: Reason, message: str = "") -> Step:
    return Step(
        action=action, reason=reason, state=State.DONE, message=message, look_again=LONG_RECHECK
    )


def take_step(view: WarehousePass, world: World) -> None:
    cluster, warehouse = world.cluster, view.warehouse
    match view.step.action:
        case Action.ADD_FINALIZER:
            cluster.set_finalizer(warehouse, present=True)
        case Action.MAKE:
            ensure_credentials(view.step, warehouse, world)
        case Action.ENSURE_PASSWORDS:
            cluster.ensure_passwords(warehouse)
        case Action.ENSURE_OBJECTS:
            cluster.ensure_keeper(view.deployment, warehouse)
        case Action.ENSURE_KEYS if view.keyring is not None:
            ensure_keys(view.keyring, warehouse, view.deployment, cluster, world.data_keys)
        case Action.DELETE_VOLUME if view.members.delete_volume is not None:
            cluster.delete_keeper_volume(warehouse, view.members.delete_volume)
        case Action.DELETE:
            cluster.delete_warehouse_objects(warehouse)
        case Action.DROP_FINALIZER if erase_data(warehouse, view.deployment, world):
            cluster.delete_last_objects(warehouse)
            cluster.set_finalizer(warehouse, present=False)
