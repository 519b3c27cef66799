"""Finds broken tables, views, dictionaries and mutations, and names the statement that ends each.

Only the name of an error is reported, because its text can contain users' data.
"""

from collections.abc import Mapping

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE
from clickhouse_byoc.warehouses.server.inventory import qualified_name
from clickhouse_byoc.warehouses.server.statements import (
    BROKEN_SUFFIXES,
    INACTIVE_DATABASES,
    literal,
)

MAX_FAULTS = 100
ERROR_NAME = literal(r"\(([A-Z][A-Z0-9_]+)\)(?: \(version|,? Stack trace|\s*$)")
RELOAD_COLLECTIONS = "CREATE NAMED COLLECTION reload AS a = 1; DROP NAMED COLLECTION reload"
"""Other replicas read named collections again only when one is created or dropped."""
PART = r"(?:`[^`]+`|\w+)"
TARGET = literal(rf"^CREATE MATERIALIZED VIEW {PART}\.{PART} TO ({PART}\.{PART})")

# A new table is briefly read-only. Restarting a table does not help if its database has stopped.
FAULTS = f"""
SELECT kind, database, name, id, extract(text, {ERROR_NAME}) AS error FROM (
    SELECT 'mutation' AS kind, database, table AS name, mutation_id AS id,
        latest_fail_reason AS text
    FROM system.mutations WHERE NOT is_done AND latest_fail_reason != ''
    UNION ALL SELECT 'dictionary', database, name, '', last_exception
    FROM system.dictionaries WHERE last_exception != ''
    UNION ALL SELECT 'refresh', database, view, '', exception
    FROM system.view_refreshes WHERE exception != '' AND status != 'Disabled'
    UNION ALL SELECT 'readonly', database, table, '', '' FROM system.replicas
    WHERE is_readonly AND NOT is_session_expired AND ifNull(readonly_start_time, 0) < now() - 20
        AND database NOT IN ({INACTIVE_DATABASES})
    UNION ALL SELECT 'view', database, name,
        replaceAll(extract(create_table_query, {TARGET}), '`', '') AS target, ''
    FROM system.tables WHERE engine = 'MaterializedView' AND target != ''
        AND database IN (SELECT name FROM system.databases WHERE engine = 'Replicated')
        AND splitByChar('.', target)[1] IN (SELECT name FROM system.databases
            WHERE engine = 'Replicated')
        AND target NOT IN (SELECT database || '.' || name FROM system.tables
            WHERE database IN (SELECT name FROM system.databases WHERE engine = 'Replicated')))
WHERE database NOT IN ('system', '{LOCAL_DATABASE}')
    AND NOT endsWith(database, '{BROKEN_SUFFIXES["Atomic"]}')
ORDER BY kind, database, name, id LIMIT {MAX_FAULTS} FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants

HAS_TEXT_LOG = "SELECT 1 FROM system.tables WHERE database = 'system' AND name = 'text_log'"

# A replica that recovers a database stops at the first table that it cannot create, and begins
# again after five seconds.
STALLED_DATABASES = f"""
SELECT 'database' AS kind, '' AS database, extract(logger_name, '^DDLWorker[(](.*)[)]$') AS name,
    if(name IN (SELECT database FROM system.dropped_tables), 'dropped', '') AS id,
    extract(argMax(message, event_time), {ERROR_NAME}) AS error
FROM system.text_log WHERE event_date >= yesterday() AND event_time > now() - 30
    AND startsWith(logger_name, 'DDLWorker(') AND startsWith(message, 'Error on initialization')
GROUP BY name HAVING count() > 1 AND error != 'KEEPER_EXCEPTION' FORMAT JSONEachRow
"""  # noqa: S608 - all names are constants


def describe_fault(row: Mapping[str, str], service: str, rid: str) -> str:
    """Replicas describe a fault that they share in the same words."""
    database, table = row["database"], row["name"]
    name = qualified_name(database, table) if database else table
    fails = f"fails with {row['error']}" if row["error"] else "fails"
    match row["kind"]:
        case "mutation":
            which = f"database = {literal(database)} AND table = {literal(table)}"
            return (
                f"a mutation of table {name} {fails}; end it with KILL MUTATION WHERE {which}"
                f" AND mutation_id = {literal(row['id'])}"
            )
        case "dictionary":
            return (
                f"loading dictionary {name} {fails}; repair its source and run SYSTEM RELOAD"
                f" DICTIONARY {name}, or run DROP DICTIONARY {name}"
            )
        case "refresh":
            return (
                f"refreshing view {name} {fails}; repair its source and run SYSTEM REFRESH VIEW"
                f" {name}, or run DROP VIEW {name}"
            )
        case "database" if row["id"] and row["error"] == "TABLE_ALREADY_EXISTS":
            return (
                f"database {name} gets its missing tables once the server has deleted the dropped"
                " ones, by default after 8 minutes; CREATE and ALTER fail until then"
            )
        case "database":
            return (
                f"creating a table of database {name} {fails}, which holds up CREATE, ALTER and new"
                " replicas; find the cause in system.text_log and remove it. After ALTER NAMED"
                f" COLLECTION, also run {RELOAD_COLLECTIONS}"
            )
        case "view":
            return (
                f"view {name} writes to the missing table {row['id']}, so inserts into its source"
                f" fail; create that table, or run DROP VIEW {name}"
            )
    return (
        f"table {name} is read-only on replica {rid}; run SYSTEM RESTART REPLICA {name} with"
        f" `byoc sql {service} --replica {rid}`"
    )
