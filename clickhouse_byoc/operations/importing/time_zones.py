"""Adds the source's time zone to expressions that would otherwise use the server's."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import pairwise

from clickhouse_byoc.operations.importing.catalog import Table
from clickhouse_byoc.sql.lexer import TokenKind
from clickhouse_byoc.sql.mutations import names_in
from clickhouse_byoc.sql.statement import DEPTH, Statement, quote, unquote

ARGUMENTS = {
    rb"now": 0,
    rb"now64|toDate(32)?|toUnixTimestamp|fromUnixTimestamp64[A-Za-z]+": 1,
    rb"(toDateTime(32)?|parseDateTime(32)?BestEffort(US)?)(OrNull|OrZero)?": 1,
    rb"(toDateTime64|parseDateTime64BestEffort(US)?|parseDateTime)(OrNull|OrZero)?": 2,
    rb"fromUnixTimestamp|FROM_UNIXTIME": 2,
    rb"makeDateTime": 6,
}
"""The number of arguments before the zone, by function name."""
LONG_FORMS = {
    (b"today", 0): b"toDate(now(%(zone)s))",
    (b"yesterday", 0): b"(toDate(now(%(zone)s)) - 1)",
    (b"now64", 0): b"now64(3, %(zone)s)",
    (b"fromUnixTimestamp", 1): b"toDateTime(%(arguments)s, %(zone)s)",
    (b"FROM_UNIXTIME", 1): b"toDateTime(%(arguments)s, %(zone)s)",
}
ZONE = re.compile(rb"'(UTC|[A-Z]{3,4}|[A-Z][A-Za-z]+/[-+\w/]+)'")
CAST_TYPE = re.compile(rb"'(Nullable\()?DateTime(64\(\d\))?\)?'")
UNCLEAR = ""


@dataclass(frozen=True)
class Zoned:
    text: str
    is_complete: bool
    """False if an argument may or may not have a zone of its own."""


def column_types(table: Table, others: Iterable[Table]) -> dict[bytes, str]:
    """Returns the types of the columns that the table's definition may name."""
    names = names_in(Statement.parse(table.definition.text.encode()))
    is_view = "VIEW" in table.definition.kind
    read = [each for each in others if is_view and each.key[1].encode() in names]
    types: dict[bytes, str] = {}
    for column in (column for each in (table, *read) for column in each.columns):
        name, kind = (
            column.name.encode(),
            next(iter(re.findall("Date(?:Time)?", column.type)), "other"),
        )
        types[name] = kind if types.get(name, kind) == kind else UNCLEAR
    return types


def with_zoned_calls(text: str, time_zone: str, types: Mapping[bytes, str]) -> Zoned:
    """A DateTime argument brings its own zone, so such calls stay as they are."""
    statement, zone, is_complete = Statement.parse(text.encode()), quote(time_zone.encode()), True
    for index in reversed(range(len(statement.tokens) - 2 if time_zone else 0)):
        if statement.text_at(index + 1) != b"(":
            continue
        name = statement.text_at(index)
        end, count = end_of_call(statement, index + 1)
        arguments = statement.source(index + 2, end) if count else b""
        form = zoned_form(name, count, statement.text_at(end - 1))
        kinds = kinds_in(Statement.parse(arguments), types) if form else set()
        if (
            not form
            or "DateTime" in kinds
            or ("Date" in kinds and name in (b"toDate", b"toDate32"))
        ):
            continue
        if UNCLEAR in kinds:
            is_complete = False
            continue
        before, after = statement.start_of(index), statement.tokens[end].end
        call = form % {b"arguments": arguments, b"zone": zone}
        if name.upper() == b"CAST":
            call = zoned_cast(statement.source(index, end - 1), statement.text_at(end - 1), zone)
        statement = Statement.parse(statement.text[:before] + call + statement.text[after:])
    return Zoned(statement.text.decode(), is_complete)


def zoned_form(name: bytes, count: int, last: bytes) -> bytes:
    """Returns an empty template for a call that takes no zone or already has one."""
    if name.upper() == b"CAST":
        return b"CAST" if CAST_TYPE.fullmatch(last) else b""
    if any(count == n and re.fullmatch(pattern, name) for pattern, n in ARGUMENTS.items()):
        return name + (b"(%(arguments)s, %(zone)s)" if count else b"(%(zone)s)")
    return LONG_FORMS.get((name, count), b"")


def zoned_cast(beginning: bytes, kind: bytes, zone: bytes) -> bytes:
    def add_zone(found: re.Match[bytes]) -> bytes:
        return b"DateTime64(%s, %s)" % (found[1], zone) if found[1] else b"DateTime(%s)" % zone

    zoned = re.sub(rb"DateTime(?:64\((\d)\))?", add_zone, unquote(kind))
    return b"%s %s)" % (beginning, quote(zoned))


def end_of_call(statement: Statement, opening: int) -> tuple[int, int]:
    """The index of the closing bracket, and the number of arguments."""
    depth, commas = 0, 0
    for index in range(opening, len(statement.tokens)):
        depth += DEPTH.get(statement.text_at(index), 0)
        commas += depth == 1 and statement.text_at(index) == b","
        if not depth:
            break
    return index, commas + (index > opening + 1)


def kinds_in(arguments: Statement, types: Mapping[bytes, str]) -> set[str]:
    kinds = set()
    for token, following in pairwise((*arguments.tokens, None)):
        if token is None or token.kind is TokenKind.MARK or token.text[:1].isdigit():
            continue
        if token.text.startswith(b"'"):
            kinds |= {"DateTime"} if ZONE.fullmatch(token.text) or b"\\'" in token.text else set()
        elif following is None or following.text not in (b"(", b"."):
            kinds.add(types.get(unquote(token.text), UNCLEAR))
    return kinds
