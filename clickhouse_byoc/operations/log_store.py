"""Reads log lines from the deployment's log store."""
# ruff: noqa: S608 - values are parameters of the query

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import closing

from clickhouse_byoc.contract.log_store import CONTAINER, TABLE
from clickhouse_byoc.contract.names import LOG_STORE
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.pod_logs import LogLine, LogQuery
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.operations.sql.console import Console, ConsoleRole, find_console
from clickhouse_byoc.operations.sql.reading import connection_errors, read_rows

SERVER = "clickhouse"
"""The container with the server."""

LINES = f"""
SELECT replaceOne(toString(stored.time), ' ', 'T') || 'Z' AS time,
    extract(pod, {{pods:String}}) AS replica, text
FROM {TABLE} AS stored
WHERE source = '{CONTAINER}' AND namespace = {{namespace:String}} AND container = '{SERVER}'
    AND startsWith(pod, {{prefix:String}}) AND match(pod, {{pods:String}})
    AND stored.time > now64(9) - toIntervalSecond({{seconds:UInt32}})
    AND text ILIKE {{pattern:String}}
    AND ({{levels:String}} = '' OR has(splitByChar(',', {{levels:String}}), toString(level)))
ORDER BY stored.time DESC LIMIT {{most:UInt32}}
FORMAT JSONEachRow
"""


def find_log_store(cluster: Cluster, namespace: str) -> ServiceView | None:
    """Returns None if the deployment does not collect logs."""
    return Services(cluster=cluster, namespace=namespace).find(LOG_STORE)


def stored_lines(
    cluster: Cluster, store: ServiceView, view: ServiceView, query: LogQuery
) -> list[LogLine]:
    """Returns the lines of all current and former replicas of the service, sorted by time."""
    console = find_console(cluster, store, ConsoleRole.READ_ONLY)
    return lines_from(console, cluster, parameters_of(view, query))


def lines_from(console: Console, cluster: Cluster, asked: Mapping[str, str]) -> list[LogLine]:
    with connection_errors(), closing(console.connect(cluster)) as client:
        rows = read_rows(client, console.target, LINES, asked)
    return [LogLine(**row) for row in reversed(rows)]


def parameters_of(view: ServiceView, query: LogQuery) -> dict[str, str]:
    """Names of pods have the service, the replica's id and a number."""
    prefix = f"{view.warehouse}-{view.name}-"
    replica = re.escape(query.replica) if query.replica else "[a-z0-9]+"
    return {
        "namespace": view.namespace,
        "prefix": prefix,
        "pods": f"^{re.escape(prefix)}({replica})-0$",
        "seconds": str(int(query.since.total_seconds())),
        "pattern": f"%{like_text(query.text)}%",
        "levels": ",".join(query.levels),
        "most": str(query.most),
    }


def like_text(text: str) -> str:
    """Text that a LIKE pattern takes literally."""
    return re.sub(r"([\\%_])", r"\\\1", text)
