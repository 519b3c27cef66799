"""Erases what the replicas of a scratch warehouse of `byoc verify` have left in the data bucket."""

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.contract.backup import Place
from clickhouse_byoc.contract.model import Deployment, Retention, Warehouse
from clickhouse_byoc.contract.verification import DATA_LEFT
from clickhouse_byoc.controller.reconcile.service import World


def erase_scratch_data(warehouse: Warehouse, deployment: Deployment, world: World) -> bool:
    """False while there is more to erase. A server deletes only files that it knows, and only if it
    runs. A bucket that refuses must not hold up the deletion, so an event reports that."""
    if not warehouse.scratch or warehouse.retention is not Retention.DELETE:
        return True
    place = Place(bucket=deployment.data_bucket, prefix=f"{warehouse.prefix}/")
    try:
        return world.backups.store.erase(place, {}, "replicas")
    except StoreError as error:
        message = f"The folder {place.prefix} in {place.bucket} may still have files: {error}"
        world.journal.announce(warehouse, DATA_LEFT, message, warning=True)
        return True
