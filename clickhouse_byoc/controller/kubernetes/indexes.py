"""Values by which passes find the few objects that concern them among all of a kind."""

from collections.abc import Iterator

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.pipes.objects import service_name_of
from clickhouse_byoc.contract.table_restore import has_open_request
from clickhouse_byoc.object_cache.object_store import Term

RESTORES_TABLES: Term = ("status.tableRestore", "running")
"""Selects the warehouses into which tables are being restored."""


def of_warehouse(name: str) -> Term:
    """Selects the services and backups of a warehouse."""
    return ("spec.warehouse", name)


def of_service(name: str) -> Term:
    """Selects the pipes of a service."""
    return ("spec.service", name)


def with_activator_port(port: int) -> Term:
    """Selects the services that have this port of the activator."""
    return ("status.idle.port", str(port))


def in_restore_phase(phase: str) -> Term:
    """Selects the warehouses whose restore is in this phase."""
    return ("status.restore.phase", phase)


def terms_of(document: ReadOnlyDocument) -> Iterator[Term]:
    status = document.get("status") or {}
    if warehouse := warehouse_name_of(document):
        yield of_warehouse(warehouse)
    if service := service_name_of(document):
        yield of_service(service)
    if (port := (status.get("idle") or {}).get("port")) is not None:
        yield with_activator_port(port)
    if phase := (status.get("restore") or {}).get("phase"):
        yield in_restore_phase(phase)
    if has_open_request(document):
        yield RESTORES_TABLES
