"""Why a database cannot be replicated exactly. Each problem names the statement that fixes it."""

from collections.abc import Iterator, Sequence

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.postgres import TableMapping
from clickhouse_byoc.warehouses.pipes.postgres.catalog import SourceDatabase, SourceTable, pg_name
from clickhouse_byoc.warehouses.pipes.postgres.column_types import conversion_of, holds_nulls
from clickhouse_byoc.warehouses.pipes.postgres.load import publication_of, source_name, source_of
from clickhouse_byoc.warehouses.pipes.reading import Problem

MIN_VERSION = 14
"""Earlier versions do not send the messages that serve as heartbeats."""
STRICT_ABOUT_GENERATED = 18
"""From this version on, a replica identity may only contain published columns."""
MIN_SLOT_LIMIT_BYTES = 1 << 30
RESERVED_PREFIXES = ("_peerdb_", "_byoc_")


def refusals(pipe: Pipe, database: SourceDatabase) -> Iterator[Problem]:
    """Yields the problems that prevent a load from starting."""
    yield from server_problems(pipe, database)
    yield from publication_problems(pipe, database)
    for mapping in source_of(pipe).tables:
        yield from table_problems(mapping, database)
        if table := database.table(mapping):
            yield from column_problems(mapping, table)


def lasting_problems(pipe: Pipe, database: SourceDatabase) -> Iterator[Problem]:
    """Yields the problems that stop replication of changes. A new column of any type is not one."""
    yield from unpublished(pipe, database)
    for mapping in source_of(pipe).tables:
        yield from table_problems(mapping, database)


def as_one(problems: Sequence[Problem]) -> Problem | None:
    message = " ".join(each.message for each in problems)
    return Problem(reason=problems[0].reason, message=message) if problems else None


def server_problems(pipe: Pipe, database: SourceDatabase) -> Iterator[Problem]:
    if database.version < MIN_VERSION:
        yield Problem(
            reason="OldVersion",
            message=f"PostgreSQL {database.version} is too old: pipes need {MIN_VERSION} or later.",
        )
    if database.standby:
        yield Problem(reason="Standby", message="The host is a standby. Name the primary.")
    if database.wal_level != "logical":
        yield Problem(
            reason="WalLevel",
            message=f"wal_level is {database.wal_level}. Set it to logical, and restart PostgreSQL"
            " (on RDS: rds.logical_replication = 1; on Cloud SQL: cloudsql.logical_decoding = on).",
        )
    limit = database.slot_limit_bytes
    if limit is not None and limit < MIN_SLOT_LIMIT_BYTES:
        yield Problem(
            reason="SlotLimit",
            message=f"max_slot_wal_keep_size is {limit >> 20} MB, so a short pause would lose"
            f" changes. Set it to the log of two days, at least {MIN_SLOT_LIMIT_BYTES >> 30} GB.",
        )
    others = [each for each in database.slots if not each.name.startswith(source_name(pipe))]
    if len(others) >= database.max_slots:
        yield Problem(
            reason="NoFreeSlot",
            message=f"All {database.max_slots} replication slots are in use. Drop one, or raise"
            " max_replication_slots.",
        )
    if not database.may_replicate:
        yield Problem(
            reason="NoPermission",
            message=f"User {database.user} may not replicate. Run: ALTER ROLE {database.user}"
            f" REPLICATION; (on RDS: GRANT rds_replication TO {database.user};)",
        )


def publication_problems(pipe: Pipe, database: SourceDatabase) -> Iterator[Problem]:
    source = source_of(pipe)
    if source.publication:
        yield from unpublished(pipe, database)
    elif not (database.may_publish and all(each.owned for each in database.tables)):
        yield Problem(
            reason="NoPublication",
            message=f"User {database.user} cannot create a publication, which takes CREATE on the"
            " database and the ownership of the tables. Create one, and name it in the pipe:"
            f" {create_publication(pipe, 'clickhouse')}",
        )


def unpublished(pipe: Pipe, database: SourceDatabase) -> Iterator[Problem]:
    name = publication_of(pipe)
    missing = [pg_name(each.schema, each.name) for each in database.tables if not each.published]
    if database.publishes_all_changes is None:
        yield Problem(
            reason="NoPublication",
            message=f"Publication {name} does not exist. Run: {create_publication(pipe, name)}",
        )
    elif not database.publishes_all_changes:
        yield Problem(
            reason="NotPublished",
            message=f"Publication {name} leaves out changes. Run: ALTER PUBLICATION {pg_name(name)}"
            " SET (publish = 'insert, update, delete, truncate');",
        )
    elif missing:
        yield Problem(
            reason="NotPublished",
            message=f"Publication {name} lacks {', '.join(missing)}. Add each without a row filter"
            " or a column list, and set publish_via_partition_root for a partitioned table.",
        )


def create_publication(pipe: Pipe, name: str) -> str:
    tables = ", ".join(pg_name(each.schema, each.table) for each in source_of(pipe).tables)
    return (
        f"CREATE PUBLICATION {pg_name(name)} FOR TABLE {tables}"
        " WITH (publish_via_partition_root = true);"
    )


def table_problems(mapping: TableMapping, database: SourceDatabase) -> Iterator[Problem]:
    name, table, user = (
        pg_name(mapping.schema, mapping.table),
        database.table(mapping),
        database.user,
    )
    if table is None:
        yield Problem(reason="NoSourceTable", message=f"Table {name} does not exist.")
        return
    if not table.logged:
        yield Problem(
            reason="NotLogged",
            message=f"The changes of {name} cannot be replicated: it is unlogged, has child tables"
            " or is not a table.",
        )
        return
    if not table.primary_key:
        yield Problem(
            reason="NoPrimaryKey",
            message=f"Table {name} needs a primary key that is not deferrable, to identify rows.",
        )
    if blocking := blocking_columns(table, database):
        yield Problem(
            reason="GeneratedColumn",
            message=f"With REPLICA IDENTITY FULL and a publication, PostgreSQL refuses updates of"
            f" {name} because of the generated column {', '.join(blocking)}. Make it STORED, and"
            " name a publication with publish_generated_columns = stored.",
        )
    elif table.without_old_rows:
        fixes = (f"ALTER TABLE {each} REPLICA IDENTITY FULL;" for each in table.without_old_rows)
        yield Problem(
            reason="ReplicaIdentity",
            message=f"Updates of {name} would lose long values. Run: {' '.join(fixes)}",
        )
    wanted = [each for each in table.columns if each.name not in mapping.excluded_columns]
    if not (table.reachable and all(each.readable for each in wanted)):
        yield Problem(
            reason="NoPermission",
            message=f"User {user} may not read {name}. Run: GRANT USAGE ON SCHEMA"
            f" {pg_name(mapping.schema)} TO {user}; GRANT SELECT ON {name} TO {user};",
        )
    if table.row_security:
        yield Problem(
            reason="NoPermission",
            message=f"Row security hides rows of {name}. Run: ALTER ROLE {user} BYPASSRLS;",
        )


def blocking_columns(table: SourceTable, database: SourceDatabase) -> list[str]:
    if database.version < STRICT_ABOUT_GENERATED:
        return []
    generated = (each for each in table.columns if each.generated)
    return [each.name for each in generated if each.virtual or not database.publishes_generated]


def column_problems(mapping: TableMapping, table: SourceTable) -> Iterator[Problem]:
    name, key = pg_name(table.schema, table.name), (*mapping.sorting_key, *table.primary_key)
    named = (*mapping.excluded_columns, *mapping.sorting_key)
    if unknown := [each for each in named if all(each != c.name for c in table.columns)]:
        yield Problem(reason="NoColumn", message=f"{name} has no column {', '.join(unknown)}.")
    for column in table.columns:
        conversion, what = conversion_of(column), f"Column {column.name} of {name}"
        if column.name in mapping.excluded_columns or column.generated:
            if column.name in key:
                message = f"{what} is part of the key, so it cannot be excluded or generated."
                yield Problem(reason="UnusableKey", message=message)
        elif column.name.startswith(RESERVED_PREFIXES):
            yield Problem(reason="ReservedName", message=f"{what} has a reserved name. Exclude it.")
        elif conversion is None:
            message = f"{what} has the type {column.declared_type}, which pipes do not carry."
            yield Problem(reason="UnsupportedType", message=f"{message} Exclude it.")
        elif column.name in key and (column.nullable or holds_nulls(conversion.type)):
            message = f"{what} can hold NULL, so it cannot be part of the sorting key."
            yield Problem(reason="UnusableKey", message=message)
