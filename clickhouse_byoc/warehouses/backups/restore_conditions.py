"""How a restore shows in the conditions of its warehouse and of its services."""

from dataclasses import replace

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.restore import Restore, RestorePhase
from clickhouse_byoc.contract.service_status import Phase
from clickhouse_byoc.warehouses.backups.earlier_restores import earlier_restore_conditions
from clickhouse_byoc.warehouses.lifecycle.phases import RESTORE_FAILED
from clickhouse_byoc.warehouses.lifecycle.status import Condition

SERVING = (Phase.RUNNING, Phase.SCALING)


def unfinished_restore(warehouse: Warehouse | None) -> Restore | None:
    """The restore of a warehouse that does not have all its data."""
    if warehouse is None or warehouse.restore_from is None:
        return None
    restore = warehouse.restore or Restore()
    return None if restore.phase is RestorePhase.DONE else restore


def restore_in_the_way(warehouse: Warehouse | None) -> Restore | None:
    """The restore of a warehouse that lacks data, or admits no client."""
    is_closed = warehouse is not None and warehouse.is_closed
    return unfinished_restore(warehouse) or (warehouse.restore if warehouse and is_closed else None)


def phase_during_restore(phase: Phase, warehouse: Warehouse | None) -> Phase:
    """Replicas serve while the data arrives, but the service is not running before it has."""
    restore = restore_in_the_way(warehouse)
    if restore is None or phase not in SERVING:
        return phase
    return Phase.DEGRADED if restore.ended else Phase.CREATING


def with_restore(conditions: list[Condition], warehouse: Warehouse | None) -> list[Condition]:
    """The conditions of a service; `Ready` says that it waits for the restore."""
    restore = restore_in_the_way(warehouse)
    if warehouse is None or restore is None or restore.started_at is None:
        return [*conditions, *conditions_after_restores(warehouse)]
    reason = RESTORE_FAILED if restore.ended else "Restoring"
    message = f"the data of the backup is not complete: {restore.message or restore.reason.value}"
    if restore.ended and warehouse.is_closed:
        message = (
            "no client is admitted, because users or row policies may be missing (check them, and"
            f" run `byoc backup admit-clients {warehouse.name}`); {message}"
        )
    return [
        replace(each, holds=False, reason=reason, message=message) if each.type == "Ready" else each
        for each in conditions
    ]


def restored_condition(warehouse: Warehouse) -> list[Condition]:
    restore, after = warehouse.restore, conditions_after_restores(warehouse)
    if warehouse.restore_from is None or restore is None:
        return after
    whole = restore.phase is RestorePhase.DONE and not restore.differing
    reason, message = restore.reason.value, restore.message
    return [Condition(type="Restored", holds=whole, reason=reason, message=message), *after]


def conditions_after_restores(warehouse: Warehouse | None) -> list[Condition]:
    if warehouse is None:
        return []
    earlier = earlier_restore_conditions(warehouse.name, warehouse.earlier_restores)
    return [*activation_conditions(warehouse), *earlier]


def activation_conditions(warehouse: Warehouse) -> list[Condition]:
    """Returns a condition only while restored objects are inactive."""
    if warehouse.restore is None or unfinished_restore(warehouse):
        return []
    restore = warehouse.restore
    if not restore.inactive_count:
        return []
    drill = warehouse.restore_from is not None and warehouse.restore_from.drill
    remedy = f"`byoc backup activate {warehouse.name}` turns them on"
    failure = f" (last attempt: {restore.activation_error})" if restore.activation_error else ""
    message = (
        f"{restore.inactive_count} objects are inactive since the restore;"
        f" {'a drill never turns them on' if drill else remedy}{failure}:"
        f" {', '.join(restore.inactive)}"
    )
    reason = "Drill" if drill else "AwaitingActivation"
    return [Condition(type="Activated", holds=False, reason=reason, message=message)]
