"""Refuses RENAME COLUMN while rows are being loaded into the table.

The server records a rename only for the partitions that exist. If an insert that began earlier
writes another partition, the column has default values there, and nothing fails.
"""

from __future__ import annotations

from collections.abc import Iterator

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE
from clickhouse_byoc.sql.context import Table
from clickhouse_byoc.sql.forms import ACCESS_DENIED, StepError, Steps, failure, select_rows
from clickhouse_byoc.sql.mutations import commands_of
from clickhouse_byoc.sql.statement import Statement, unquote

CANNOT_ASSIGN_ALTER = "517"
"""Migration tools try again after this error."""
LONG_INSERTS = b"system.processes WHERE query_kind = 'Insert' AND elapsed > 1"
VIEWS = b"system.tables WHERE engine = 'MaterializedView'"
SOURCES = b"system.tables ARRAY JOIN dependencies_database AS d, dependencies_table AS t"
ADVICE = "Its values of the column could be lost, so nothing was changed."


def renames_column(statement: Statement) -> bool:
    starts = (command.start for command in commands_of(statement))
    return any(statement.has_words(start, b"RENAME", b"COLUMN") for start in starts)


def check_not_loading(table: Table) -> Steps[None]:
    """Raises StepError if this replica loads rows into the table, also through views. It checks
    what the user may see."""
    sources = yield from find_feeding_tables(table)
    if any(each.database == LOCAL_DATABASE for each in sources):
        problem = f"A pipe fills {table.name}. {ADVICE} Stop the pipe, and repeat the statement."
        raise failure(CANNOT_ASSIGN_ALTER, problem)
    columns = (b"query_id", b"current_database", b"toValidUTF8(left(query, 2000))")
    try:
        inserts = yield from select_rows(LONG_INSERTS, *columns)
    except StepError as error:
        if error.reply.code != ACCESS_DENIED:
            raise
        return
    for query_id, database, text in inserts:
        if not sources.isdisjoint(table_after(text, database, b"INSERT", b"INTO")):
            problem = f"The insert {query_id} writes to {table.name}. {ADVICE}"
            raise failure(CANNOT_ASSIGN_ALTER, f"{problem} Repeat the statement when it has ended.")


def find_feeding_tables(table: Table) -> Steps[set[Table]]:
    rows = yield from select_rows(SOURCES, b"database", b"name", b"d", b"t")
    links = [(Table(database=a, name=b), Table(database=c, name=d)) for a, b, c, d in rows]
    head = b"toValidUTF8(left(create_table_query, 2000))"
    for database, name, text in (yield from select_rows(VIEWS, b"database", b"name", head)):
        view = Table(database=database, name=name)
        links += [(view, target) for target in table_after(text, database, b"TO")]
    found = {table}
    while more := {source for source, target in links if target in found} - found:
        found |= more
    return found


def table_after(text: str, database: str, *words: bytes) -> Iterator[Table]:
    statement = Statement.parse(text.encode())
    for start in statement.find(*words)[:1]:
        at = start + statement.has_words(start, b"TABLE")
        first, dot, second = (unquote(statement.text_at(at + n)) for n in range(3))
        names = (first, second) if dot == b"." else (database.encode(), first)
        yield Table(database=names[0].decode(), name=names[1].decode())
