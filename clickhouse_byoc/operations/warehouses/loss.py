"""Asks the controller to restore the lost parts of a warehouse, or to accept their loss."""

from __future__ import annotations

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.contract.loss import ACKNOWLEDGE_LOSS, RESTORE_PARTS, Loss, loss_from
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import WAREHOUSE
from clickhouse_byoc.operations.waiting import Progress, no_progress, require_existing, wait_until
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses


@dataclass(frozen=True, kw_only=True)
class WarehouseLoss:
    warehouses: Warehouses
    name: str

    def read(self) -> Loss:
        return loss_from(self.warehouses.document(self.name).get("status") or {})

    def restore(self, timeout: timedelta, progress: Progress = no_progress) -> Loss:
        """Can be repeated. The notes of the result say what was left out."""
        request = secrets.token_hex(8)
        self.annotate(RESTORE_PARTS, request)
        return self.wait(lambda loss: loss.restore_seen == request, timeout, progress)

    def acknowledge(self, seen: Loss, timeout: timedelta, progress: Progress = no_progress) -> None:
        """Fails if more was lost than the caller has seen."""
        self.annotate(ACKNOWLEDGE_LOSS, seen.id)
        after = self.wait(lambda loss: loss.id != seen.id, timeout, progress)
        if after.acknowledged_at == seen.acknowledged_at:
            raise OperationError(
                f"Warehouse {self.name} has lost more parts in the meantime.",
                "Nothing was acknowledged. Run the command again to see them.",
            )

    def annotate(self, name: str, value: str) -> None:
        change = {"metadata": {"annotations": {name: value}}}
        self.warehouses.cluster.patch(WAREHOUSE, self.name, self.warehouses.namespace, change)

    def wait(self, reached: Callable[[Loss], bool], timeout: timedelta, progress: Progress) -> Loss:
        found = wait_until(
            self.warehouses.cluster,
            WAREHOUSE,
            self.name,
            self.warehouses.namespace,
            read=lambda document: loss_from(document.get("status") or {}),
            describe=lambda _: "waiting for the controller",
            reached=lambda loss: loss is None or reached(loss),
            timeout=timeout,
            progress=progress,
        )
        return require_existing(found, WAREHOUSE, self.name)
