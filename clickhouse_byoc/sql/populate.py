"""The parts of `CREATE MATERIALIZED VIEW ... POPULATE`, which runs in steps."""

from __future__ import annotations

from dataclasses import dataclass

from clickhouse_byoc.sql.databases import sql_tuple
from clickhouse_byoc.sql.statement import Statement, quote, unquote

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
SOURCES = (
    b"SELECT groupArray((database, name)) AS tables FROM system.tables"
    b" WHERE startsWith(engine, 'Replicated') AND (%s)"
)
LAST_BLOCKS = (
    b"SELECT toString(maxMap(map(concat(database, '.', table, '/', partition_id),"
    b" max_block_number))) AS blocks FROM system.parts WHERE active AND (database, table) IN (%s)"
)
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

    @property
    def sources_query(self) -> bytes:
        """Finds the tables that its query may name, also with parameters. One too many is harmless.
        The table of another view counts as that view."""
        query = Statement.parse(self.statement.source(self.source, len(self.statement.tokens)))
        words = {unquote(each.text) for each in query.tokens if each.word or each.text[0] in b'`"'}
        names = sql_tuple(words).encode()[1:-1] + b"".join(
            b", {%s:String}" % query.text_at(index + 1)
            for index in range(len(query.tokens))
            if query.text_at(index) == b"{" and query.has_words(index + 3, b"IDENTIFIER")
        )
        named = b"name IN (%s) AND database IN (currentDatabase(), %s)" % (names, names)
        inner = b"SELECT concat('.inner_id.', toString(uuid)) FROM system.tables WHERE " + named
        return SOURCES % (b"%s OR name IN (%s)" % (named, inner))


def last_blocks_query(tables: list[list[str]]) -> bytes:
    pairs = (b"(%s, %s)" % (quote(place.encode()), quote(name.encode())) for place, name in tables)
    return LAST_BLOCKS % b", ".join([b"('', '')", *pairs])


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
