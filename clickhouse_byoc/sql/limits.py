"""Limits on the size and nesting of a statement that is translated."""

from __future__ import annotations

from itertools import islice

from clickhouse_byoc.sql.forms import failure
from clickhouse_byoc.sql.statement import Statement, compact_tokens

MAX_STATEMENT_BYTES = 8 << 20
MAX_TOKENS = 100_000
"""By default, the server refuses a statement of over 50,000 elements."""
MAX_DEPTH = 1_000
SYNTAX_ERROR, LIMIT_EXCEEDED = "62", "290"


def parse_within_limits(text: bytes, max_query_size: int) -> Statement:
    """Raises StepError as soon as a limit is exceeded. A `max_query_size` of 0 is no limit."""
    check_size(len(text))
    if 0 < max_query_size < len(text.rstrip()):
        sizes = f"the statement has {len(text)} bytes, and max_query_size is {max_query_size}"
        raise failure(SYNTAX_ERROR, f"Max query size exceeded: {sizes}. (SYNTAX_ERROR)")
    check_limit(text.count(b"$"), MAX_TOKENS, "dollar signs")  # each may start a heredoc
    check_limit(text.count(b"/*"), MAX_TOKENS, "comments")
    statement = Statement(text, tuple(islice(compact_tokens(text), MAX_TOKENS + 1)))
    check_limit(len(statement.tokens), MAX_TOKENS, "tokens")
    check_limit(max(statement.depths(), default=0), MAX_DEPTH, "levels of brackets")
    return statement


def check_size(size: int) -> None:
    check_limit(size, MAX_STATEMENT_BYTES, "bytes")


def check_limit(count: int, limit: int, unit: str) -> None:
    if count > limit:
        problem = f"A statement that is translated may have up to {limit:,} {unit}."
        raise failure(LIMIT_EXCEEDED, f"{problem} Split it into smaller ones. (LIMIT_EXCEEDED)")
