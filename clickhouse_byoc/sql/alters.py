"""Splits an ALTER whose commands a Replicated database does not take in one statement."""

from __future__ import annotations

from enum import Enum, auto
from itertools import groupby

from clickhouse_byoc.sql.mutations import commands_of
from clickhouse_byoc.sql.statement import Statement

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
    commands: list[tuple[Kind, bytes]] = []
    for piece in pieces:
        kind, text = kind_of(statement, piece), statement.source(piece.start, piece.stop)
        if kind is not None:
            commands.append((kind, text))
        elif commands:
            commands[-1] = (commands[-1][0], commands[-1][1] + b", " + text)
        else:
            return []
    has_query = any(statement.has_words(each.start, b"MODIFY", b"QUERY") for each in pieces)
    if has_query or len({kind for kind, _ in commands}) < 2:
        return []
    if all(can_move(kind, text) for kind, text in commands):
        commands.sort(key=lambda command: command[0].value)
    runs = (b", ".join(text for _, text in run) for _, run in groupby(commands, lambda c: c[0]))
    return [statement.replace(pieces[0].start, pieces[-1].stop, b" " + run).text for run in runs]


def can_move(kind: Kind, command: bytes) -> bool:
    """A column and the sorting key that it extends have to be added by one statement."""
    adds = (b"ADD", b"MATERIALIZE", b"MODIFY ORDER")
    return kind in (Kind.SETTING, Kind.COMMENT) or b" ".join(command.upper().split()).startswith(
        adds
    )
