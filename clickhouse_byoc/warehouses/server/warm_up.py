"""Chooses what a new replica reads into its cache, from the queries of the replicas that serve."""

# ruff: noqa: S608 - names are constants, or quoted

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.sql.statement import unquote_text
from clickhouse_byoc.warehouses.server.statements import WARM_UP_ID, identifier, literal

HISTORY = timedelta(hours=24)
MAX_SHAPES, MAX_COLUMNS, MAX_SELECTS = 200, 5000, 100
"""These limits keep the statement small. Columns are counted once for each partition."""
CACHE_SHARE = 0.8
"""The cache reads whole blocks, and merges write to it meanwhile."""
NAME = r"`(?:[^`\\]|\\.)*`|[^.`]+"
COLUMN = re.compile(rf"({NAME})\.({NAME})\.({NAME})")

FLUSH = "SYSTEM FLUSH LOGS query_log"
SHAPES = f"""
SELECT columns, partitions, sum(read_rows) AS rows FROM system.query_log
WHERE event_date >= yesterday() AND event_time > now() - {int(HISTORY.total_seconds())}
    AND type = 'QueryFinish' AND query_kind = 'Select' AND is_initial_query AND read_rows > 0
    AND user != 'byoc_operator' AND arrayExists(p -> NOT startsWith(p, 'system.'), partitions)
GROUP BY columns, partitions ORDER BY count() DESC LIMIT {MAX_SHAPES}
"""
CACHE_BYTES = "SELECT max(max_size) AS bytes FROM system.filesystem_cache_settings"
END = f"KILL QUERY WHERE query_id = {literal(WARM_UP_ID)} ASYNC"

Table = tuple[str, str]
"""Names of the database and the table."""


@dataclass(frozen=True, kw_only=True)
class Shape:
    """All queries that read the same columns of the same partitions, as the log names them."""

    columns: Sequence[str]
    partitions: Sequence[str]
    rows: int


@dataclass(frozen=True, kw_only=True)
class Partition:
    database: str
    table: str
    id: str
    rows: int
    compact_bytes: int
    """Size of the parts that have all columns in one file."""
    column_bytes: Mapping[str, int]
    """Size of each column in the wide parts."""

    @property
    def logged_name(self) -> str:
        return f"{self.database}.{self.table}.{self.id}"


def columns_by_table(shapes: Iterable[Shape]) -> dict[Table, set[str]]:
    """The log names a subcolumn, such as `a.size0`, so each prefix may be the column."""
    found: dict[Table, set[str]] = defaultdict(set)
    for name in (name for shape in shapes for name in shape.columns):
        if match := COLUMN.fullmatch(name):
            database, table, column = map(unquote_text, match.groups())
            words = column.split(".")
            found[database, table] |= {".".join(words[: n + 1]) for n in range(len(words))}
    return found


def partitions_statement(shapes: Sequence[Shape]) -> str:
    """The query's rows are the arguments of Partition."""
    used = columns_by_table(shapes)
    tables = ", ".join(f"({literal(database)}, {literal(table)})" for database, table in used)
    columns = ", ".join(map(literal, sorted(set().union(*used.values()))))
    return f"""
SELECT database, table, id, max(column_rows) AS rows, max(compact) AS compact_bytes,
    mapFromArrays(groupArray(column), groupArray(wide)) AS column_bytes
FROM (SELECT database, table, partition_id AS id, column, sum(rows) AS column_rows,
        sum(column_bytes_on_disk) AS wide, sumIf(bytes_on_disk, part_type != 'Wide') AS compact
    FROM system.parts_columns
    WHERE active AND database != 'system' AND (database, table) IN ({tables})
        AND column IN ({columns})
    GROUP BY ALL)
GROUP BY database, table, id
"""


def choose_columns(
    shapes: Sequence[Shape], partitions: Sequence[Partition], cache_bytes: int
) -> dict[str, list[str]]:
    """Columns by the logged name of their partition: those that were read most often, if they fit.
    A look-up of a few rows counts as that small a share of one reading."""
    by_name = {each.logged_name: each for each in partitions}
    readings: dict[tuple[str, str], float] = defaultdict(float)
    for shape in shapes:
        used = columns_by_table([shape])
        read = [by_name[name] for name in shape.partitions if name in by_name]
        share = shape.rows / max(sum(each.rows for each in read), 1)
        for each in read:
            for column in used[each.database, each.table] & each.column_bytes.keys():
                readings[each.logged_name, column] += share
    chosen: dict[str, list[str]] = {}
    left = int(cache_bytes * CACHE_SHARE)
    for name, column in sorted(readings, key=lambda key: (-readings[key], key))[:MAX_COLUMNS]:
        partition = by_name[name]
        size = partition.column_bytes[column] + (0 if name in chosen else partition.compact_bytes)
        if size <= left:
            left -= size
            chosen.setdefault(name, []).append(column)
    return chosen


def warm_up_statement(
    shapes: Sequence[Shape], partitions: Sequence[Partition], cache_bytes: int
) -> str:
    """Returns an empty string if there is nothing to read."""
    chosen = choose_columns(shapes, partitions, cache_bytes)
    reads = " UNION ALL ".join(list(selects(chosen, partitions))[:MAX_SELECTS])
    return f"SELECT * FROM ({reads}) FORMAT Null" if reads else ""


def selects(chosen: Mapping[str, Sequence[str]], partitions: Sequence[Partition]) -> Iterator[str]:
    """Yields one SELECT for all partitions of a table that need the same columns. It avoids
    ignore(), whose arguments the server would not read."""
    by_name = {each.logged_name: each for each in partitions}
    groups: dict[tuple[str, str], list[str]] = defaultdict(list)
    for name, columns in chosen.items():
        each = by_name[name]
        table = f"{identifier(each.database)}.{identifier(each.table)}"
        groups[table, ", ".join(map(identifier, sorted(columns)))].append(literal(each.id))
    for (table, names), ids in groups.items():
        where = f"_partition_id IN ({', '.join(ids)})"
        yield f"SELECT sum(byteSize({names})) FROM {table} WHERE {where}"


def warm_up_settings(limit: timedelta) -> dict[str, str | int]:
    """The server ends the statement, so it does not depend on the controller."""
    return {
        "query_id": WARM_UP_ID,
        "max_execution_time": int(limit.total_seconds()),
        "timeout_overflow_mode": "break",
        "cancel_http_readonly_queries_on_client_close": 0,
        "max_query_size": 0,
    }
