"""Decides what to send for a statement: itself, a translation, or several steps.

What can be known beforehand is checked here, before anything changes.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise

from clickhouse_byoc.sql.alters import check_columns, split_alter
from clickhouse_byoc.sql.context import Context, Table, resolve_name, resolve_table
from clickhouse_byoc.sql.databases import database_statement, on_all_replicas
from clickhouse_byoc.sql.drafts import create_filled, filled_table
from clickhouse_byoc.sql.dropping import check_database_removal, emptying_statements
from clickhouse_byoc.sql.forms import (
    IN_BACKGROUND,
    NOT_IMPLEMENTED,
    Form,
    Remainder,
    StepError,
    Steps,
    failure,
    is_granted,
    run,
    select,
)
from clickhouse_byoc.sql.mutations import own_settings, starts_settings, uses_local_parts
from clickhouse_byoc.sql.partition_copies import copy_partitions, copying_commands, may_skip_parts
from clickhouse_byoc.sql.populate import populated_view
from clickhouse_byoc.sql.refusals import UNKNOWN_STORAGE, shared_form
from clickhouse_byoc.sql.sources import await_sources, possible_names
from clickhouse_byoc.sql.statement import Statement
from clickhouse_byoc.sql.unsupported import check_states, why_unsupported

REFUSALS = (NOT_IMPLEMENTED, "392")
"""A Replicated database answers so to a statement that needs steps, after it has checked grants."""
EMPTYING = ((b"ALL", b"TABLES", b"FROM"), (b"TABLES", b"FROM"), (b"DATABASE",))
Plan = Form | Steps[None]


def plan_statement(typed: Statement, context: Context) -> Steps[Plan]:
    """Changes nothing. A statement that may name a local database is sent as typed."""
    yield from check_database_removal(typed, context)
    yield from check_states(typed)
    if typed.has_words(1, b"DATABASE") and database_statement(typed.text):
        return Form(on_all_replicas(typed.text))
    form = shared_form(typed)
    statement = typed if form.text == typed.text else Statement.parse(form.text)
    if ends := [index for index in statement.outermost() if statement.text_at(index) == b";"]:
        statement = Statement(
            statement.text[: statement.start_of(ends[0])], statement.tokens[: ends[0]]
        )
    reason = why_unsupported(statement)
    if not reason and (found := (yield from find_steps(typed, statement, context))):
        database, steps = found
        if database in context.local_databases:
            return Form(typed.text)
        if typed.find(b"PARALLEL", b"WITH"):
            raise failure(NOT_IMPLEMENTED, "Send this statement alone, without PARALLEL WITH.")
        if IN_BACKGROUND.decode() in dict(own_settings(typed)):
            raise failure(NOT_IMPLEMENTED, "This statement cannot run in the background.")
        return steps
    if not reason and form == Form(typed.text):
        return form
    names = {context.database.encode(), *(yield from possible_names(typed))}
    if any(each.encode() in names for each in context.local_databases):
        return Form(typed.text)
    if reason:
        raise failure(UNKNOWN_STORAGE, reason)
    return form


def find_steps(
    typed: Statement, statement: Statement, context: Context
) -> Steps[tuple[str, Steps[None]] | None]:
    """Returns the database that the statement changes, and its steps, which have not started."""
    if parts := split_alter(statement):
        table = yield from resolve_table(statement, 2, context)
        return table.database, alter_table(typed, table, parts)
    if commands := copying_commands(statement):
        table = yield from resolve_table(statement, 2, context)
        if (yield from may_skip_parts(table)):
            return table.database, copy_partitions(table, commands)
    if parts := split_rename(statement):
        first = 2 + 2 * statement.has_words(2, b"IF", b"EXISTS")
        table = yield from resolve_table(statement, first, context)
        return table.database, rename_tables(typed, parts, context)
    if new := filled_table(statement) or populated_view(statement):
        table = yield from resolve_table(statement, new.name.start, context)
        yield from await_sources(statement, context, new.source)
        return table.database, create_filled(new, table, context)
    if statement.has_words(0, b"CREATE") and statement.find(b"TEMPORARY", b"TABLE"):
        for first in statement.find(b"AS")[:1]:
            yield from await_sources(statement, context, first)
    for words in EMPTYING:
        if statement.has_words(0, b"TRUNCATE", *words) and statement.text_at(len(words) + 1):
            first = len(words) + 1 + 2 * statement.has_words(len(words) + 1, b"IF", b"EXISTS")
            database = yield from resolve_name(statement, first)
            return database, empty_database(statement, first, database, context)
    return None


def alter_table(typed: Statement, table: Table, parts: Sequence[bytes]) -> Steps[None]:
    place = b"*.*" if uses_local_parts(typed) else bytes(table)
    grants = b"ALTER TABLE, ALTER VIEW, SELECT, INSERT ON " + place
    if split_alter(typed) and not (yield from check_grants(typed, grants)):
        return
    if (yield from is_granted(b"SHOW COLUMNS ON %s" % table)):
        listed = b"system.columns WHERE (database, table) = " + table.pair
        if columns := (yield from select(b"groupArray(name)", listed)):
            check_columns(typed, [each.encode() for each in columns])
    yield from run_in_order(parts)


def rename_tables(typed: Statement, parts: Sequence[bytes], context: Context) -> Steps[None]:
    grants = set()
    for part in map(Statement.parse, parts):
        first = 2 + 2 * part.has_words(2, b"IF", b"EXISTS")
        old = yield from resolve_table(part, first, context)
        new = yield from resolve_table(part, part.end_of_name(first) + 1, context)
        if old.database != new.database:
            raise failure(NOT_IMPLEMENTED, f"{old} cannot move to another database.")
        grants |= {b"SELECT, DROP TABLE ON %s" % old, b"CREATE TABLE, INSERT ON %s" % new}
    if (yield from check_grants(typed, b", ".join(sorted(grants)))):
        yield from run_in_order(parts)


def check_grants(typed: Statement, sufficient: bytes) -> Steps[bool]:
    """Only the server knows the least grants of a statement. So a user with fewer than these sends
    it as typed, which counts as a failed query. Returns False if the server has run it."""
    if (yield from is_granted(sufficient)):
        return True
    reply = yield Form(typed.without_cluster().text)
    if reply.code and reply.code not in REFUSALS:
        raise StepError(reply)
    return bool(reply.code)


def empty_database(statement: Statement, first: int, name: str, context: Context) -> Steps[None]:
    if parts := (yield from emptying_statements(statement, first, name, context)):
        yield from run_in_order(parts)


def run_in_order(parts: Sequence[bytes]) -> Steps[None]:
    for done, text in enumerate(parts):
        settings = {"alter_sync": "1"} if done + 1 < len(parts) else {}
        if not done:
            yield from run(Form(text, settings))
        elif (reply := (yield Remainder(text, settings))).code:
            note = (
                f"The statement ran in {len(parts)} steps, and those before step {done + 1} stay."
            )
            raise StepError(reply.with_note(note))


def split_rename(statement: Statement) -> list[bytes]:
    commas = [index for index in statement.outermost() if statement.text_at(index) == b","]
    has_settings = any(starts_settings(statement, index) for index in statement.outermost())
    if not statement.has_words(0, b"RENAME", b"TABLE") or not commas or has_settings:
        return []
    edges = list(pairwise([1, *commas, len(statement.tokens)]))
    if any(end <= before + 1 for before, end in edges):
        return []
    return [b"RENAME TABLE " + statement.source(before + 1, end) for before, end in edges]
