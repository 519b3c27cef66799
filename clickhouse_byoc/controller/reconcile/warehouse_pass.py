"""What one pass has seen of a warehouse and of its Keeper."""

from collections.abc import Collection
from dataclasses import dataclass, replace

from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.controller.cluster import WarehouseObservation
from clickhouse_byoc.controller.reconcile.warehouse_keys import (
    Keyring,
)
from clickhouse_byoc.scaling.steps import Action, Reason, Step
from clickhouse_byoc.warehouses.keeper.members import MemberStep
from clickhouse_byoc.warehouses.lifecycle.status import (
    Condition,
)

NOT_READY = Reason.KEEPER_NOT_READY


@dataclass(frozen=True, kw_only=True)
class WarehousePass:
    """Observed state of a warehouse in one pass, and the resulting decisions."""

    warehouse: Warehouse
    deployment: Deployment
    observed: WarehouseObservation
    services: list[Service]
    current: Condition
    members: MemberStep
    keyring: Keyring | None
    step: Step
    copied: Condition | None = None

    @property
    def warehouse_to_record(self) -> Warehouse:
        """Returns the warehouse with the members that are going to be recorded."""
        if self.step.action is Action.RECORD_MEMBERS:
            return replace(self.warehouse, recorded=self.members.ensemble)
        return self.warehouse

    @property
    def ready_members(self) -> list[int]:
        return [number for number, member in self.observed.members.items() if member.ready]


def has_majority(warehouse: Warehouse, observed: WarehouseObservation) -> bool:
    counted = warehouse.ensemble.counted
    return 2 * count_ready(counted, observed) > len(counted)


def readiness_message(warehouse: Warehouse, observed: WarehouseObservation) -> str:
    counted = warehouse.ensemble.counted
    return f"{count_ready(counted, observed)} of {len(counted)} Keeper members are ready"


def count_ready(numbers: Collection[int], observed: WarehouseObservation) -> int:
    return sum(observed.members[n].ready for n in numbers if n in observed.members)
