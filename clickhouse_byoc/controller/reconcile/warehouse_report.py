"""Writes the phase and the conditions of a warehouse after a pass."""

from dataclasses import replace

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.warehouse_status import WarehouseStatus
from clickhouse_byoc.controller.cluster import Key, WarehouseObservation
from clickhouse_byoc.controller.reconcile.warehouse_keys import (
    encrypted_condition,
    encryption_status,
)
from clickhouse_byoc.controller.reconcile.warehouse_pass import (
    NOT_READY,
    WarehousePass,
    has_majority,
    readiness_message,
)
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.steps import Reason, Step
from clickhouse_byoc.warehouses.backups.restore_conditions import restored_condition
from clickhouse_byoc.warehouses.backups.summary import backup_conditions
from clickhouse_byoc.warehouses.lifecycle.packed_parts import packed_parts_condition
from clickhouse_byoc.warehouses.lifecycle.status import (
    Condition,
    ReportedWarehouse,
    warehouse_status,
    would_change,
)
from clickhouse_byoc.warehouses.lifecycle.upgrade_end import upgrade_end_condition, with_data_format
from clickhouse_byoc.warehouses.loss.consequences import loss_conditions
from clickhouse_byoc.warehouses.server.declared_users import users_condition

PHASES_BEFORE_READY = (None, "Pending", "Creating")
SERVING_PHASES = ("Ready", "Scaling")
REFUSALS = frozenset(
    {Reason.NO_TDE_KEY, Reason.NO_IDENTITY, Reason.NO_ENGINE, Reason.VERSION_TOO_OLD}
)
REPAIRS = frozenset({Reason.OBJECTS_DIFFER, Reason.CREDENTIALS_RESTORED})


def report(view: WarehousePass, reported: ReportedWarehouse, world: World) -> None:
    """Records changes of the members before any objects are created for them."""
    before, warehouse, current = reported.status, view.warehouse_to_record, view.current
    phase = phase_of(view, before.phase or None)
    keys = (Key(each.namespace, each.name) for each in view.services)
    services = list(filter(None, map(world.cluster.service, keys)))
    warehouse = with_data_format(view.deployment, warehouse, services, world.clock())
    unended = upgrade_end_condition(view.deployment, warehouse, services)
    packed = packed_parts_condition(view.deployment, warehouse, services)
    status = warehouse_status(
        warehouse=replace(warehouse, writes_packed_parts=packed is not None and packed.holds),
        phase=phase,
        keeper_ready=view.ready_members,
        keeper_founded=is_founded(view, reported),
        services=len(view.services),
        conditions=[
            *conditions_of(view, phase),
            *filter(None, [view.copied, packed, unended]),
            *encrypted_condition(view.keyring),
            *backup_conditions(before.backups),
            *users_condition(warehouse, before.users),
            current,
        ],
        encryption=encryption_status(view.keyring),
        before=before,
        now=world.clock(),
    )
    if would_change(reported.document, status):
        world.cluster.report(warehouse, status)
    if upgrade_wait_changed(before, current):
        world.journal.announce(
            warehouse, current.reason, current.message or warehouse.images.server, warning=False
        )


def upgrade_wait_changed(before: WarehouseStatus, current: Condition) -> bool:
    """Returns whether an upgrade starts to wait, or stops waiting and starts."""
    earlier = before.condition(current.type)
    return (earlier is None or earlier.status == "True") is not current.holds


def phase_of(view: WarehousePass, before: str | None) -> str:
    warehouse, reason = view.warehouse, view.step.reason
    if warehouse.deleting:
        return "Deleting"
    if warehouse.keeper_trouble:
        return "Degraded"
    if reason is Reason.STEADY:
        return "Ready"
    if has_majority(warehouse, view.observed) and reason is not Reason.MEMBER_LOST:
        if is_resized(view):
            return "Scaling"
        if before in SERVING_PHASES and reason in REPAIRS:
            return before
    return "Creating" if before in PHASES_BEFORE_READY else "Degraded"


def is_founded(view: WarehousePass, reported: ReportedWarehouse) -> bool:
    """Returns whether Keeper has been bootstrapped. From then on, services can rely on it, because
    no member may start without data any more."""
    told_before = bool(reported.status.keeper.founded)
    written = view.warehouse.ensemble.founded and not view.observed.objects_differ
    return told_before or written


def is_resized(view: WarehousePass) -> bool:
    ensemble = view.warehouse.ensemble
    as_wanted = ensemble.settled and len(ensemble.members) == view.warehouse.keeper.replicas
    return ensemble.founded and not as_wanted


def conditions_of(view: WarehousePass, phase: str) -> list[Condition]:
    step, observed, warehouse = view.step, view.observed, view.warehouse
    ready = phase in SERVING_PHASES
    resized = is_resized(view)
    return [
        accepted_condition(step),
        keeper_condition(warehouse, observed),
        Condition(
            type="KeeperSized",
            holds=not resized,
            reason=step.reason.value if resized else "AsWanted",
            message=step.message if resized else "",
        ),
        Condition(
            type="Ready",
            holds=ready,
            reason=phase if ready else step.reason.value,
            message=step.message,
        ),
        *restored_condition(warehouse),
        *loss_conditions(warehouse),
    ]


def keeper_condition(warehouse: Warehouse, observed: WarehouseObservation) -> Condition:
    trouble, majority = warehouse.keeper_trouble, has_majority(warehouse, observed)
    reason = "Majority" if majority else NOT_READY.value
    return Condition(
        type="KeeperReady",
        holds=majority and not trouble,
        reason=Reason.KEEPER_DATA_LOST.value if trouble else reason,
        message=trouble or readiness_message(warehouse, observed),
    )


def accepted_condition(step: Step) -> Condition:
    if step.reason in REFUSALS:
        return Condition(
            type="Accepted", holds=False, reason=step.reason.value, message=step.message
        )
    return Condition(type="Accepted", holds=True, reason="Accepted")
