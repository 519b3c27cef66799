"""Finds out whether a replica shows the result of a statement that another one has run."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from enum import Flag, auto
from typing import NamedTuple

from clickhouse_byoc.sql.alters import Kind, kind_of
from clickhouse_byoc.sql.context import Context, Table, resolve_table
from clickhouse_byoc.sql.databases import hidden_names
from clickhouse_byoc.sql.forms import UNKNOWN_DATABASE, StepError, Steps, select, select_rows
from clickhouse_byoc.sql.mutations import commands_of
from clickhouse_byoc.sql.sources import NOT_ALLOWED
from clickhouse_byoc.sql.statement import Statement, quote

STORAGE = (
    b"system.tables WHERE database = %(database)s AND startsWith(engine, 'Replicated') AND name IN"
    b" (SELECT arrayJoin([name, concat('.inner_id.', toString(uuid))]) FROM system.tables"
    b" WHERE database = %(database)s AND name = %(name)s)"
)
"""A table, or the table of a view. Unlike other system tables, this one needs no grant."""
COLUMNS = (
    b"name",
    b"metadata_version",
    b"arraySum([0, COLUMNS('^active_on_fly_')])",
    b"ifNull(total_rows, 0)",
)
GRANTS = (
    b"ifNull(user_name, role_name) AS entity, access_type, database, table, column,"
    b" is_partial_revoke, grant_option FROM system.grants",
    b"ifNull(user_name, role_name) AS entity, granted_role_name FROM system.role_grants",
)
ENTITIES = {
    b"USER": b"name AS entity, default_database, default_roles_all FROM system.users",
    b"ROLE": b"name AS entity FROM system.roles",
    b"POLICY": b"short_name AS entity, name, select_filter FROM system.row_policies",
    b"PROFILE": b"name AS entity, num_elements FROM system.settings_profiles",
    b"QUOTA": b"name AS entity FROM system.quotas",
    b"FUNCTION": b"name AS entity, create_query FROM system.functions",
    b"COLLECTION": b"name AS entity FROM system.named_collections",
}
UNKNOWN_ROLE = ("511", "512")
QUALIFIERS = (b"OR", b"REPLACE", b"ROW", b"SETTINGS", b"NAMED")


class Effect(Flag):
    """What a replica takes from the queue of a table, rather than from that of its database."""

    NONE = 0
    DEFINITION = auto()
    MUTATIONS = auto()
    PARTS = auto()
    PATCHES = auto()
    MERGES = auto()


class TableState(NamedTuple):
    table: Table
    version: int
    pending_mutations: int
    rows: int


def effect_of(statement: Statement, context: Context) -> Effect:
    """Returns what one server would have finished before it answers."""
    verb = statement.text_at(0).upper()
    if verb == b"DELETE":
        return Effect.MUTATIONS if context.is_on("lightweight_deletes_sync") else Effect.NONE
    if verb != b"ALTER":
        return {
            b"INSERT": Effect.PARTS,
            b"TRUNCATE": Effect.PARTS,
            b"UPDATE": Effect.PATCHES,
            b"OPTIMIZE": Effect.MERGES if context.is_on("alter_sync") else Effect.NONE,
        }.get(verb, Effect.NONE)
    effect = Effect.NONE
    for command in commands_of(statement):
        inner = range(command.start + (statement.text_at(command.start) == b"("), command.stop)
        kind = kind_of(statement, inner)
        if kind is Kind.MUTATION and context.is_on("mutations_sync"):
            effect |= Effect.MUTATIONS
        elif kind is Kind.PARTITION and context.is_on("alter_sync"):
            effect |= Effect.PARTS
        elif kind is Kind.SCHEMA and context.is_on("alter_sync"):
            words = {each.word for each in statement.tokens[inner.start : inner.stop]}
            effect |= Effect.MUTATIONS if words & {b"CLEAR", b"TTL"} else Effect.DEFINITION
    return effect


def changed_tables(statement: Statement, context: Context) -> Steps[list[Table]]:
    first = 1 + (statement.text_at(1).upper() in (b"TABLE", b"FROM", b"INTO"))
    first += 2 * statement.has_words(first, b"IF", b"EXISTS")
    tables = []
    for start in (first, *statement.find(b"TO", b"TABLE")):
        tables.append((yield from resolve_table(statement, start, context)))
    return tables


def read_state(table: Table) -> Steps[TableState | None]:
    """Returns None if the table does not exist, or is not replicated."""
    names = {b"database": quote(table.database.encode()), b"name": quote(table.name.encode())}
    for name, *numbers in (yield from select_rows(STORAGE % names, *COLUMNS)):
        return TableState(Table(database=table.database, name=name), *map(int, numbers))
    return None


def entity_listings(statement: Statement) -> Sequence[bytes]:
    """Returns the queries that show what it changes outside of databases, without their SELECT."""
    verb = statement.text_at(0).upper()
    if verb in (b"GRANT", b"REVOKE"):
        return GRANTS
    kind = next((each.word for each in statement.tokens[1:5] if each.word not in QUALIFIERS), b"")
    return [ENTITIES[kind]] if kind in ENTITIES and verb in (b"CREATE", b"ALTER", b"DROP") else []


def read_entities(listings: Sequence[bytes], names: Collection[bytes]) -> Steps[object | None]:
    """Returns checksums, or None without the grant. Each service defines its own `default`."""
    named = b" WHERE entity != 'default' AND entity IN " + hidden_names(names).encode()
    checksums = []
    for source in (b"(SELECT %s%s)" % (each, named) for each in listings):
        try:
            checksums.append(
                (yield from select(b"toString(sum(CRC32(toString(tuple(*)))))", source))
            )
        except StepError as error:
            if error.reply.code not in (*NOT_ALLOWED, UNKNOWN_DATABASE, *UNKNOWN_ROLE):
                raise
            return None  # also if the statement has changed the user's own login
    return checksums
