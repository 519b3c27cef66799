"""Splits a script into statements like clickhouse-client, since HTTP takes one per request."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, auto

from clickhouse_byoc.sql.insert import RowsPlace, rows_place
from clickhouse_byoc.sql.lexer import SEMICOLON, TokenKind, semicolon, tokens

ENDED = re.compile(rb";|[ \t\f]+;[ \t\f]*(?=\r?\n|\Z)")
"""A semicolon after the format name, where rows would start."""
FIRST_LINE_END = re.compile(rb"[ \t\f]*\r?\n?")
EMPTY_LINE = re.compile(rb"\n(?=\r?\n)")


class Rows(Enum):
    """Where the rows of an INSERT come from."""

    NONE = auto()
    """The statement is not an INSERT, or takes no rows from the client."""
    IN_TEXT = auto()
    MISSING = auto()
    """The rows are not in the script, and are read from a file or stdin."""


@dataclass(frozen=True, kw_only=True)
class Statement:
    source: bytes
    """The source text with its semicolon. Joined, these are the script."""
    text: bytes
    """The text to send; empty if there are only comments."""
    line: int
    rows: Rows = Rows.NONE


def statements(script: bytes) -> list[Statement]:
    """Skips empty statements and comments."""
    return [each for each in split(script) if each.text]


def split(script: bytes) -> Iterator[Statement]:
    start, line = 0, 1
    while start < len(script):
        statement = next_statement(script, start, line)
        yield statement
        start += len(statement.source)
        line += statement.source.count(b"\n")


def next_statement(script: bytes, start: int, line: int) -> Statement:
    first = begin(script, start)
    place = rows_place(script, first)
    rows = Rows.NONE
    if place is None:
        text_end = end = semicolon(script, first)
    else:
        text_end, end = rows_end(script, place)
        rows = Rows.IN_TEXT if script[place.start : text_end].strip() else Rows.MISSING
    text = script[start:text_end].lstrip() if first < text_end else b""
    return Statement(
        source=script[start : end + (script[end : end + 1] == SEMICOLON)],
        text=text if rows is Rows.IN_TEXT else text.rstrip(),
        line=line + script.count(b"\n", start, first),
        rows=rows,
    )


def begin(script: bytes, start: int) -> int:
    """Skips white space and comments."""
    for token in tokens(script, start):
        if token.kind is not TokenKind.BLANK:
            return token.end - len(token.text)
    return len(script)


def rows_end(script: bytes, place: RowsPlace) -> tuple[int, int]:
    """The end of the rows and the end of the statement without its semicolon."""
    if place.values:
        end = semicolon(script, place.start)
        return end, end
    if ended := ENDED.match(script, place.start):
        return place.start, script.index(SEMICOLON, place.start, ended.end())
    found = FIRST_LINE_END.match(script, place.start)
    rows = found.end() if found else place.start
    empty = EMPTY_LINE.search(script, rows)
    end = empty.end() if empty else len(script)
    return end, end
