"""Sends the product's own statements to a service."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from dataclasses import dataclass
from typing import Any

import httpx2

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.console import send
from clickhouse_byoc.operations.sql.reading import connection_errors, read_rows
from clickhouse_byoc.operations.sql.target import (
    WOKEN_BY_CLIENTS,
    Target,
    client_for,
    operator_target,
)

TIMEOUT_S = 50
"""Shorter than the timeout of the console's requests to the API."""


@dataclass(frozen=True, kw_only=True)
class OperatorSession:
    client: httpx2.Client
    target: Target

    def rows(self, statement: str, **parameters: str) -> list[dict[str, Any]]:
        return read_rows(self.client, self.target, statement, parameters)

    def run(self, statement: str) -> None:
        send(self.client, self.target, statement)


def is_asleep(view: ServiceView) -> bool:
    return not view.ready_replicas and view.phase in WOKEN_BY_CLIENTS


def require_awake(view: ServiceView, what: str) -> None:
    """Inspecting a service must never wake it."""
    if is_asleep(view):
        raise OperationError(
            f"{view.name} is asleep, and {what} can only be read while it runs.",
            f"Wake it: `byoc service wake {view.name}`.",
        )


def as_operator(cluster: Cluster, view: ServiceView) -> AbstractContextManager[OperatorSession]:
    """All statements reach one replica. A sleeping service wakes."""
    timeout_s = None if is_asleep(view) else TIMEOUT_S
    return open_session(cluster, operator_target(cluster, view), timeout_s)


@contextmanager
def open_session(
    cluster: Cluster, target: Target, timeout_s: float | None
) -> Iterator[OperatorSession]:
    with connection_errors(), closing(client_for(cluster, target)) as client:
        if timeout_s is not None:
            client.timeout = httpx2.Timeout(timeout_s)
        yield OperatorSession(client=client, target=target)
