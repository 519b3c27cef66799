"""SQL that finds lost parts and their broken copies on one replica, and attaches those."""

from datetime import datetime

from clickhouse_byoc.warehouses.server.inventory_statements import OF_TABLES
from clickhouse_byoc.warehouses.server.statements import identifier, literal

BROKEN = "database != 'system' AND match(name, '^(attaching_)?broken(-on-start)?_')"

# It does not ask Keeper, unlike COUNTS, which does so for each table.
SIGNS = f"""
SELECT (SELECT sum(value) FROM system.events WHERE event = 'ReplicatedDataLoss') AS given_up,
    (SELECT count() FROM system.detached_parts WHERE {BROKEN}) AS broken
SETTINGS log_queries = 0 FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

# Without an answer from Keeper, the counter reads 0.
COUNTS = f"""
SELECT database, table, id, lost, known
FROM (SELECT database, table, lost_part_count AS lost,
    total_replicas > 0 AND zookeeper_exception = '' AS known FROM system.replicas) AS replicas
{OF_TABLES} FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

BROKEN_PARTS = f"""
SELECT id, name FROM (SELECT database, table, name FROM system.detached_parts WHERE {BROKEN}) AS p
{OF_TABLES} ORDER BY name FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

AWAITED_PARTS = f"""
SELECT id, name FROM (SELECT database, table, new_part_name AS name FROM system.replication_queue
    WHERE type = 'GET_PART' AND last_exception LIKE '%No active replica has part%') AS p
{OF_TABLES} FORMAT JSONEachRow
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
    name = f"{identifier(database)}.{identifier(table)}"
    return f"ALTER TABLE {name} ATTACH PART {literal(part)} FROM {literal(folder)}"
