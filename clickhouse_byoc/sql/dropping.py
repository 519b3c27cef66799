"""Checks statements that drop or empty several tables.

The server stops all tables of a database, and then checks and drops them one by one. If it refuses
one, the earlier ones are lost.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from clickhouse_byoc.contract.query_settings import MAX_DROP_BYTES
from clickhouse_byoc.sql.context import DROP_LIMIT, Context, Table, backquote, resolve_name
from clickhouse_byoc.sql.forms import (
    NOT_IMPLEMENTED,
    UNKNOWN_DATABASE,
    Steps,
    ask,
    failure,
    is_granted,
    require_grant,
    select,
    select_rows,
)
from clickhouse_byoc.sql.limits import check_size
from clickhouse_byoc.sql.refusals import BAD_ARGUMENTS
from clickhouse_byoc.sql.statement import Statement, quote

TOO_LARGE_TO_DROP, HAS_DEPENDENTS = "359", "630"
COLUMNS = (
    b"name",
    b"multiIf(startsWith(create_table_query, 'CREATE DICTIONARY'), 'DICTIONARY',"
    b" endsWith(engine, 'View'), 'VIEW', 'TABLE')",
    b"if(match(engine, 'MergeTree$|View$'), ifNull(total_bytes, 0), 0)",
    b"arrayStringConcat(arrayFilter((t, d) -> d != database, arrayMap((d, t) -> concat(d, '.', t),"
    b" loading_dependent_database, loading_dependent_table), loading_dependent_database), ', ')",
)
HAS_ROWS = (
    b"(match(engine, 'MergeTree$|Log$') OR engine IN ('Memory', 'KeeperMap', 'MaterializedView'))"
    b" AND NOT match(create_table_query, '^CREATE MATERIALIZED VIEW [^(]* TO ')"
)
REFERRING = (
    b"system.tables WHERE database != %s"
    b" AND match(create_table_query, concat('[ `''(]', regexpQuoteMeta(%s), '(`?[.]|'', '')'))"
)


@dataclass(frozen=True, kw_only=True)
class StoredObject:
    table: Table
    kind: bytes
    """TABLE, VIEW or DICTIONARY, as in DROP and its grant."""
    size_bytes: int
    dependents: str
    """The objects of other databases that cannot be loaded without it."""


def check_database_removal(statement: Statement, context: Context) -> Steps[int]:
    """Raises StepError for a DROP or DETACH DATABASE that the server would refuse halfway. Returns
    the limit on the size of its tables, or 0."""
    if any(statement.find(b"WITH", verb, b"DATABASE") for verb in (b"DROP", b"DETACH")):
        raise failure(NOT_IMPLEMENTED, "Drop each database alone, without PARALLEL WITH.")
    verb = statement.text_at(0).upper()
    if verb not in (b"DROP", b"DETACH", b"RENAME") or not statement.has_words(1, b"DATABASE"):
        return 0
    first = 2 + 2 * statement.has_words(2, b"IF", b"EXISTS")
    name = yield from resolve_name(statement, first)
    if name == "default" and verb != b"DETACH":
        message = "The database `default` cannot be dropped or renamed: it defines the warehouse."
        raise failure(BAD_ARGUMENTS, message)
    if name and verb != b"RENAME" and (yield from has_own_tables(name)):
        objects = yield from check_objects(name, context)
        return (yield from check_sizes(objects if verb == b"DROP" else [], context))
    return 0


def has_own_tables(database: str) -> Steps[bool]:
    """Listing the tables of an external database would fail while its source is down."""
    named = b"system.databases WHERE name = " + quote(database.encode())
    engines = yield from select(b"groupArray(engine)", named)
    return not {"Replicated", "Atomic", "Ordinary", "Memory"}.isdisjoint(engines)


def check_objects(database: str, context: Context) -> Steps[list[StoredObject]]:
    """Returns the objects of the database if the user may drop all, and nothing needs them."""
    yield from require_grant(b"DROP DATABASE, SHOW TABLES ON %s.*" % backquote(database))
    objects = yield from list_objects(database)
    for kind in sorted({each.kind for each in objects}):
        yield from require_on_each(b"DROP " + kind, [o for o in objects if o.kind == kind])
    dependents = [each.dependents for each in objects if each.dependents]
    if context.is_on("check_referential_table_dependencies"):
        yield from require_grant(b"SHOW TABLES ON *.*")
        source = REFERRING % ((quote(database.encode()),) * 2)
        dependents += yield from select(b"groupArray(concat(database, '.', name))", source)
    elif not context.is_on("check_table_dependencies"):
        return objects
    if dependents:
        raise failure(
            HAS_DEPENDENTS,
            f"Nothing was dropped, because other objects depend on the database {database}:"
            f" {', '.join(dependents[:10])}. Drop them first. (HAVE_DEPENDENT_OBJECTS)",
        )
    return objects


def list_objects(database: str, condition: bytes = b"1") -> Steps[list[StoredObject]]:
    """The table of a view counts as a part of that view."""
    source = b"system.tables WHERE database = %s AND NOT startsWith(name, '.inner') AND %s"
    rows = yield from select_rows(source % (quote(database.encode()), condition), *COLUMNS)
    return [
        StoredObject(
            table=Table(database=database, name=name),
            kind=kind.encode(),
            size_bytes=int(size),
            dependents=dependents,
        )
        for name, kind, size, dependents in rows
    ]


def require_on_each(grant: bytes, objects: Sequence[StoredObject]) -> Steps[None]:
    for database in {each.table.database for each in objects}:
        if not (yield from is_granted(b"%s ON %s.*" % (grant, backquote(database)))):
            for each in objects:
                yield from require_grant(b"%s ON %s" % (grant, each.table))


def check_sizes(objects: Sequence[StoredObject], context: Context) -> Steps[int]:
    """Returns the limit, or 0 if none applies."""
    limit = (yield from read_drop_limit(context)) if objects else 0
    compare_sizes(objects, limit)
    return limit


def check_sizes_elsewhere(database: str, limit: int) -> Steps[None]:
    """Each replica checks the size of its own copy."""
    compare_sizes((yield from list_objects(database)), limit)


def compare_sizes(objects: Sequence[StoredObject], limit: int) -> None:
    largest = max(objects, key=lambda each: each.size_bytes, default=None)
    if largest and 0 < limit < largest.size_bytes:
        raise failure(
            TOO_LARGE_TO_DROP,
            f"Nothing was changed, because {largest.table} has {largest.size_bytes} bytes, and"
            f" {DROP_LIMIT} is {limit}. To lift the limit, add SETTINGS {DROP_LIMIT} = 0."
            " (TABLE_SIZE_EXCEEDS_MAX_DROP_SIZE_LIMIT)",
        )


def read_drop_limit(context: Context) -> Steps[int]:
    """The setting of the query counts if it is set, and otherwise that of the server."""
    if (own := context.settings.get(DROP_LIMIT)) is not None:
        if not own.isdecimal() or len(own) > 20:
            raise failure(BAD_ARGUMENTS, f"{DROP_LIMIT} is {own!r}. Write it as a number of bytes.")
        return int(own)
    named = b" WHERE name = '%s'" % DROP_LIMIT.encode()
    values = yield from select(b"groupArrayIf(value, changed)", b"system.settings" + named)
    if not values and (yield from is_granted(b"SELECT ON system.server_settings")):
        values = yield from select(b"groupArray(value)", b"system.server_settings" + named)
    return int(values[0]) if values else MAX_DROP_BYTES


def emptying_statements(
    statement: Statement, first: int, database: str, context: Context
) -> Steps[list[bytes]]:
    """TRUNCATE DATABASE drops the tables, and TRUNCATE ALL TABLES only their rows. The name of the
    database starts at the token `first`."""
    end, drops = statement.after(first), statement.has_words(1, b"DATABASE")
    last = min(
        [each - 1 for each in statement.find(b"SETTINGS") if each > end],
        default=len(statement.tokens),
    )
    rest = [each.word for each in statement.tokens[end:last]]
    has_pattern = not drops and rest[-2:] in ([b"LIKE", b""], [b"ILIKE", b""]) and len(rest) <= 3
    if end > len(statement.tokens) or (rest not in ([], [b"SYNC"]) and not has_pattern):
        raise failure(NOT_IMPLEMENTED, "This form of TRUNCATE is not supported. Name each table.")
    if not (yield from ask(b"EXISTS DATABASE " + backquote(database))):
        if statement.has_words(first - 1, b"EXISTS"):
            return []
        raise failure(UNKNOWN_DATABASE, f"Database {database} does not exist.")
    settings = statement.source(last, len(statement.tokens))
    if drops:
        objects = yield from check_objects(database, context)
        settings += b", " if settings else b"SETTINGS "  # they may depend on each other
        settings += b"check_table_dependencies = 0, check_referential_table_dependencies = 0"
    else:
        yield from require_grant(b"DROP DATABASE, SHOW TABLES ON %s.*" % backquote(database))
        pattern = b" AND name " + statement.source(end, last) if has_pattern else b""
        objects = yield from list_objects(database, HAS_ROWS + pattern)
        yield from require_on_each(b"TRUNCATE", objects)
    yield from check_sizes(objects, context)
    check_size(len(objects) * len(settings))
    return [
        b"%s IF EXISTS %s %s"
        % (b"DROP " + o.kind if drops else b"TRUNCATE TABLE", o.table, settings)
        for o in objects
    ]
