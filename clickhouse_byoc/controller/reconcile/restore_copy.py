"""Makes and erases the copy of a backup from which a warehouse with its own identity restores."""

from dataclasses import replace
from datetime import timedelta

import structlog

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.restore import CopyState, Restore, RestorePhase, RestoreReason
from clickhouse_byoc.controller.backups.copies import BackupCopy
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.reconcile.restore import report
from clickhouse_byoc.controller.reconcile.service import NOW
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.warehouses.backups.restore import FIRST_RETRY, POLL
from clickhouse_byoc.warehouses.backups.storage import COPY_FOLDER, copy_place, data_place

log = structlog.get_logger("controller")


def copy_backup(warehouse: Warehouse, restore: Restore, world: World) -> timedelta:
    """Records the progress of the copy. After an error, it continues from there."""
    assert restore.place is not None
    tools = world.backups
    if (copy := tools.copies.get(warehouse.uid)) is None:
        files = BackupFiles(store=tools.store, place=restore.place, keys={}, path=restore.path)
        target = copy_place(world.cluster.deployment(), warehouse, restore.place)
        copy = tools.copies[warehouse.uid] = BackupCopy(files, target, restore.copied_files)
    if copy.is_busy():
        return POLL
    del tools.copies[warehouse.uid]
    try:
        copied = copy.advance()
    except StoreError as error:
        report(warehouse, restore.because(RestoreReason.COPYING, str(error)), world)
        return FIRST_RETRY
    if copied is None:
        restore = replace(restore, copy=CopyState.READY).because(RestoreReason.CHOSEN)
    else:
        tools.copies[warehouse.uid] = copy
        message = f"{copied} files of the backup are copied to the warehouse's own folder"
        restore = replace(restore, copied_files=copied).because(RestoreReason.COPYING, message)
    report(warehouse, restore, world)
    return NOW


def erase_used_copy(warehouse: Warehouse, world: World) -> bool:
    """Returns whether there is more to erase now. The copy stays if the restore is not whole, so
    that what is missing can be restored with SQL."""
    restore = warehouse.restore
    if restore is None or restore.copy is not CopyState.READY:
        return False
    if restore.phase is not RestorePhase.DONE or restore.differing:
        return False
    place = data_place(world.cluster.deployment(), warehouse)
    try:
        if world.backups.store.erase(place, {}, COPY_FOLDER):
            report(warehouse, replace(restore, copy=CopyState.ERASED), world)
    except StoreError as error:  # the next pass tries again, and backups must go on
        log.warning("cannot erase the copy of a backup", warehouse=warehouse.name, error=str(error))
        return False
    return True
