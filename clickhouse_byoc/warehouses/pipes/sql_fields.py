"""Checks the fields of a pipe that become SQL of the controller's user.

Each must stay in its place in the statement, and read nothing but the row. The server checks the
rest of the syntax.
"""

import re
from collections.abc import Iterator, Sequence

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.postgres import PostgresSource
from clickhouse_byoc.sql.lexer import Token, TokenKind, tokens

CLOSING = {b"(": b")", b"[": b"]"}
TYPE = re.compile(
    rb"\w+( (PRECISION|VARYING|CHAR|CHARACTER|LARGE|OBJECT))*( \( \))?( (UN)?SIGNED)?"
)
CLAUSE = re.compile(
    rb"(^| )((ORDER|PARTITION|SAMPLE) BY|(PRIMARY|UNIQUE) KEY|PARALLEL WITH|INTO OUTFILE"
    rb"|(SETTINGS|COMMENT|FORMAT) [\w`']|AS |ENGINE = \w)"
)
SUBQUERY = re.compile(
    rb"\bSELECT\b|\( (FROM|WITH|EXPLAIN|DESCRIBE|DESC|SHOW) [\w`(]"
    rb"|\bIN (?![(\[] ((['(),.-]|\d+|NULL) )+?[)\]])"
)
"""IN must be followed by constants, because a name there can be that of a table."""
READING_FUNCTION = re.compile(
    rb"(dict|joinGet|catboost|ai[A-Z])\w*|(?i:file|(global)?(not)?(null)?in(IgnoreSet)?)"
    rb"|hasColumnInTable|get\w*Setting\w*"
)


def invalid_fields(pipe: Pipe) -> Iterator[str]:
    """Yields a description of each field that is not just a type or an expression."""
    table, columns = pipe.destination.definition, pipe.destination.columns
    names = {each.name for each in columns}
    mappings = pipe.source.tables if isinstance(pipe.source, PostgresSource) else ()
    for field, kind, text in (
        *((f"type of column {each.name}", "type", each.type) for each in columns),
        *(("sorting key", "key", each) for each in table.sorting_key if each not in names),
        *(("partition key", "key", each.partition_by) for each in mappings),
        ("partition key", "key", table.partition_by),
        ("primary key", "key", table.primary_key),
        ("TTL", "ttl", table.ttl),
    ):
        if problem := problem_of(text, kind):
            yield f"the {field}, {text!r}, {problem}"


def problem_of(text: str, kind: str) -> str:
    *found, end = tokens(text.encode() + b"\n;")  # an unclosed quote swallows the semicolon
    if any(each.kind is TokenKind.BLANK and each.text.strip() for each in found):
        return "has a comment"
    found = [each for each in found if each.kind is not TokenKind.BLANK]
    outer = outside_brackets(found)
    # A heredoc could end in another field.
    if end.text != b";" or outer is None or re.search(rb"[;$#]", outline(found)):
        return "has unmatched quotes or brackets, or one of ; $ #"
    if kind == "type":
        is_type = TYPE.fullmatch(outline(outer)) and b"( SELECT " not in outline(found)
        return "" if is_type else "is not one type"
    if SUBQUERY.search(outline(found)) or any(map(is_reading_call, found, found[1:], strict=False)):
        return "may read other data than the row"
    adds_ttl = kind == "key" and re.search(rb" TTL [\w`'(]", outline(outer))
    return "is more than an expression" if adds_ttl or CLAUSE.search(outline(outer)) else ""


def outside_brackets(found: Sequence[Token]) -> list[Token] | None:
    """Returns the tokens without the contents of brackets; None if the brackets do not match."""
    outer: list[Token] = []
    expected: list[bytes] = []
    for each in found:
        if each.text in CLOSING.values() and (not expected or expected.pop() != each.text):
            return None
        if not expected:
            outer.append(each)
        if each.text in CLOSING:
            expected.append(CLOSING[each.text])
    return None if expected else outer


def outline(found: Sequence[Token]) -> bytes:
    """Joins the tokens in upper case, with ' for each string and ` for other quoted text."""
    return b" ".join(
        (b"'" if each.text.startswith(b"'") else b"`")
        if each.kind is TokenKind.QUOTED
        else each.text.upper()
        for each in found
    )


def is_reading_call(name: Token, following: Token) -> bool:
    """A quoted name can spell any function."""
    if following.text != b"(" or name.word == b"IN":
        return False
    return name.kind is TokenKind.QUOTED or bool(READING_FUNCTION.fullmatch(name.text))
