"""Reads and writes the ledger of the warehouses' identities."""

from dataclasses import dataclass

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import REPLICA_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.controller.cluster import Ledger
from clickhouse_byoc.controller.kubernetes.client import WAREHOUSE, KubeClient
from clickhouse_byoc.warehouses.identities import LEDGER, Holders


@dataclass(frozen=True)
class KubeIdentities:
    kube: KubeClient

    def read(self, namespace: str, *, fresh: bool) -> Ledger:
        """The warehouses are listed second, so they include each holder that still exists."""
        find = self.kube.read if fresh else self.kube.find
        found = find("ConfigMap", namespace, LEDGER) or {"metadata": {}}
        if fresh:
            self.kube.refresh_cache(WAREHOUSE, namespace, {})
        return Ledger(
            namespace=namespace,
            version=found["metadata"].get("resourceVersion", ""),
            holders=found.get("data") or {},
            warehouses=tuple(map(requested_warehouse, self.kube.list(WAREHOUSE, namespace, {}))),
        )

    def write(self, before: Ledger, holders: Holders) -> None:
        if holders == before.holders:
            return
        if before.version:
            data = dict.fromkeys(before.holders) | dict(holders)
            change = {"metadata": {"resourceVersion": before.version}, "data": data}
            self.kube.patch("ConfigMap", before.namespace, LEDGER, change)
        else:
            meta = {"name": LEDGER, "namespace": before.namespace}
            self.kube.create(
                {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": dict(holders)}
            )

    def account_of_replicas(self, warehouse: Warehouse) -> str:
        labels = {WAREHOUSE_LABEL: warehouse.name}
        for each in self.kube.list("StatefulSet", warehouse.namespace, labels):
            meta = each["metadata"]
            if REPLICA_LABEL in meta["labels"] and "deletionTimestamp" not in meta:
                whole = self.kube.read("StatefulSet", warehouse.namespace, meta["name"])
                return whole["spec"]["template"]["spec"]["serviceAccountName"] if whole else ""
        return ""
