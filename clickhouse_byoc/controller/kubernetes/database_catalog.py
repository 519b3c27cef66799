"""The ConfigMap in which a warehouse records dropped and renamed databases."""

import json
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import WAREHOUSE_LABEL
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.scaling.database_catalog import Catalog, Change
from clickhouse_byoc.scaling.replicas import DatabaseChanges
from clickhouse_byoc.warehouses.manifests.parts import owner_references

FILE = "changes.json"


def read_catalog(kube: KubeClient, warehouse: Warehouse) -> Catalog:
    return catalog_from(kube.find("ConfigMap", warehouse.namespace, name_of(warehouse)))


def record_changes(kube: KubeClient, warehouse: Warehouse, made: DatabaseChanges) -> None:
    """Fails if the pass of another service writes at the same time."""
    name, namespace = name_of(warehouse), warehouse.namespace
    found = kube.find("ConfigMap", namespace, name)
    changes = catalog_from(found).with_changes(made).changes
    data = {FILE: json.dumps({uuid: [one.name, one.revision] for uuid, one in changes.items()})}
    if found is not None:
        version = {"resourceVersion": found["metadata"]["resourceVersion"]}
        kube.patch("ConfigMap", namespace, name, {"metadata": version, "data": data})
        return
    metadata = {
        "name": name,
        "namespace": namespace,
        "labels": {WAREHOUSE_LABEL: warehouse.name},
        "ownerReferences": owner_references(warehouse),
    }
    kube.create({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})


def name_of(warehouse: Warehouse) -> str:
    """With a dot, which the names of other objects cannot contain."""
    return f"{warehouse.name}.databases"


def catalog_from(document: Mapping[str, Any] | None) -> Catalog:
    stored = json.loads(((document or {}).get("data") or {}).get(FILE, "{}"))
    return Catalog(
        changes={uuid: Change(name=name, revision=n) for uuid, (name, n) in stored.items()}
    )
