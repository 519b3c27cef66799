"""Erases what is left in the data bucket of a warehouse that is deleted with its data."""

from datetime import timedelta

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.collector.layout import OWN, REPLICAS, SHARED
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.contract.verification import DATA_LEFT
from clickhouse_byoc.contract.warehouse_spec import Retention
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.warehouses.backups.storage import COPY_FOLDER, data_place
from clickhouse_byoc.warehouses.server.storage_profiles import uses_bucket

FOLDERS = (REPLICAS, SHARED, OWN)
"""Only these folders are erased. The prefix also holds the backups, if they share the data
bucket."""
REFUSAL_TIMEOUT = timedelta(minutes=3)


def erase_data(warehouse: Warehouse, deployment: Deployment, world: World) -> bool:
    """Erases the warehouse's objects, and returns False while there is more to erase.

    A server deletes only objects that it knows and does not share, and only if it runs. A bucket
    that keeps refusing must not hold up the deletion, so an event reports that.
    """
    place, since = data_place(deployment, warehouse), warehouse.erase_refused_at
    with_data = warehouse.retention is Retention.DELETE and uses_bucket(warehouse) and place.bucket
    has_copy = warehouse.restore is not None and warehouse.restore.copy is not None
    folders = [*(FOLDERS if with_data else ()), *([COPY_FOLDER] if has_copy else [])]
    if not folders:
        return True
    if (copy := world.backups.copies.get(warehouse.uid)) and copy.is_busy():
        return False
    world.backups.copies.pop(warehouse.uid, None)
    left = world.backups.folders_to_erase.setdefault(warehouse.uid, folders)
    try:
        while left and world.backups.store.erase(place, {}, left[0]):
            left.pop(0)
    except StoreError as error:
        now = world.clock()
        if warehouse.scratch or (since and now - since >= REFUSAL_TIMEOUT):
            message = f"The folder {place.prefix} in {place.bucket} may still have files: {error}"
            world.journal.announce(warehouse, DATA_LEFT, message, warning=True)
            return True
        if since is None:
            world.cluster.report(warehouse, {"eraseRefusedAt": format_timestamp(now)})
        raise
    if since:
        world.cluster.report(warehouse, {"eraseRefusedAt": None})
    if not left:
        del world.backups.folders_to_erase[warehouse.uid]
    return not left
