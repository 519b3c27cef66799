"""Turn on the objects that a restore left inactive, once for each request."""

from dataclasses import replace

import structlog

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.restore import RestorePhase
from clickhouse_byoc.controller.backups.interfaces import RefusedError
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.reconcile.restore import report
from clickhouse_byoc.controller.reconcile.world import World

log = structlog.get_logger("controller")


def is_activation_requested(warehouse: Warehouse) -> bool:
    restore, request = warehouse.restore, warehouse.activation_request
    done = restore is not None and restore.phase is RestorePhase.DONE and not warehouse.deleting
    return done and restore is not None and request not in ("", restore.activation_seen)


def reconcile_activation(warehouse: Warehouse, world: World) -> None:
    """Every statement can be repeated, so a pass that is interrupted simply starts again."""
    restore = warehouse.restore
    if restore is None:
        return
    answered = replace(restore, activation_seen=warehouse.activation_request, activation_error="")
    try:
        if restore.inactive_count:
            activate(warehouse, world)
    except RefusedError as error:
        report(warehouse, replace(answered, activation_error=str(error)), world)
        world.journal.announce(warehouse, "ActivationFailed", str(error), warning=True)
        return
    report(warehouse, replace(answered, inactive=(), inactive_count=0), world)
    message = f"{restore.inactive_count} objects were activated"
    log.info("activation", warehouse=warehouse.name, message=message)
    world.journal.announce(warehouse, "Activated", message, warning=False)


def activate(warehouse: Warehouse, world: World) -> None:
    cluster, tools = world.cluster, world.backups
    if warehouse.restore_from is not None and warehouse.restore_from.drill:
        raise RefusedError("the warehouse of a drill is never activated")
    isolated = tools.objects.isolated_objects(warehouse)
    if isolated is None:
        raise RefusedError("the Secret with the definitions was deleted: restore the backup again")
    services = cluster.services_of(Key(warehouse.namespace, warehouse.name))
    peers = cluster.peers([s for s in services if s.is_primary])
    login = cluster.login(warehouse)
    if login is None or not peers:
        raise RefusedError("no replica of the primary is serving: start or wake it first")
    tools.sql.activate(login, peers, isolated)
