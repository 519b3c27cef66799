"""SQL that shows whether, and when, a database was created or dropped on a replica."""

import re
from datetime import datetime

from clickhouse_byoc.warehouses.server.inventory_statements import LOGGED_HERE
from clickhouse_byoc.warehouses.server.statements import identifier, literal

FLUSH_LOGS = "SYSTEM FLUSH LOGS"
CREATED = re.compile(
    r"CREATE DATABASE (?:IF NOT EXISTS )?(?:`(?P<quoted>(?:[^`\\]|\\.)*)`|(?P<plain>\w+))"
    r" UUID '(?P<uuid>[-0-9a-f]+)'.* ENGINE = Replicated"
)
ABOUT_DATABASES = "^(CREATE|DROP|RENAME|ATTACH|DETACH) DATABASE "

REGISTERED = """
SELECT replaceOne(cluster, 'all_groups.', '') AS name, groupArray(database_replica_name) AS replicas
FROM system.clusters WHERE startsWith(cluster, 'all_groups.') GROUP BY cluster FORMAT JSONEachRow
"""


def queued_statements(rid: str) -> str:
    """Entries of the distributed DDL queue. A server runs them in order, so one before the last
    that it finished will never run."""
    return f"""
SELECT query, toUnixTimestamp(query_create_time) AS at, finished AND exception_code = 0 AS done,
    entry > last AS pending
FROM (SELECT entry, query, query_create_time, exception_code,
        ifNull(status = 'Finished', 0) AS finished, maxIf(entry, finished) OVER () AS last
    FROM system.distributed_ddl_queue
    WHERE host IN (SELECT host_name FROM system.clusters
        WHERE database_replica_name = {literal(rid)}))
WHERE match(query, '{ABOUT_DATABASES}') ORDER BY entry FORMAT JSONEachRow
"""  # noqa: S608 - the id is quoted


def created_database(statement: str) -> tuple[str, str] | None:
    """The UUID and name of the replicated database that a queued statement creates."""
    found = CREATED.match(statement)
    if found is None:
        return None
    return found["uuid"], found["plain"] or re.sub(r"\\(.)", r"\1", found["quoted"])


def drop_time(name: str, since: datetime) -> str:
    """The time of the first DROP DATABASE in microseconds; no row if there was none."""
    kind = "query_kind = 'Drop' AND match(query, '(?is)DROP\\\\s+DATABASE')"
    return first_logged_time(name, kind, int(since.timestamp()) * 1_000_000)


def create_time(name: str, since_us: int) -> str:
    """Like `drop_time`, for a client's CREATE of the database or of anything in it."""
    kind = "query_kind = 'Create' AND is_initial_query AND user NOT IN ('', 'byoc_operator')"
    return first_logged_time(name, f"{kind} AND NOT startsWith(query, '/* ddl_entry')", since_us)


def first_logged_time(name: str, kind: str, since_us: int) -> str:
    return f"""
WITH fromUnixTimestamp64Micro(toInt64({since_us})) AS since
SELECT toUnixTimestamp64Micro(query_start_time_microseconds) AS at FROM system.query_log
WHERE event_date >= toDate(since) AND query_start_time_microseconds >= since AND {kind}
    AND type IN ('QueryStart', 'QueryFinish') AND {LOGGED_HERE}
    AND hasAny(databases, [{literal(name)}, {literal(identifier(name))}])
ORDER BY at LIMIT 1 FORMAT JSONEachRow
"""  # noqa: S608 - the name is quoted
