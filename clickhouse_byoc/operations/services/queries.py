"""The queries that make a service slow, from the query logs of its replicas."""

from __future__ import annotations

from contextlib import closing
from datetime import timedelta

from clickhouse_byoc.contract.credentials import OPERATOR_USER, PASSWORD_KEYS
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.services.query_shapes import COLUMNS, Order, QueryShape
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.reading import connection_errors, read_rows
from clickhouse_byoc.operations.sql.target import (
    WOKEN_BY_CLIENTS,
    client_for,
    find_target,
    kept_password,
)
from clickhouse_byoc.warehouses.server.query_log_statements import SHAPES


def service_queries(
    cluster: Cluster,
    view: ServiceView,
    *,
    since: timedelta,
    order: Order = Order.TIME,
    most: int = 20,
) -> list[QueryShape]:
    """Never wakes a service. The controller's own queries are left out."""
    if not view.ready_replicas and view.phase in WOKEN_BY_CLIENTS:
        raise OperationError(
            f"{view.name} is asleep, and its query log can only be read while it runs.",
            f"Wake it: `byoc service wake {view.name}`.",
        )
    key = PASSWORD_KEYS[OPERATOR_USER]
    target = find_target(
        cluster, view, OPERATOR_USER, lambda: kept_password(cluster, view, key), stay=False
    )
    with connection_errors(), closing(client_for(cluster, target)) as client:
        rows = read_rows(client, target, SHAPES, parameters(since, order, most))
    return [QueryShape(**row) for row in rows]


def parameters(since: timedelta, order: Order, most: int) -> dict[str, str]:
    return {
        "seconds": str(int(since.total_seconds())),
        "order": COLUMNS[order],
        "most": str(most),
    }
