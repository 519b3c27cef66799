"""The examples of docs/data-flows.md: what the two exporters send, made by their own functions."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta
from typing import Any

from clickhouse_byoc.telemetry.deployment_state import deployment_state, with_timestamp
from clickhouse_byoc.telemetry.hourly_usage import HourlyUsage, StorageUsage, Usage, usage_document

NOW = datetime(2026, 5, 1, 12, 30, tzinfo=UTC)
FACTS = {
    "deployment": "acme",
    "cloud": "aws",
    "region": "eu-central-1",
    "account": "111111111111",
}
WAREHOUSE: dict[str, Any] = {
    "metadata": {"name": "main"},
    "spec": {"storageProfile": "replicated"},
    "status": {"phase": "Ready", "version": "26.9.4", "keeper": {"members": 3, "ready": 3}},
}
SERVICE: dict[str, Any] = {
    "metadata": {"name": "primary"},
    "spec": {
        "warehouse": "main",
        "role": "primary",
        "memory": {"minGib": 16, "maxGib": 16},
        "access": "readWrite",
        "replicas": 3,
    },
    "status": {
        "phase": "Running",
        "version": "26.9.4",
        "readyReplicas": 3,
        "memoryGib": 16,
        "op": {"state": "Done", "reason": "Steady"},
        "since": "2026-05-01T09:00:00Z",
    },
}


def state_example() -> str:
    return shown(with_timestamp(deployment_state(FACTS, [WAREHOUSE], [SERVICE]), NOW))


def usage_example() -> str:
    held = Usage(cpu_core_seconds=21600, memory_gib_seconds=86400, replica_seconds=5400)
    hour = HourlyUsage(
        hour=NOW.replace(minute=0),
        covered=timedelta(minutes=30),
        services={("main", "primary"): held},
        warehouses={"main": StorageUsage(data_gib_seconds=540000, backup_gib_seconds=90000)},
    )
    return shown(usage_document(hour, FACTS))


def shown(document: dict[str, Any]) -> str:
    return f"```json\n{json.dumps(document, indent=2)}\n```"
