"""SQL that lets clients change their replica without losing sight of their writes."""

from collections.abc import Sequence
from datetime import timedelta

from clickhouse_byoc.contract.ingress import WAITING_COMMENT
from clickhouse_byoc.controller.clickhouse.sql_client import Sql, SqlError
from clickhouse_byoc.controller.clickhouse.syncing import (
    DATABASES_BEHIND,
    SYNC_SETTINGS,
    TABLES,
    UNREAD_LOGS,
    sync_tables,
    table_of,
)
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.warehouses.server.statements import (
    NOT_OURS,
    sync_database,
)

WAITS = f"endsWith(query, '{WAITING_COMMENT}')"
"""A translated statement that waits between its steps counts as a long write."""
WRITES = f"""is_initial_query AND {NOT_OURS} AND ({WAITS} OR query_kind
    NOT IN ('Select', 'Show', 'Describe', 'Explain', 'Check', 'Backup', 'Optimize'))"""
RUNNING_WRITES = f"SELECT if({WAITS}, 60, elapsed) AS elapsed FROM system.processes WHERE {WRITES}"  # noqa: S608 - constants
REOPEN_ALL = "SYSTEM STOP LISTEN QUERIES ALL PARALLEL WITH SYSTEM START LISTEN QUERIES ALL"
"""With one thread, they run in this order. No second request could reach the closed port."""
WAITING_TABLES = f"{TABLES} AND queue_size > merges_in_queue"
OPEN_MUTATIONS = f"""
SELECT database || '.' || table AS name, mutation_id FROM system.mutations
WHERE NOT is_done AND (database, table) IN ({TABLES})
"""  # noqa: S608 - all names are constants


def close_connections(sql: Sql, login: Login, peer: Peer) -> None:
    """The connections of a stopped listener finish their present query, and accept no other."""
    try:
        sql.rows(login, peer.address, "SYSTEM STOP LISTEN TCP")
    finally:
        sql.rows(login, peer.address, "SYSTEM START LISTEN TCP")


def close_all_connections(sql: Sql, login: Login, peer: Peer) -> None:
    """Works like `close_connections`, but for HTTP, TLS and MySQL too."""
    sql.rows(login, peer.address, "SELECT 1")  # a silent replica fails sooner here than below
    sql.run(login, peer.address, REOPEN_ALL, {"max_threads": 1})


def cancel_writes(sql: Sql, login: Login, peer: Peer, older_than: timedelta) -> None:
    old = f"(elapsed >= {older_than.total_seconds()} OR {WAITS})"
    sql.rows(login, peer.address, f"KILL QUERY WHERE {WRITES} AND {old} SYNC")


def running_writes(sql: Sql, login: Login, peer: Peer) -> list[timedelta]:
    rows = sql.rows(login, peer.address, RUNNING_WRITES)
    return [timedelta(seconds=row["elapsed"]) for row in rows]


def catch_up(sql: Sql, login: Login, peer: Peer, sources: Sequence[Peer]) -> None:
    def open_mutations(replica: Peer) -> set[tuple[str, str]]:
        rows = sql.rows(login, replica.address, OPEN_MUTATIONS)
        return {(row["name"], row["mutation_id"]) for row in rows}

    unfinished = [open_mutations(source) for source in sources]
    for row in sql.rows(login, peer.address, DATABASES_BEHIND):
        sql.run(login, peer.address, sync_database(row["name"]), SYNC_SETTINGS)
    # An entry passes from the log to the queue, so they are read in this order.
    for query, mode in ((UNREAD_LOGS, "PULL"), (WAITING_TABLES, "LIGHTWEIGHT")):
        tables = sorted(map(table_of, sql.rows(login, peer.address, query)))
        sync_tables(sql, login, peer, tables, mode, timeout_s=SYNC_SETTINGS["receive_timeout"])
    for mutation in open_mutations(peer):
        if any(mutation not in each for each in unfinished):
            raise SqlError(f"replica {peer.rid} has not finished a mutation of {mutation[0]}")
