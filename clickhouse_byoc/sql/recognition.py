"""Patterns that recognize the statements which need the translator, from their first bytes.

The proxy uses them too. In doubt they choose the translator, which passes on any other request.
"""

from __future__ import annotations

import re

from clickhouse_byoc.sql.insert import Parts, goes_to_table, rows_place
from clickhouse_byoc.sql.refusals import SCHEMA_VERBS, TRANSLATED_VERBS
from clickhouse_byoc.sql.script import begin
from clickhouse_byoc.sql.statement import first_word
from clickhouse_byoc.sql.topology import QUERIES, VIEWS

STATEMENT_START_BYTES = 65_536
MAX_HEAD_BYTES = 256 << 10
"""Of an INSERT before its rows. This is the default of `max_query_size`."""
VERBS, READS, TABLES = (b"|".join(each).decode() for each in (TRANSLATED_VERBS, QUERIES, VIEWS))
ANY_CLUSTER = r"cluster(?:AllReplicas)?\s*+\((?!\W*+default\b)[^,()]*+,\W*+system"
INSPECTION = rf"(?:{READS})\b[\s\S]*?\b(?:system\W{{1,3}}(?:{TABLES})|{ANY_CLUSTER})"
QUOTED = "|".join(rf"{mark}(?:[^{mark}\\]++|\\[\s\S])*+{mark}" for mark in (r"\x27", r"\x22", "`"))
COMMENT = r"(?:--|//|#)[^\n]*+|/\*(?:[^*/]++|\*(?!/)|/(?!\*))*+\*/"
FILLER = rf"{QUOTED}|{COMMENT}|\.\w++|/(?!\*)|[^\w()\x27\x22`/,]"
PLAIN_WORD = r"(?!(?:SELECT|WITH|FROM|JOIN|IN)\b)\w++"


def group(depth: int) -> str:
    """Matches parentheses that read no table."""
    inner = f"|{group(depth - 1)}" if depth else ""
    return rf"\((?:{PLAIN_WORD}|,|{FILLER}{inner})*+\)"


ROWS = r"(?:VALUES|FORMAT)\b(?!\s*+=)"
CLAUSE = rf"(?!{ROWS}){PLAIN_WORD}|{FILLER}|{group(2)}"
OWN_ROWS = (
    rf"INSERT\b(?:(?:INTO|TABLE)\s++(?:VALUES|FORMAT)\b|,|{CLAUSE})*+"
    rf"(?:SELECT\b(?:,|{CLAUSE})*+FROM\s++input\s*+(?=\()(?:{CLAUSE})*+)?{ROWS}"
)
"""An INSERT that reads nothing but the rows which the client sends."""
COPY = rf"(?!{OWN_ROWS})INSERT|WITH\b[\s\S]*?\bINSERT\s++INTO"
NEEDS_TRANSLATOR = rf"(?:{VERBS}|{COPY}|{INSPECTION})\b"


def needs_translator(start: bytes) -> bool:
    start = start[:STATEMENT_START_BYTES]
    return bool(re.compile(NEEDS_TRANSLATOR.encode(), re.IGNORECASE).match(start, begin(start, 0)))


def needs_steps(text: bytes) -> bool:
    """Checks whether `byoc sql` and the query endpoint send more than the statement itself."""
    if (verb := first_word(text)) in (b"INSERT", b"WITH"):
        return needs_translator(text) and is_insert(text)
    return verb in SCHEMA_VERBS


def is_insert(text: bytes) -> bool:
    return first_word(text) == b"INSERT" or goes_to_table(Parts(text[:STATEMENT_START_BYTES], 0))


def without_rows(text: bytes) -> bytes | None:
    """Returns None unless the text is an INSERT whose rows start within the first bytes."""
    place = rows_place(text[:MAX_HEAD_BYTES], 0)
    return text[: place.start] if place else None
