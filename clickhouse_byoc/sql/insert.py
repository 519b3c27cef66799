"""Finds where the rows of an INSERT start, since they are data, not SQL."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from clickhouse_byoc.sql.lexer import SEMICOLON, Token, TokenKind, tokens

OPENING, CLOSING = (b"(", b"[", b"{"), (b")", b"]", b"}")
INSERTS = (b"INSERT", b"WITH")
QUERIES = (b"SELECT", b"WITH", b"FROM", b"WATCH")
OPERAND_FOLLOWS = frozenset(
    b"AND AS BETWEEN BY CASE DISTINCT ELSE EXCEPT FROM GLOBAL HAVING ILIKE IN INTERSECT INTERVAL IS"
    b" JOIN LIKE LIMIT NOT OFFSET ON OR PREWHERE QUALIFY SELECT SETTINGS THEN UNION USING WHEN"
    b" WHERE WITH".split()
)
"""After these words, `format` and `values` are identifiers."""


@dataclass(frozen=True, kw_only=True)
class RowsPlace:
    start: int
    """The position directly after VALUES or the format name."""
    values: bool
    """The rows are in the Values format, which ends at a semicolon."""


def rows_place(script: bytes, start: int) -> RowsPlace | None:
    """Returns None for a statement that takes no rows from the client."""
    parts = Parts(script, start)
    if not goes_to_table(parts):
        return None
    before = previous = target(parts)
    in_query = False
    for part in parts:
        if part.word == b"INFILE" and previous.word == b"FROM":
            return None
        if ends_operand(previous, before):
            if part.word == b"VALUES" and not in_query:
                return RowsPlace(start=part.end, values=True)
            if part.word == b"FORMAT":
                return format_place(parts) if parts.reads_input or not in_query else None
        in_query = in_query or part.word in QUERIES
        before, previous = previous, part
    return None


class Parts(Iterator[Token]):
    """Tokens of one statement without white space. A bracketed group counts as one token."""

    def __init__(self, script: bytes, start: int) -> None:
        self._tokens = statement_tokens(script, start)
        self._last = b""
        self.reads_input = False
        """The statement has called input(), which takes the client's rows."""

    def __next__(self) -> Token:
        token = next(self._tokens)
        if token.kind is TokenKind.MARK and token.text in OPENING:
            return self.bracket(token)
        self._last = token.word
        return token

    def bracket(self, token: Token) -> Token:
        depth = 0
        while True:
            if token.kind is TokenKind.MARK:
                depth += (token.text in OPENING) - (token.text in CLOSING)
                self.reads_input |= token.text == b"(" and self._last == b"INPUT"
            self._last = token.word
            if not depth:
                return Token(TokenKind.QUOTED, b"", token.end)
            token = next(self._tokens)


def statement_tokens(script: bytes, start: int) -> Iterator[Token]:
    for token in tokens(script, start):
        if token.text == SEMICOLON:
            return
        if token.kind is not TokenKind.BLANK:
            yield token


def goes_to_table(parts: Parts) -> bool:
    """Returns True for an INSERT, and leaves `parts` just after its INTO."""
    previous = next(parts, None)
    if previous is None or previous.word not in INSERTS:
        return False
    for part in parts:
        if (previous.word, part.word) == (b"INSERT", b"INTO"):
            return True
        previous = part
    return False


def target(parts: Parts) -> Token:
    """The first word of the table or function name, which may look like a keyword."""
    name = next(parts, NOTHING)
    while name.word in (b"TABLE", b"FUNCTION"):
        name = next(parts, NOTHING)
    return Token(TokenKind.QUOTED, name.text, name.end)


NOTHING = Token(TokenKind.MARK, b"", 0)


def ends_operand(part: Token, before: Token) -> bool:
    """Checks whether a clause may follow, rather than a column name."""
    if part.kind is TokenKind.MARK:
        return part.text == b"*" and before.word == b"SELECT"
    return part.word not in OPERAND_FOLLOWS


def format_place(parts: Parts) -> RowsPlace | None:
    name = next(parts, None)
    if name is None:
        return None
    return RowsPlace(start=name.end, values=name.text.strip(b'`"').lower() == b"values")
