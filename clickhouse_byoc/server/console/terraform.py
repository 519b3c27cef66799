"""Shows a service as a resource of the Terraform provider ClickHouse/clickhouse."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

FIELDS = (
    ("name", "name"),
    ("cloud_provider", "provider"),
    ("region", "region"),
    ("byoc_id", "byocId"),
    ("warehouse_id", "dataWarehouseId"),
    ("readonly", "isReadonly"),
    ("min_replica_memory_gb", "minReplicaMemoryGb"),
    ("max_replica_memory_gb", "maxReplicaMemoryGb"),
    ("num_replicas", "numReplicas"),
    ("idle_scaling", "idleScaling"),
    ("idle_timeout_minutes", "idleTimeoutMinutes"),
    ("ip_access", "ipAccessList"),
)
"""Arguments of the resource, and the API's field of each."""


def service_resource(service: Mapping[str, Any]) -> str:
    shown = dict(service)
    if service.get("isPrimary"):
        shown.pop("dataWarehouseId", None)  # the first service makes its warehouse
    rows = [(name, shown[field]) for name, field in FIELDS if shown.get(field) is not None]
    if service.get("mysqlEnabled"):
        rows.append(("endpoints", {"mysql": {"enabled": True}}))
    width = max(len(name) for name, _ in rows)
    lines = [f"  {name:<{width}} = {literal(value)}" for name, value in rows]
    label = re.sub(r"\W+", "_", service["name"].lower()).strip("_") or "service"
    return "\n".join([f'resource "clickhouse_service" "{label}" {{', *lines, "}"])


def literal(value: Any) -> str:
    if isinstance(value, list):
        return f"[{', '.join(map(literal, value))}]"
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{name} = {literal(each)}" for name, each in value.items()) + " }"
    return json.dumps(value, ensure_ascii=False).replace("${", "$${")
