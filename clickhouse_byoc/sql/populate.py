"""The parts of `CREATE MATERIALIZED VIEW ... POPULATE`, which runs in steps."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from clickhouse_byoc.sql.context import Table
from clickhouse_byoc.sql.forms import Steps, select
from clickhouse_byoc.sql.sources import catch_up
from clickhouse_byoc.sql.statement import Statement

AFTER_POPULATE = (b"AS", b"DEFINER", b"SQL", b"COMMENT")
WAY_OUT = "Create the view without POPULATE, and then INSERT the earlier rows."
INTO_TABLE = (
    f"POPULATE with TO is not supported: a failure would leave a part of the rows. {WAY_OUT}"
)
REPLACING = f"POPULATE with OR REPLACE is not supported: both views would take new rows. {WAY_OUT}"
SOURCE_CHANGED = (
    "The view was not created, because a table that it reads changed during POPULATE, so rows could"
    f" be missing or be counted twice. Stop the inserts and try again. Or: {WAY_OUT}"
)
LAST_BLOCKS = b"maxMap(map(concat(database, '.', table, '/', partition_id), max_block_number))"
"""Each insert raises a number, and no merge does."""


@dataclass(frozen=True, kw_only=True)
class PopulatedView:
    statement: Statement
    name: range
    """Its tokens, with the database."""
    keyword: int
    """The token POPULATE."""
    source: int
    """The token after AS."""

    @property
    def obstacle(self) -> str:
        """Why it cannot be done as a whole; empty if it can."""
        statement = self.statement
        if statement.has_words(1, b"OR", b"REPLACE"):
            return REPLACING
        return INTO_TABLE if statement.has_words(self.name.stop, b"TO") else ""

    def definition(self, name: bytes) -> bytes:
        plain = self.statement.replace(self.keyword, self.keyword + 1, b"")
        rest = plain.source(self.name.stop, len(plain.tokens))
        return b"CREATE MATERIALIZED VIEW %s %s" % (name, rest)


def read_last_blocks(tables: Sequence[Table]) -> Steps[object]:
    """Its result changes with each insert into one of the tables, on any replica."""
    yield from catch_up(tables)
    pairs = b", ".join([b"('', '')", *(each.pair for each in tables)])
    parts = b"system.parts WHERE active AND (database, table) IN (%s)" % pairs
    return (yield from select(LAST_BLOCKS, parts))


def populated_view(statement: Statement) -> PopulatedView | None:
    first = 3 + 2 * statement.has_words(1, b"OR", b"REPLACE")
    if not (
        statement.has_words(0, b"CREATE")
        and statement.has_words(first - 2, b"MATERIALIZED", b"VIEW")
    ):
        return None
    first += 3 * statement.has_words(first, b"IF", b"NOT", b"EXISTS")
    name, keyword = range(first, statement.end_of_name(first)), 0
    for index in (each for each in statement.outermost() if each >= name.stop):
        following = statement.text_at(index + 1).upper()
        if statement.has_words(index, b"POPULATE") and following in AFTER_POPULATE:
            is_key = statement.text_at(index - 1).upper() in (b"BY", b"KEY", b"TO", b".")
            keyword = 0 if is_key else index
        if statement.has_words(index, b"AS") and following in (b"SELECT", b"WITH", b"FROM", b"("):
            found = PopulatedView(statement=statement, name=name, keyword=keyword, source=index + 1)
            return found if keyword else None
    return None
