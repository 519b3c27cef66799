"""Finds what a replica may be behind in, and syncs it in few statements: decision 0195."""

from collections.abc import Iterable
from itertools import batched

from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.warehouses.server.statements import NOT_SET_ASIDE, identifier

Table = tuple[str, str]

TABLES_AT_ONCE = 200
MAX_THREADS = 16
"""The statements wait for Keeper, and need little CPU."""
SYNC_SETTINGS = {"receive_timeout": 3}
DATABASES_BEHIND = """
SELECT name FROM system.databases WHERE engine = 'Replicated' AND name NOT IN (
    SELECT database FROM system.database_replicas WHERE log_ptr > 0 AND log_ptr >= max_log_ptr
        AND NOT is_readonly AND NOT is_session_expired AND zookeeper_exception = '')
"""
TABLES = f"SELECT database, table FROM system.replicas WHERE {NOT_SET_ASIDE}"  # noqa: S608 - constant
UNREAD_LOGS = f"""
SELECT database, table, is_readonly AND NOT is_session_expired AS is_broken FROM system.replicas
WHERE {NOT_SET_ASIDE}
    AND (log_pointer <= log_max_index OR is_readonly OR zookeeper_exception != '')
"""  # noqa: S608 - all names are constants
"""An empty log has the same figures as one whose only entry is unread."""


def sync_tables(
    sql: Sql, login: Login, peer: Peer, tables: Iterable[Table], mode: str, *, timeout_s: int
) -> None:
    each = (f"SYSTEM SYNC REPLICA {'.'.join(map(identifier, name))} {mode}" for name in tables)
    settings = {"receive_timeout": timeout_s, "max_threads": MAX_THREADS}
    for batch in batched(each, TABLES_AT_ONCE, strict=False):
        sql.run(login, peer.address, " PARALLEL WITH ".join(batch), settings)


def table_of(row: Row) -> Table:
    return row["database"], row["table"]
