"""Decides which tables are blocked, and of which ClickHouse may give up parts."""

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from clickhouse_byoc.contract.loss import Loss
from clickhouse_byoc.sql.references import Key
from clickhouse_byoc.warehouses.loss.record import Reports
from clickhouse_byoc.warehouses.server.view_sources import read_query


def with_views(tables: Collection[Key], views: Iterable[Mapping[str, Any]]) -> set[Key]:
    """Adds the materialized views that store their rows in these tables. The row policy of a table
    does not apply to reads through such a view."""
    targets = {
        (row["database"], row["table"]): read_query(row["definition"]).target
        or (row["database"], f".inner_id.{row['id']}")
        for row in views
    }
    names = set(tables)
    while more := {view for view, target in targets.items() if target in names} - names:
        names |= more
    return names


def tables_without_copies(loss: Loss, reports: Reports) -> set[str]:
    """Returns the tables of which a server checks a part, although none is set aside. If that
    lasts, it tries to give up a part that was lost with its replica."""
    checking = {uuid for each in reports.values() for uuid in each if each[uuid].checking}
    return checking - {table.uuid for table in loss.tables if table.awaited}
