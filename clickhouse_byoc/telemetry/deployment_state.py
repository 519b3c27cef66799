"""Deployment state that the operator receives: names, phases, versions and sizes."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.objects import requested_warehouse, service_from
from clickhouse_byoc.contract.service_status import service_status_of
from clickhouse_byoc.contract.timestamps import format_optional_timestamp, format_timestamp
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of

SCHEMA = 1


def deployment_state(
    facts: Mapping[str, str],
    warehouses: Sequence[ReadOnlyDocument],
    services: Sequence[ReadOnlyDocument],
) -> dict[str, Any]:
    """Only these fields leave the deployment: no addresses, messages, queries or data."""
    states = parse_readable(
        lambda each: (service_from(each).warehouse, service_state(each)), by_name(services)
    )
    return {
        "schema": SCHEMA,
        "deployment": facts.get("deployment", ""),
        "cloud": facts.get("cloud", ""),
        "region": facts.get("region", ""),
        "account": facts.get("account", ""),
        "warehouses": parse_readable(
            lambda each: warehouse_state(each, states), by_name(warehouses)
        ),
    }


def warehouse_state(
    document: ReadOnlyDocument, services: Sequence[tuple[str, Document]]
) -> dict[str, Any]:
    """`services` are the states of all services, each with the name of its warehouse."""
    warehouse, status = requested_warehouse(document), warehouse_status_of(document)
    return {
        "name": warehouse.name,
        "phase": status.phase or "Pending",
        "version": status.version,
        "storageProfile": warehouse.profile,
        "keeperMembers": status.keeper.members or 0,
        "keeperReady": status.keeper.ready or 0,
        "services": [state for name, state in services if name == warehouse.name],
    }


def service_state(document: ReadOnlyDocument) -> dict[str, Any]:
    service, status = service_from(document), service_status_of(document)
    return {
        "name": service.name,
        "role": service.role.value,
        "access": service.access.value,
        "phase": status.phase or "Pending",
        "version": status.version,
        "replicas": service.replicas,
        "readyReplicas": status.ready_replicas or 0,
        "memoryGib": status.memory_gib,
        "operation": status.op.state if status.op else "",
        "reason": status.op.reason if status.op else "",
        "since": format_optional_timestamp(status.since) or "",
    }


def by_name(documents: Sequence[ReadOnlyDocument]) -> list[ReadOnlyDocument]:
    return sorted(documents, key=lambda document: document["metadata"]["name"])


def with_timestamp(state: Mapping[str, Any], now: datetime) -> dict[str, Any]:
    return {**state, "at": format_timestamp(now)}
