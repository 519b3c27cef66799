"""Queries a replica for its data and its replication work."""

from datetime import datetime, timedelta

from clickhouse_byoc.controller.clickhouse.sql_client import Sql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.scaling.copying import Contents, Work
from clickhouse_byoc.warehouses.server import copy_statements


def replica_contents(sql: Sql, login: Login, peer: Peer) -> Contents:
    [row] = sql.rows(login, peer.address, copy_statements.CONTENTS)
    return Contents(tables=row["tables"], bytes=row["stored"] + row["arriving"])


def replica_work(
    sql: Sql, login: Login, peer: Peer, now: datetime, previous: datetime, overdue_after: timedelta
) -> Work:
    [row] = sql.rows(login, peer.address, copy_statements.work(now, previous, overdue_after))
    overdue, still_overdue = row["overdue"]
    return Work(
        overdue=overdue,
        still_overdue=still_overdue,
        fetched_bytes=row["fetched"],
        merged_bytes=row["merged"],
    )
