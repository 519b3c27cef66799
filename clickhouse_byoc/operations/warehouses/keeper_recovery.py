"""Asks the controller to recover a warehouse whose Keeper lost its data, and waits for it."""

from __future__ import annotations

import secrets
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.contract.keeper_recovery import RecoveryPhase
from clickhouse_byoc.contract.names import RECOVER_KEEPER
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.operations.services.state import describe
from clickhouse_byoc.operations.services.view import ServiceView, service_view
from clickhouse_byoc.operations.waiting import Progress, no_progress, wait_until
from clickhouse_byoc.operations.warehouses.view import NOT_HEARD, WarehouseView
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.warehouses.keeper.recovery import KeeperData, why_refused

AT_REST = ("Running", "Scaling", "Idle", "Stopped", "Deleting")


@dataclass(frozen=True, kw_only=True)
class KeeperRecovery:
    warehouses: Warehouses
    name: str

    def running_request(self) -> str | None:
        """Returns the request of a recovery in progress, unless its new Keeper was lost as well."""
        view = self.warehouses.get(self.name)
        recovery = view.recovery
        if recovery is None or not recovery.active:
            return None
        lost_again = view.keeper_data_lost and recovery.phase is not RecoveryPhase.STOPPING
        return None if lost_again else recovery.request

    def refuse_unless_lost(self) -> None:
        view = self.warehouses.get(self.name)
        serves = any(
            (each.type, each.status) == ("KeeperReady", "True") for each in view.conditions
        )
        data = KeeperData.PRESENT if serves else KeeperData.UNKNOWN
        if reason := why_refused(KeeperData.LOST if view.keeper_data_lost else data, view.profile):
            raise self.refusal(reason)

    def refusal(self, reason: str) -> OperationError:
        return OperationError(
            f"Warehouse {self.name} is not recovered: {reason}.",
            f"Nothing was deleted. `byoc warehouse show {self.name}` shows the Keeper members.",
        )

    def request(self) -> str:
        """The controller checks again that the data is lost."""
        request = secrets.token_hex(8)
        change = {"metadata": {"annotations": {RECOVER_KEEPER: request}}}
        self.warehouses.cluster.patch(WAREHOUSE, self.name, self.warehouses.namespace, change)
        return request

    def wait(self, request: str, timeout: timedelta, progress: Progress = no_progress) -> None:
        """Waits until the services serve again."""

        def state(view: WarehouseView) -> str:
            if view.recovery is None or view.recovery.request != request:
                return NOT_HEARD
            return f"{view.recovery.phase}, {view.recovery.message}".removesuffix(", ")

        def has_ended(view: WarehouseView) -> bool:
            found = view.recovery
            return found is not None and found.request == request and not found.active

        recovery = self.warehouses.wait(self.name, has_ended, timeout, progress, state).recovery
        if recovery is not None and recovery.phase is RecoveryPhase.REFUSED:
            raise self.refusal(recovery.message)
        cluster, namespace = self.warehouses.cluster, self.warehouses.namespace
        for service in self.warehouses.service_documents(self.name):
            wait_until(
                cluster,
                SERVICE,
                service["metadata"]["name"],
                namespace,
                read=service_view,
                describe=lambda view: f"{view.name}: {describe(view)}",
                reached=is_at_rest,
                timeout=timeout,
                progress=progress,
            )


def is_at_rest(view: ServiceView | None) -> bool:
    return view is None or view.phase in AT_REST
