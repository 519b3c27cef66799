"""Find out whether Keeper still has its data, and keep the copy of its definitions up to date."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.keeper_ensemble import COUNTED_STANDINGS, Standing
from clickhouse_byoc.contract.keeper_recovery import RecoveryPhase
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.controller.cluster import WarehouseObservation
from clickhouse_byoc.controller.keeper_recovery.definitions import DefinitionsCopy
from clickhouse_byoc.controller.keeper_recovery.tools import RecoveryTools
from clickhouse_byoc.warehouses.keeper.recovery import KeeperData
from clickhouse_byoc.warehouses.lifecycle.status import Condition

COPY_INTERVAL = timedelta(seconds=15)


@dataclass(frozen=True, kw_only=True)
class KeeperCheck:
    data: KeeperData
    copied: Condition | None = None


def check_keeper(
    warehouse: Warehouse, observed: WarehouseObservation, tools: RecoveryTools | None, now: datetime
) -> KeeperCheck:
    recovery = warehouse.recovery
    founding = recovery is not None and recovery.phase is RecoveryPhase.FOUNDING
    if founding or warehouse.deleting or not warehouse.ensemble.founded:
        return KeeperCheck(data=KeeperData.UNKNOWN)
    address = serving_address(warehouse, observed)
    if address is None or tools is None:
        lost = address is None and volumes_are_lost(warehouse, observed)
        return KeeperCheck(data=KeeperData.LOST if lost else KeeperData.UNKNOWN)
    data = KeeperData.UNKNOWN
    try:
        nodes, copy = tools.definitions.read(address), tools.copies.load(warehouse)
        if nodes is None and (copy is not None or warehouse.recovering):
            return KeeperCheck(data=KeeperData.LOST)
        data = KeeperData.PRESENT
        if warehouse.recovering:
            return KeeperCheck(data=data)
        if nodes is None:
            tools.definitions.write(address, {})
            nodes = tools.definitions.read(address)
        if nodes is not None and (copy is None or copy.nodes != nodes):
            copy = DefinitionsCopy(nodes=nodes, changed_at=now)
            tools.copies.store(warehouse, copy)
    except ClusterError as error:
        return KeeperCheck(data=data, copied=copy_condition("CopyFailed", str(error)))
    changed = f"last changed at {format_timestamp(copy.changed_at)}" if copy else ""
    return KeeperCheck(data=data, copied=copy_condition("Copied", changed))


def copy_condition(reason: str, message: str) -> Condition:
    return Condition(type="KeeperCopied", holds=reason == "Copied", reason=reason, message=message)


def serving_address(warehouse: Warehouse, observed: WarehouseObservation) -> str | None:
    """Returns the address of a ready member, or None unless a majority is ready."""
    counted = warehouse.ensemble.counted
    ready = [each for number, each in observed.members.items() if number in counted and each.ready]
    return ready[0].address if 2 * len(ready) > len(counted) else None


def volumes_are_lost(warehouse: Warehouse, observed: WarehouseObservation) -> bool:
    """Returns whether too few members have their data for a majority. A member that is leaving may
    still vote."""
    voting = warehouse.ensemble.numbers_with({*COUNTED_STANDINGS, Standing.LEAVING})
    lost = sum(each.lost for number, each in observed.members.items() if number in voting)
    return bool(voting) and 2 * lost >= len(voting)
