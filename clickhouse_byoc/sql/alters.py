"""Splits an ALTER whose commands a Replicated database does not take in one statement."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from enum import Enum, auto
from itertools import groupby

from clickhouse_byoc.sql.databases import CONDITIONS
from clickhouse_byoc.sql.forms import failure
from clickhouse_byoc.sql.limits import check_size
from clickhouse_byoc.sql.mutations import commands_of
from clickhouse_byoc.sql.statement import Statement, unquote

NOT_FOUND_COLUMN, DUPLICATE_COLUMN = "10", "15"
OBJECTS = (
    b"COLUMN INDEX PROJECTION CONSTRAINT STATISTICS TTL ORDER SAMPLE QUERY REFRESH SQL".split()
)
PARTS = (b"PARTITION", b"PART", b"DETACHED")


class Kind(Enum):
    SETTING = auto()
    RESET = auto()
    SCHEMA = auto()
    COMMENT = auto()
    MUTATION = auto()
    PARTITION = auto()


Span = tuple[Kind, int, int]
"""A command, with its first token and the one after its last."""


def kind_of(statement: Statement, piece: range) -> Kind | None:
    """Returns None for the rest of a list, such as the second assignment of an UPDATE."""
    words = [each.word for each in statement.tokens[piece.start : piece.stop]]
    verb, subject = [*words, b""][:2]
    if len(words) < 2 or statement.text_at(piece.start + 1) in (b"=", b"."):
        return None
    if verb in (b"MODIFY", b"RESET") and subject == b"SETTING":
        return Kind.SETTING if verb == b"MODIFY" else Kind.RESET
    only_comments = len(words) in (5, 7) and words[-2] == b"COMMENT" and subject == b"COLUMN"
    has_type = len(words) == 7 and words[2] != b"IF"
    if (verb, subject) in ((b"COMMENT", b"COLUMN"), (b"MODIFY", b"COMMENT")) or (
        verb == b"MODIFY" and only_comments and not has_type
    ):
        return Kind.COMMENT
    if verb in (b"UPDATE", b"DELETE", b"MATERIALIZE", b"APPLY"):
        return Kind.MUTATION
    if subject in PARTS:
        return Kind.PARTITION
    return Kind.SCHEMA if subject in OBJECTS else None


def split_alter(typed: Statement) -> list[bytes]:
    """Returns one statement for each run of commands of one kind, or none if no split is needed."""
    statement = typed.without_cluster()
    pieces = commands_of(statement)
    spans: list[Span] = []
    for piece in pieces:
        if kind := kind_of(statement, piece):
            spans.append((kind, piece.start, piece.stop))
        elif spans:
            spans[-1] = (*spans[-1][:2], piece.stop)
        else:
            return []
    has_query = any(statement.has_words(each.start, b"MODIFY", b"QUERY") for each in pieces)
    if has_query or len({kind for kind, _, _ in spans}) < 2:
        return []
    if all(can_move(kind, statement.source(first, end)) for kind, first, end in spans):
        spans.sort(key=lambda span: span[0].value)
    else:
        spans = list(in_safe_order(statement, spans))
    commands = [(kind, statement.source(first, end)) for kind, first, end in spans]
    runs = [b", ".join(text for _, text in run) for _, run in groupby(commands, lambda c: c[0])]
    first, end = pieces[0].start, pieces[-1].stop
    check_size(len(runs) * len(statement.text_with([(first, end, b"")])))
    return [statement.text_with([(first, end, b" " + run)]) for run in runs]


def in_safe_order(statement: Statement, spans: list[Span]) -> Iterator[Span]:
    """One server applies adjacent changes of a definition together or not at all. So those that can
    lose data form one step, after the settings, which only the server can check."""
    settings = (Kind.SETTING, Kind.RESET)
    yield from (each for each in spans if each[0] in settings)
    others = (each for each in spans if each[0] not in settings)
    for _, adjacent in groupby(others, lambda span: span[0] in (Kind.SCHEMA, Kind.COMMENT)):
        places, vanishing = [], set()
        for span in reversed(list(adjacent)):
            name = unquote(statement.text_at(column_of(statement, span[1])))
            place = 0 if span[0] is not Kind.COMMENT else -1 if name in vanishing else 1
            places.append((place, span[1], span))
            if statement.tokens[span[1]].word in (b"DROP", b"RENAME"):
                vanishing.add(name)
        yield from (span for *_, span in sorted(places))


def column_of(statement: Statement, command: int) -> int:
    """Returns the token of the name in a command such as DROP COLUMN IF EXISTS name."""
    at = command + 2
    return at + next(len(each) for each in CONDITIONS if statement.has_words(at, *each))


def can_move(kind: Kind, command: bytes) -> bool:
    """A column and the sorting key that it extends have to be added by one statement."""
    adds = re.match(rb"ADD|MATERIALIZE|MODIFY\s+ORDER", command, re.IGNORECASE)
    return kind in (Kind.SETTING, Kind.COMMENT) or bool(adds)


def check_columns(statement: Statement, existing: Collection[bytes]) -> None:
    """Raises StepError if a command names a column that the table will not have at that point."""
    columns = {part for name in existing for part in (name, name.partition(b".")[0])}
    for command in commands_of(statement):
        if not statement.has_words(command.start + 1, b"COLUMN"):
            continue
        verb, at = statement.tokens[command.start].word, column_of(statement, command.start)
        condition = at > command.start + 2
        name = unquote(statement.text_at(at))
        if b"." in name or {b".", b"{"} & {name, statement.text_at(at + 1)}:
            return  # nested columns and parameters are left to the server
        shown = name.decode(errors="replace")
        if verb == b"ADD" and name in columns and not condition:
            raise failure(DUPLICATE_COLUMN, f"Cannot add column `{shown}`: it already exists.")
        if verb != b"ADD" and name not in columns and not condition:
            raise failure(NOT_FOUND_COLUMN, f"Wrong column name. Cannot find column `{shown}`.")
        if verb == b"ADD":
            columns.add(name)
        elif verb in (b"DROP", b"RENAME") and name in columns:
            columns.remove(name)
            columns |= {unquote(statement.text_at(at + 2))} if verb == b"RENAME" else set()
