"""The tables, views and user of a PostgreSQL pipe. All are shared by the warehouse.

Debezium -> inbox -> one view for each table -> its target
                  -> marks view              -> marks: heartbeats and truncations
"""

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE, Pipe
from clickhouse_byoc.contract.pipes.postgres import TableMapping
from clickhouse_byoc.warehouses.pipes.postgres.catalog import SourceColumn, SourceTable
from clickhouse_byoc.warehouses.pipes.postgres.column_types import (
    Conversion,
    conversion_of,
    holds_nulls,
    with_nulls,
)
from clickhouse_byoc.warehouses.pipes.postgres.load import LSN_BITS, Load
from clickhouse_byoc.warehouses.server.sharing_statements import table_in
from clickhouse_byoc.warehouses.server.statements import identifier, literal

SYNCED_AT, IS_DELETED, VERSION = "_peerdb_synced_at", "_peerdb_is_deleted", "_peerdb_version"
EXTRA = "_byoc_extra"
"""Values that have no column yet, or that their column cannot hold, as text."""
INBOX, MARKS, MARKS_VIEW = "inbox", "marks", "marks_view"
HEARTBEAT, TRUNCATION, DELETION = "m", "t", "deletion"
"""Kinds of marks. The first two are Debezium's operations."""
ARRAYS_VIEW, NULL_ARRAY, SPOILED_ARRAY = "arrays_view", "null array", "spoiled array"
NULLS = r'":\[null(,null)*\]'
JAVA_ADDRESS = r'[\[,]"\[+L[\w.]+;@[0-9a-f]+"'
"""Matches the address of a Java object, which Debezium sends for a nested array: see arrays.py."""
ROW_TYPE = "Map(String, Nullable(String))"
OWN_VIEW = "DEFINER = CURRENT_USER SQL SECURITY DEFINER"
"""With this clause, the pipe's user only needs a grant for the inbox."""
CHANGE_VERSION = (
    f"bitShiftLeft(toUInt128(JSONExtractUInt(event, 'source', 'ts_us')), {LSN_BITS})"
    " + JSONExtractUInt(event, 'source', 'lsn')"
)


@dataclass(frozen=True)
class Objects:
    """Names of the pipe's objects in ClickHouse."""

    pipe: Pipe

    @property
    def prefix(self) -> str:
        return f"{LOCAL_DATABASE}_{self.pipe.key}__"

    @property
    def user(self) -> str:
        return f"byoc_pipe_{self.pipe.key}"

    @property
    def owner(self) -> str:
        """Comment of the version column in the targets that this pipe has created."""
        return f"Written by pipe {self.pipe.uid}"

    def view(self, mapping: TableMapping) -> str:
        """A digest keeps the name within the length of a file name."""
        return f"{self.prefix}to_{digest(mapping.target)}"

    def own(self, part: str) -> str:
        return self.full(self.prefix + part)

    def full(self, table: str) -> str:
        return table_in(self.pipe.destination.database, table)


@dataclass(frozen=True, kw_only=True)
class TargetColumn:
    type: str
    in_key: bool = False
    comment: str = ""


Target = Mapping[str, TargetColumn]


def shared_tables(names: Objects) -> dict[str, str]:
    """Statements by the names of their tables, in the order of creation."""
    inbox, marks = names.own(INBOX), names.own(MARKS)
    statements = {
        INBOX: f"CREATE TABLE IF NOT EXISTS {inbox} (event String,"
        " operation String DEFAULT JSONExtractString(event, 'op'),"
        " source_schema String DEFAULT JSONExtractString(event, 'source', 'schema'),"
        " source_table String DEFAULT JSONExtractString(event, 'source', 'table')) ENGINE = Null",
        MARKS: f"CREATE TABLE IF NOT EXISTS {marks} (kind String, source_schema String,"
        " source_table String, version UInt128, arrived_us Int64)"
        " ENGINE = ReplicatedReplacingMergeTree(version)"
        " ORDER BY (kind, source_schema, source_table)",
        MARKS_VIEW: f"CREATE MATERIALIZED VIEW IF NOT EXISTS {names.own(MARKS_VIEW)} TO {marks}"  # noqa: S608
        f" {OWN_VIEW} AS SELECT operation AS kind, source_schema, source_table,"
        f" {CHANGE_VERSION} AS version, toUnixTimestamp64Micro(now64(6)) AS arrived_us"
        f" FROM {inbox} WHERE operation IN ('{HEARTBEAT}', '{TRUNCATION}')",
        ARRAYS_VIEW: f"CREATE MATERIALIZED VIEW IF NOT EXISTS {names.own(ARRAYS_VIEW)} TO {marks}"  # noqa: S608
        f" {OWN_VIEW} AS WITH JSONExtractRaw(event, 'after') AS after SELECT DISTINCT"
        f" if(match(after, {literal(JAVA_ADDRESS)}), '{SPOILED_ARRAY}', '{NULL_ARRAY}') AS kind,"
        " source_schema, source_table, toUnixTimestamp64Micro(now64(6)) AS arrived_us,"
        f" toUInt128(arrived_us) AS version FROM {inbox}"
        " WHERE multiSearchAny(event, ['[null', ';@'])"
        f" AND match(after, {literal(f'{NULLS}|{JAVA_ADDRESS}')})",
    }
    return {names.prefix + part: statement for part, statement in statements.items()}


def carried_columns(
    mapping: TableMapping, table: SourceTable
) -> list[tuple[SourceColumn, Conversion]]:
    """The log has no values of generated columns."""
    return [
        (column, conversion)
        for column in table.columns
        if column.name not in mapping.excluded_columns and not column.generated
        if (conversion := conversion_of(column))
    ]


def new_target(mapping: TableMapping, table: SourceTable) -> Target:
    key = (*mapping.sorting_key, *table.primary_key)
    return {
        column.name: TargetColumn(
            type=with_nulls(conversion.type) if column.nullable else conversion.type,
            in_key=column.name in key,
        )
        for column, conversion in carried_columns(mapping, table)
    }


def create_target(names: Objects, mapping: TableMapping, table: SourceTable) -> str:
    """Inserts are synced to disk, because the slot forgets a change once its insert has ended."""
    columns = (f"{identifier(name)} {c.type}" for name, c in new_target(mapping, table).items())
    key = ", ".join(map(identifier, dict.fromkeys((*mapping.sorting_key, *table.primary_key))))
    partition = f" PARTITION BY {mapping.partition_by}" if mapping.partition_by else ""
    return (
        f"CREATE TABLE {names.full(mapping.target)} ({', '.join(columns)},"
        f" {SYNCED_AT} DateTime64(9) DEFAULT now64(9), {IS_DELETED} UInt8,"
        f" {VERSION} UInt128 COMMENT {literal(names.owner)}, {EXTRA} {ROW_TYPE})"
        f" ENGINE = ReplicatedReplacingMergeTree({VERSION}, {IS_DELETED}){partition}"
        f" ORDER BY ({key}) SETTINGS fsync_after_insert = 1, fsync_part_directory = 1"
    )


def add_column(target: str, column: SourceColumn, conversion: Conversion) -> str:
    """Rows that arrived before the column have their value in the extra column."""
    value = conversion.read.format(text_of(column, EXTRA))
    return (
        f"ALTER TABLE {target} ADD COLUMN IF NOT EXISTS {identifier(column.name)}"
        f" {with_nulls(conversion.type)} DEFAULT {value}"
    )


def change_type(target: str, column: str, name: str) -> str:
    return f"ALTER TABLE {target} MODIFY COLUMN {identifier(column)} {name}"


def text_of(column: SourceColumn, row: str) -> str:
    name = literal(column.name)
    if column.earlier_value is None:
        return f"{row}[{name}]"
    return f"if(mapContains({row}, {name}), {row}[{name}], {literal(column.earlier_value)})"


def view_query(
    names: Objects, load: Load, mapping: TableMapping, table: SourceTable, target: Target
) -> str:
    values, guards, exact = [], [], []
    for column, conversion in carried_columns(mapping, table):
        name, text, stored = column.name, text_of(column, "_byoc_row"), target[column.name]
        value = conversion.read.format(text)
        if not holds_nulls(stored.type):
            guards.append(null_guard(mapping, name, value if stored.in_key else "", text))
            value = f"ifNull({value}, defaultValueOfTypeName({literal(conversion.type)}))"
        if column.dimensions:  # its mark stops the pipe, and the address must not pass for a value
            is_spoiled = f"ifNull(match({text}, {literal(JAVA_ADDRESS)}), 0)"
            guards.append(f"({IS_DELETED} OR NOT {is_spoiled})")
        values.append(f"{value} AS {identifier(name)}")
        fits = f"ifNull({conversion.exact.format(text)}, 1)" if conversion.exact else "1"
        exact.append(f"if({fits}, {literal(name)}, '')" if conversion.exact else literal(name))
    exact += [literal(column.name) for column in table.columns if column.generated]
    extra = f"mapFilter((name, text) -> NOT has([{', '.join(exact)}], name), _byoc_row)"
    key = [name for name, column in target.items() if column.in_key]
    return (
        f"SELECT {', '.join(values)}, {IS_DELETED}, {VERSION}, {extra} AS {EXTRA}"  # noqa: S608
        f" FROM ({changed_rows(names, load, mapping, key)})"
        f" WHERE {' AND '.join(guards) or '1'}"
    )


def null_guard(mapping: TableMapping, column: str, key_value: str, text: str) -> str:
    """The insert fails, and is repeated until the column allows NULL. A key column never can."""
    is_null = f"mapContains(_byoc_row, {literal(column)}) AND {text} IS NULL"
    lacks = f"{key_value} IS NULL" if key_value else f"NOT {IS_DELETED} AND {is_null}"
    message = f"column {column} of {mapping.target} is not Nullable, and a change has no value"
    return f"NOT throwIf({lacks}, {literal(message)})"


def changed_rows(names: Objects, load: Load, mapping: TableMapping, key: Sequence[str]) -> str:
    """An update that changes the sorting key also deletes the row with the old one."""
    before, after = (
        f"CAST(JSONExtractKeysAndValues(event, '{side}', 'Nullable(String)'), '{ROW_TYPE}')"
        for side in ("before", "after")
    )
    moved = " OR ".join(f"before[{literal(name)}] != after[{literal(name)}]" for name in key)
    return (
        f"WITH {before} AS before, {after} AS after SELECT"  # noqa: S608 - quoted
        f" arrayJoin(multiIf(operation = 'd', [1], ifNull({moved}, 0), [1, 0], [0]))"
        f" AS {IS_DELETED}, if({IS_DELETED}, before, after) AS _byoc_row,"
        f" if(operation = 'r', toUInt128('{load.snapshot_version}'), {CHANGE_VERSION}) AS {VERSION}"
        f" FROM {names.own(INBOX)} WHERE operation IN ('r', 'c', 'u', 'd')"
        f" AND source_schema = {literal(mapping.schema)}"
        f" AND source_table = {literal(mapping.table)}"
    )


def create_view(names: Objects, mapping: TableMapping, query: str) -> str:
    return (
        f"CREATE MATERIALIZED VIEW {names.full(names.view(mapping))}"
        f" TO {names.full(mapping.target)} {OWN_VIEW} AS {query} COMMENT '{digest(query)}'"
    )


def change_view(names: Objects, mapping: TableMapping, query: str) -> list[str]:
    """Alters the view in place: the inbox would drop changes that arrive while it has no view."""
    alter = f"ALTER TABLE {names.full(names.view(mapping))} MODIFY"
    return [f"{alter} QUERY {query}", f"{alter} COMMENT '{digest(query)}'"]


def drop_own_table(names: Objects, name: str) -> str:
    """`name` must already have the pipe's prefix."""
    return f"DROP TABLE IF EXISTS {names.full(name)} SYNC"


def delete_older_rows(
    names: Objects, mapping: TableMapping, version: int, arrived_us: int
) -> list[str]:
    """The second statement records the deletion, with the arrival time of its truncation."""
    mark = f"{literal(mapping.schema)}, {literal(mapping.table)}, '{version}', {arrived_us}"
    return [
        f"ALTER TABLE {names.full(mapping.target)} DELETE WHERE {VERSION} < toUInt128('{version}')",
        f"INSERT INTO {names.own(MARKS)} VALUES ('{DELETION}', {mark})",  # noqa: S608 - quoted
    ]


def create_user(names: Objects, password: str) -> list[str]:
    hashed, user = hashlib.sha256(password.encode()).hexdigest(), identifier(names.user)
    return [
        f"CREATE USER OR REPLACE {user} IDENTIFIED WITH sha256_hash BY '{hashed}'",
        f"GRANT INSERT ON {names.own(INBOX)} TO {user}",
    ]


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:12]
