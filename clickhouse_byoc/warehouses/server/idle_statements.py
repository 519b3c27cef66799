"""SQL for putting a replica to sleep: recent queries and background work."""

from datetime import timedelta

from clickhouse_byoc.warehouses.server.query_log_statements import OF_CLIENTS
from clickhouse_byoc.warehouses.server.statements import OF_PEOPLE

QUIESCE = ("SYSTEM STOP MERGES", "SYSTEM STOP VIEWS")
RESUME = ("SYSTEM START MERGES", "SYSTEM START VIEWS")
FLUSH = "SYSTEM FLUSH LOGS"


# User queries only: not those of the controller, the exporter, the ingress or other servers.
ACTIVITY = f"""
SELECT
    (SELECT if(count() = 0, NULL,
            dateDiff('millisecond', max(event_time_microseconds), now64(6)))
        FROM system.query_log
        WHERE event_date >= toDate(now() - @within) AND event_time >= now() - @within
            AND type != 'QueryStart' AND {OF_CLIENTS}) AS quiet_ms,
    (SELECT groupUniqArray(user) FROM system.query_log
        WHERE event_date >= toDate(now() - @within) AND event_time >= now() - @within
            AND {OF_CLIENTS}) AS recent_users,
    (SELECT groupUniqArray(user) FROM system.processes WHERE {OF_CLIENTS}) AS running_users,
    (SELECT count() FROM system.parts WHERE active AND database != 'system') AS parts,
    (SELECT count() FROM system.merges WHERE database != 'system') AS merges,
    (SELECT countIf(NOT is_done AND latest_fail_reason = '') FROM system.mutations) AS mutations
FORMAT JSONEachRow
"""  # noqa: S608 - all parts are constants


def activity(within: timedelta) -> str:
    """Uses the clock of the replica; null if there were no queries within this time."""
    interval = f"INTERVAL {int(within.total_seconds())} SECOND"
    return ACTIVITY.replace("@within", interval)


# Queues and refreshable views write without a query of a client, so parts count too.
LAST_CHANGE = f"""
SELECT dateDiff('second', greatest(
    (SELECT max(event_time) FROM system.query_log
        WHERE event_date >= toDate(now() - @within) AND event_time >= now() - @within
            AND query_kind NOT IN ('Select', 'Show', 'Describe', 'Explain', 'Exists', 'Set', 'Use')
            AND {OF_PEOPLE}),
    (SELECT max(modification_time) FROM system.parts WHERE active AND database != 'system'),
    now() - @within), now()) AS unchanged_s
FORMAT JSONEachRow
"""  # noqa: S608 - all parts are constants


def last_change(within: timedelta) -> str:
    return LAST_CHANGE.replace("@within", f"INTERVAL {int(within.total_seconds())} SECOND")
