"""Finds the tables that a statement reads, and waits until the replica has their rows."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from clickhouse_byoc.sql.context import Context, Table
from clickhouse_byoc.sql.databases import hidden_names
from clickhouse_byoc.sql.forms import (
    ACCESS_DENIED,
    CANCELLED,
    TIMEOUT_EXCEEDED,
    UNKNOWN_TABLE,
    Page,
    Pause,
    StepError,
    Steps,
    Wait,
    failure,
    is_granted,
    run,
    select,
    select_rows,
    unreadable,
)
from clickhouse_byoc.sql.insert import QUERIES
from clickhouse_byoc.sql.mutations import names_in
from clickhouse_byoc.sql.statement import Statement, unquote

SYNC_TIMEOUT_S = 120
CLOCK_SKEW_S = 0.25
"""The clocks of two replicas may differ by this much."""
MAX_FILTER_BYTES = 32 << 10
"""With more names, the server lists all tables: the question must stay below `max_query_size`."""
NOT_ALLOWED = (ACCESS_DENIED, "164", "452", "516")
"""The user lacks a grant or may not change a setting, or its password changed after the login."""
SYSTEM_DATABASES = ("system", "information_schema", "INFORMATION_SCHEMA")
COLUMNS = (
    *(b"database", b"name", b"uuid", b"engine"),
    b"if(startsWith(engine, 'Replicated'), '', create_table_query)",
)
FUNCTIONS = b"system.functions WHERE create_query != ''"
DELAYS = Page(b"/replicas_status?verbose=1")
DELAY = re.compile(r"Absolute delay: (\d+)")


@dataclass(frozen=True, kw_only=True)
class Sources:
    replicated: Sequence[Table]
    local: set[bytes]
    """Names of the tables whose rows are only on this replica."""
    has_hidden: bool
    """A view reads a table that is missing, or that the user cannot see."""


def await_copied_rows(insert: Statement, context: Context) -> Steps[None]:
    """The table that takes the rows may stay behind."""
    starts = (index for index, token in enumerate(insert.tokens) if token.word in QUERIES)
    if (first := next(starts, None)) is not None:
        yield from await_sources(insert, context, first)


def await_sources(statement: Statement, context: Context, first: int) -> Steps[None]:
    """Afterwards, the query that starts at this token sees all rows that were acknowledged."""
    if context.may_lag:
        return
    sources = yield from find_sources(statement, context, first)
    try:
        yield from catch_up(sources.replicated)
        if sources.has_hidden and not (yield from is_granted(b"SHOW TABLES ON *.*")):
            yield from await_delays(None)
    except StepError as error:
        if error.reply == CANCELLED:
            raise
        message = "The statement was not started, because the wait for its rows failed"
        way_out = "See docs/translation.md#copies-of-rows."
        raise failure(error.reply.code, f"{message}: {error.reply.reason} {way_out}") from None


def find_sources(statement: Statement, context: Context, first: int = 0) -> Steps[Sources]:
    """Finds the tables that the statement may name from this token on, also through views and
    SQL functions."""
    names = {context.database.encode(), *(yield from possible_names(statement, first))}
    engines: dict[Table, str] = {}
    expected: set[Table] = set()
    calls = any(each.text == b"(" for each in statement.tokens[first:])
    rows = (yield from select_rows(FUNCTIONS, b"name", b"create_query")) if calls else []
    functions = {name.encode(): text for name, text in rows}
    known = 0
    while known < len(names):
        known = len(names)
        for called in names & functions.keys():
            names |= names_in(Statement.parse(functions.pop(called).encode()))
        for database, name, uuid, engine, text in (yield from list_tables(names)):
            table = Table(database=database, name=name)
            if text and table not in engines:
                definition = Statement.parse(text.encode())
                names |= names_in(definition)
                for before, query in pairwise(definition.tokens if engine == "Dictionary" else ()):
                    if before.word == b"QUERY":
                        names |= names_in(Statement.parse(unquote(query.text)))
                expected.update(referred_tables(definition))
                if engine == "MaterializedView" and definition.engine():
                    names.add(f".inner_id.{uuid}".encode())
                    expected.add(Table(database=database, name=f".inner_id.{uuid}"))
            engines[table] = engine
    return Sources(
        replicated=[each for each, engine in engines.items() if engine.startswith("Replicated")],
        local={t.name.encode() for t, engine in engines.items() if engine in ("Memory", "Buffer")},
        has_hidden=any(each.database not in SYSTEM_DATABASES for each in expected - engines.keys()),
    )


def possible_names(statement: Statement, first: int = 0) -> Steps[set[bytes]]:
    """Adds the values of parameters, such as {table:Identifier}, to the names in the text."""
    names = names_in(statement, first)
    starts = (i for i in range(first, len(statement.tokens)) if statement.text_at(i) == b"{")
    for name in {
        statement.text_at(index + 1)
        for index in starts  # other parameters may be secrets, which the query log would show
        if statement.text_at(index + 3) == b"Identifier"
        or statement.has_words(max(index - 2, 0), b"MERGE")
    }:
        try:
            value = str((yield from select(b"{%s:String}" % name))).encode()
            names |= {value, *value.split(b".", 1)}
        except StepError as error:
            if error.reply.code != "456":  # the parameter of a view has no value yet
                raise
    return names


def list_tables(names: set[bytes]) -> Steps[list[list[str]]]:
    """`merge` matches the names of tables with a pattern, and with REGEXP those of databases."""
    any_table = not names.isdisjoint((b"merge", b"Merge"))
    any_database = any_table and b"REGEXP" in names
    source = f"system.tables WHERE database NOT IN {SYSTEM_DATABASES}"
    if len(listed := hidden_names(names)) <= MAX_FILTER_BYTES:
        source += "" if any_database else f" AND database IN {listed}"
        source += "" if any_table else f" AND name IN {listed}"
    return [
        row
        for row in (yield from select_rows(source.encode(), *COLUMNS))
        if (any_database or row[0].encode() in names) and (any_table or row[1].encode() in names)
    ]


def referred_tables(definition: Statement) -> Iterator[Table]:
    """The server writes each table of a definition with its database."""
    for index, token in enumerate(definition.tokens):
        name = index + 1 + (token.word == b"IN" and definition.text_at(index + 1) == b"(")
        refers = token.word in (b"FROM", b"JOIN", b"TO", b"IN")
        if (
            refers
            and definition.text_at(index - 1) != b"ARRAY"
            and definition.text_at(name + 1) == b"."
        ):
            yield table_at(definition, name)


def table_at(statement: Statement, index: int) -> Table:
    names = [unquote(statement.text_at(at)).decode(errors="replace") for at in (index, index + 2)]
    return Table(database=names[0], name=names[1])


def catch_up(tables: Sequence[Table]) -> Steps[None]:
    """Waits until the replica has the rows that others have taken. It needs no grant."""
    others = []
    for table in tables:
        if not (yield from sync_parts(table)):
            others.append(table)
    if others:
        yield from await_delays(others)


def sync_parts(table: Table) -> Steps[bool]:
    """Returns False if the user may not sync the table. Asking first saves a failed query."""
    if not (yield from is_granted(b"SYSTEM SYNC REPLICA ON %s" % table)):
        return False
    patience = {"receive_timeout": str(SYNC_TIMEOUT_S)}
    reply = yield Wait(b"SYSTEM SYNC REPLICA %s LIGHTWEIGHT" % table, patience)
    if reply.code not in ("", UNKNOWN_TABLE, *NOT_ALLOWED):
        raise StepError(reply)
    return reply.code not in NOT_ALLOWED


def await_delays(tables: Sequence[Table] | None) -> Steps[None]:
    """Waits for these tables, or for all. The server tells anyone the age of the oldest insert that
    a table lacks, in whole seconds. Once that is less than the wait, no earlier one is missing."""
    waited_s, behind = 0, []
    yield from run(Pause(b"%g" % CLOCK_SKEW_S))
    while waited_s < SYNC_TIMEOUT_S:
        yield from run(Pause(b"1"))
        waited_s += 1
        delays = parse_delays((yield from run(DELAYS)))
        chosen = delays if tables is None else tables
        if not (behind := [each for each in chosen if delays.get(each, waited_s) >= waited_s]):
            return
    raise failure(TIMEOUT_EXCEEDED, f"{behind[0]} is still behind after {waited_s} seconds.")


def parse_delays(page: str) -> dict[Table, float]:
    """A table that has lost its connection to Keeper has no number."""
    delays = {}
    for line in filter(None, page.split("\n")):
        name, separator, state = line.partition(":\t")
        if not separator:
            raise unreadable()
        found = DELAY.match(state)
        delays[table_at(Statement.parse(name.encode()), 0)] = float(found[1] if found else "inf")
    return delays
