"""SQL that finds missing parts and their broken copies on one replica, and blocks their tables."""

from datetime import datetime

from clickhouse_byoc.contract.credentials import OPERATOR_USER
from clickhouse_byoc.warehouses.server.inventory_statements import OF_TABLES, WITH_OWN_TABLES
from clickhouse_byoc.warehouses.server.sharing_statements import table_in
from clickhouse_byoc.warehouses.server.statements import literal

BROKEN = "database != 'system' AND match(name, '^(attaching_)?broken(-on-start)?_')"
POLICY = "_byoc_missing_parts"
REFUSAL = "This table lacks parts that could not be read. `byoc status` says how they return."
HELD = "system.replication_queue WHERE num_tries = 0 AND postpone_reason LIKE '%have broken part%'"
"""Fetches that wait until the server has forgotten the part that it has set aside."""

# Each replica answers this every second. A check fails before its part is set aside.
PULSE = """
SELECT uptime() AS uptime_s,
    (SELECT sum(value) FROM system.events WHERE event = 'ReplicatedPartChecksFailed') AS failures,
    (SELECT sum(value) FROM system.errors WHERE name = 'KEEPER_EXCEPTION') AS keeper_errors,
    (SELECT sum(value) FROM system.metrics WHERE metric = 'AttachedReplicatedTable') AS tables
SETTINGS log_queries = 0 FORMAT JSONEachRow
"""

# It does not ask Keeper, unlike COUNTS, which does so for each table.
SIGNS = f"""
SELECT (SELECT sum(value) FROM system.events WHERE event = 'ReplicatedDataLoss') AS given_up,
    (SELECT count() FROM system.detached_parts WHERE {BROKEN}) AS broken,
    (SELECT sum(parts_to_check) FROM system.replicas) + (SELECT count() FROM {HELD}) AS checking,
    (SELECT count() FROM system.row_policies WHERE short_name = '{POLICY}') AS blocked
SETTINGS log_queries = 0 FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

PATHS = f"""
SELECT database, table, id, path
FROM (SELECT database, table, zookeeper_path AS path FROM system.replicas) AS replicas
{OF_TABLES} SETTINGS log_queries = 0 FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

# Without an answer from Keeper, the counter reads 0.
COUNTS = f"""
SELECT database, table, id, path, lost, known, checking
FROM (SELECT database, table, zookeeper_path AS path, lost_part_count AS lost,
    parts_to_check AS checking,
    total_replicas > 0 AND zookeeper_exception = '' AS known FROM system.replicas) AS replicas
{OF_TABLES} FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

BROKEN_PARTS = f"""
SELECT id, name FROM (SELECT database, table, name FROM system.detached_parts WHERE {BROKEN}) AS p
{OF_TABLES} ORDER BY name FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

FETCHES = "system.replication_queue WHERE type = 'GET_PART'"
WANTED_PARTS = f"""
SELECT id, name FROM (SELECT database, table, new_part_name AS name FROM {FETCHES}) AS p
{OF_TABLES} FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

UNCONFIRMED_PARTS = f"""
SELECT path, name FROM (SELECT database, table, new_part_name AS name FROM {FETCHES}
    AND required_quorum > 0 AND last_exception != '') AS p
JOIN (SELECT database, table, zookeeper_path AS path FROM system.replicas) AS replicas
USING (database, table) SETTINGS log_queries = 0 FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

# A restart of the table would wait for the queries that use it.
HELD_PARTS = f"""
SELECT database, table, groupArray(new_part_name) AS names FROM {HELD} AND create_time < now() - 10
    AND (SELECT max(elapsed) FROM system.processes WHERE query_kind IN ('Select', 'Insert')) < 3
GROUP BY database, table FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

PARTS_BESIDE_WANTED = f"""
SELECT id, name FROM (SELECT database, table, name FROM system.parts
    WHERE active AND (database, table) IN (SELECT database, table FROM {FETCHES})) AS p
{OF_TABLES} FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

BLOCKED = f"""
SELECT database, table FROM system.row_policies WHERE short_name = '{POLICY}' FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

VIEWS = f"""
SELECT database, name AS table, toString(uuid) AS id, create_table_query AS definition
FROM system.tables WHERE {WITH_OWN_TABLES} AND engine = 'MaterializedView' FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

# The server puts an empty part in the place of one that it gives up, and soon removes it.
EMPTY_PARTS = f"""
SELECT id, name FROM (SELECT database, table, name FROM system.parts WHERE rows = 0) AS p
{OF_TABLES} FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants


def logged_losses(since: datetime | None) -> str:
    """Only the replica that gave a part up has logged it. Table names come without quotes."""
    start = int(since.timestamp()) if since else 0
    return (
        "SELECT DISTINCT splitByChar(' ', message)[2] AS name,"  # noqa: S608 - a number
        " replaceAll(replaceRegexpOne(logger_name, ' [(][^(]*$', ''), '`', '') AS table"
        f" FROM system.text_log WHERE event_time >= {start} AND level = 'Error'"
        " AND message LIKE 'Part % is lost forever.' FORMAT JSONEachRow"
    )


def attach(database: str, table: str, part: str, folder: str) -> str:
    """The part gets a new name, and the other replicas fetch it."""
    name = table_in(database, table)
    return f"ALTER TABLE {name} ATTACH PART {literal(part)} FROM {literal(folder)}"


def restart(database: str, table: str) -> str:
    return f"SYSTEM RESTART REPLICA {table_in(database, table)}"


def block_reads(database: str, table: str) -> str:
    """A subquery fails while the query is analysed, and so also if the table has no rows left."""
    return (
        f"CREATE ROW POLICY IF NOT EXISTS {POLICY} ON {table_in(database, table)} AS RESTRICTIVE"
        f" USING (SELECT throwIf(1, {literal(REFUSAL)})) TO ALL EXCEPT {OPERATOR_USER}"
    )


def allow_reads(database: str, table: str) -> str:
    return f"DROP ROW POLICY IF EXISTS {POLICY} ON {table_in(database, table)}"
