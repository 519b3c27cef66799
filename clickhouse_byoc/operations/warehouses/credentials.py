"""Generates new credentials for a warehouse that has lost them together with their copy."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import APP_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.errors import NotFoundError, OperationError
from clickhouse_byoc.operations.cluster import POD, SECRET
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.warehouses.manifests.parts import SERVER_APP
from clickhouse_byoc.warehouses.server.credentials import (
    LOST,
    READ_AT_START,
    credentials_manifest,
    lacking_in,
    repair_of,
)


@dataclass(frozen=True, kw_only=True)
class CredentialsReset:
    warehouses: Warehouses
    name: str

    def lost(self) -> tuple[str, ...]:
        """Raises OperationError unless the controller has found that it cannot restore them."""
        conditions = self.warehouses.get(self.name).conditions
        lacking = lacking_in((self.read()[1] or {}).get("data") or {})
        if not lacking or not any(each.reason == LOST for each in conditions):
            raise OperationError(
                f"Warehouse {self.name} does not report lost credentials.",
                "The controller restores a deleted Secret within two minutes. To change the"
                f" password, run `byoc warehouse rotate-password {self.name}`.",
            )
        return lacking

    def reset(self) -> str:
        """Returns the name of the Secret. Servers with different internal passwords cannot
        replicate, so all of them restart. Their pods are deleted first: a new one waits for the
        Secret, and an interrupted reset can be repeated."""
        cluster, namespace = self.warehouses.cluster, self.warehouses.namespace
        if needs_restart(self.lost()):
            servers = {WAREHOUSE_LABEL: self.name, APP_LABEL: SERVER_APP}
            for pod in cluster.list(POD, namespace, labels=servers):
                with suppress(NotFoundError):
                    cluster.delete(POD, pod["metadata"]["name"], namespace)
        warehouse, found = self.read()
        generated = credentials_manifest(warehouse)
        if found is None:
            cluster.create(SECRET, generated)
        else:
            version = {"resourceVersion": found["metadata"]["resourceVersion"]}
            repair = repair_of(found.get("data") or {}, generated["data"])
            change = {"metadata": version, "data": repair}
            cluster.patch(SECRET, warehouse.secret_name, namespace, change)
        return warehouse.secret_name

    def read(self) -> tuple[Warehouse, Document | None]:
        warehouse = warehouse_from(self.warehouses.document(self.name))
        secret = self.warehouses.cluster.find(SECRET, warehouse.secret_name, warehouse.namespace)
        return warehouse, secret


def needs_restart(lost: tuple[str, ...]) -> bool:
    return any(name in READ_AT_START for name in lost)
