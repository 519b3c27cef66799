"""Finds a replica through which an import can write."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import closing

import httpx2

from clickhouse_byoc.contract.credentials import DEFAULT_USER
from clickhouse_byoc.contract.service_spec import Access, Role
from clickhouse_byoc.errors import InvalidRequestError, OperationError, UnreachableError
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.console import send
from clickhouse_byoc.operations.sql.reading import connection_errors
from clickhouse_byoc.operations.sql.target import (
    WOKEN_BY_CLIENTS,
    Target,
    client_for,
    find_target,
    not_serving,
    replica_target,
)


def writing_service(services: Services, warehouse: str, name: str | None) -> ServiceView:
    """The primary, unless another is named."""
    own = [each for each in services.all() if each.warehouse == warehouse]
    writers = [each for each in own if each.access == Access.READ_WRITE]
    for each in writers:
        if each.name == name or (name is None and each.role == Role.PRIMARY):
            if not each.ready_replicas and each.phase not in WOKEN_BY_CLIENTS:
                raise not_serving(each)
            return each
    names = ", ".join(each.name for each in writers)
    raise InvalidRequestError(
        f"Warehouse {warehouse} has no service {name or 'with the role primary'} that can write.",
        f"Choose one with --service: {names}." if names else "Create one: `byoc service create`.",
    )


def connect_to_replica(
    services: Services, name: str, password: Callable[[], str]
) -> tuple[httpx2.Client, Target]:
    """Connects as `default`, so the import keeps the service awake and a resize waits for it."""
    cluster = services.cluster
    view = services.get(name)
    if view.phase in WOKEN_BY_CLIENTS:
        waking = find_target(cluster, view, DEFAULT_USER, password, stay=False)
        with connection_errors(), closing(client_for(cluster, waking)) as client:
            send(client, waking, "SELECT 1")
        view = services.get(name)
    secret = password()
    for replica in (each for each in view.replicas if each.serving):
        try:
            target = replica_target(cluster, view, replica.rid, DEFAULT_USER, lambda: secret)
        except OperationError:  # the next replica is tried
            continue
        return client_for(cluster, target), target
    raise UnreachableError(f"{name} has no serving replica. Its phase is {view.phase}.")
