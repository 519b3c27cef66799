"""Finds arrays with several dimensions, which PostgreSQL allows in any array column.

Debezium sends their elements as NULL, or as addresses of Java objects. A view marks changes that
look like that. NULL may also be right, so the source is then asked.
"""

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.postgres import TableMapping
from clickhouse_byoc.warehouses.pipes.postgres.catalog import SourceTable, pg_literal, pg_name
from clickhouse_byoc.warehouses.pipes.postgres.tables import carried_columns
from clickhouse_byoc.warehouses.pipes.reading import Problem

CHECKED_NOTE = "arraysChecked"
"""This note has the load, and the last time that the source was found to have no such array."""
CHECK_INTERVAL_US = 600_000_000
MAX_SCANNED_BYTES = 256 << 20
"""In a larger table, only `byoc pipe verify` finds nested arrays."""


def array_columns(mapping: TableMapping, table: SourceTable) -> list[str]:
    return [column.name for column, _ in carried_columns(mapping, table) if column.dimensions]


def nested_array_query(mapping: TableMapping, table: SourceTable) -> str:
    """Builds a PostgreSQL query that names a column with a nested array, or returns ''."""
    name, columns = pg_name(table.schema, table.name), array_columns(mapping, table)
    cases = " ".join(f"WHEN array_ndims({pg_name(c)}) > 1 THEN {pg_literal(c)}" for c in columns)
    oids = ", ".join(each.table for each in table.files)
    size = f"SELECT sum(pg_relation_size(oid)) FROM pg_class WHERE oid IN ({oids})"  # noqa: S608
    return (
        f"SELECT coalesce((SELECT CASE {cases} END FROM {name} WHERE ({size}) < {MAX_SCANNED_BYTES}"  # noqa: S608
        f" AND CASE {cases} END IS NOT NULL LIMIT 1), '') AS answer"
    )


def failure(pipe: Pipe, mapping: TableMapping, column: str) -> Problem:
    return Problem(
        reason="NestedArray",
        message=f"Column {column} of {mapping.table} has an array with several dimensions, which"
        " pipes do not carry. Exclude the column, or change the value and run"
        f" `byoc pipe resync {pipe.name}`.",
    )
