"""Starts the query that fills the cache of a new replica. The server runs it to its end."""

from collections.abc import Sequence
from contextlib import suppress
from datetime import timedelta

from clickhouse_byoc.controller.clickhouse.sql_client import Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.warehouses.server import warm_up
from clickhouse_byoc.warehouses.server.warm_up import Partition, Shape


def start_warm_up(
    sql: Sql, login: Login, peer: Peer, serving: Sequence[Peer], limit: timedelta
) -> None:
    shapes = recent_shapes(sql, login, serving)
    if not warm_up.columns_by_table(shapes):
        return
    rows = sql.rows(login, peer.address, warm_up.partitions_statement(shapes))
    [cache] = sql.rows(login, peer.address, warm_up.CACHE_BYTES)
    partitions = [Partition(**row) for row in rows]
    if statement := warm_up.warm_up_statement(shapes, partitions, cache["bytes"]):
        sql.start(login, peer.address, statement, warm_up.warm_up_settings(limit))


def recent_shapes(sql: Sql, login: Login, serving: Sequence[Peer]) -> list[Shape]:
    """Returns the shapes of recent queries. Clients are spread evenly, so two replicas are a fair
    sample. Raises SqlError if neither answers."""
    shapes: list[Shape] = []
    failure: SqlError | None = None
    for peer in serving[:2]:
        with suppress(SqlError):  # older servers flush only all logs
            sql.rows(login, peer.address, warm_up.FLUSH)
        try:
            shapes += (Shape(**row) for row in sql.rows(login, peer.address, warm_up.SHAPES))
        except SqlError as error:
            failure = error
    if failure is not None and not shapes:
        raise failure
    return shapes
