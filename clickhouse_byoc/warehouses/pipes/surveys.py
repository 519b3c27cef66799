"""SQL that finds what a replica has of a bucket or Kafka pipe."""

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE, Pipe
from clickhouse_byoc.warehouses.pipes.tables import Names
from clickhouse_byoc.warehouses.server.statements import literal, sync_database


def parts_query(pipe: Pipe) -> str:
    prefix = Names(pipe).prefix
    return (
        f"SELECT substring(name, {len(prefix) + 1}) AS part, comment FROM system.tables"  # noqa: S608
        f" WHERE database = '{LOCAL_DATABASE}' AND startsWith(name, {literal(prefix)})"
    )


def queries_query(label: str) -> str:
    return f"SELECT query_id FROM system.processes WHERE startsWith(query_id, {literal(label)})"  # noqa: S608


def kill_queries(label: str) -> str:
    return f"KILL QUERY WHERE startsWith(query_id, {literal(label)}) ASYNC"


def collections_query(pipe: Pipe) -> str:
    prefix = literal(Names(pipe).collection())
    return f"SELECT name FROM system.named_collections WHERE startsWith(name, {prefix})"  # noqa: S608


def destination_query(pipe: Pipe) -> str:
    place = pipe.destination
    return (
        f"SELECT name FROM system.tables WHERE database = {literal(place.database)}"  # noqa: S608
        f" AND name IN ({literal(place.table)}, {literal(place.error_table)})"
    )


def sync_destination(pipe: Pipe) -> str:
    """Afterwards the replica has the table, and every view that users have put on it."""
    return sync_database(pipe.destination.database)


def rows_query(pipe: Pipe, view: str) -> str:
    """Counts the rows written during a recent minute that has been flushed to the log."""
    name = literal(f"{LOCAL_DATABASE}.{Names(pipe).local(view)}")
    return f"""
SELECT sum(written_rows) AS rows FROM system.query_views_log
WHERE event_date >= yesterday() AND event_time > now() - 70 AND event_time <= now() - 10
    AND view_name = {name} AND status = 'QueryFinish'
"""  # noqa: S608 - the name is quoted
