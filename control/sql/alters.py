"""Splits an ALTER that changes a table and also materializes the change.

A Replicated database refuses to do both in one statement. One server does one after the other.
"""

from __future__ import annotations

from itertools import pairwise

from control.sql.mutations import ends_clause
from control.sql.statement import Statement

MATERIALIZED = (b"INDEX", b"COLUMN", b"PROJECTION", b"TTL")


def change_and_materialization(typed: Statement) -> tuple[bytes, bytes] | None:
    """None for any other statement, and if the order of the commands may matter."""
    statement = typed.without_cluster()
    if not statement.has_words(0, b"ALTER", b"TABLE"):
        return None
    first = statement.after(2)
    if statement.text_at(first) == b".":
        first = statement.after(first + 1)
    ends = [each for each in statement.outermost() if each > first and ends_clause(statement, each)]
    last = next((each for each in ends if statement.text_at(each) != b","), len(statement.tokens))
    edges = [first - 1, *(each for each in ends if each < last), last]
    commands = [range(before + 1, after) for before, after in pairwise(edges)]
    later = [
        command
        for command in commands
        if any(statement.has_words(command.start, b"MATERIALIZE", kind) for kind in MATERIALIZED)
    ]
    changes = [command for command in commands if command not in later]
    if not later or not changes:
        return None
    moved = [command.start for command in changes if command.start > later[0].start]
    if not all(statement.has_words(start, b"ADD") for start in moved):
        return None

    def only(kept: list[range]) -> bytes:
        texts = (statement.source(command.start, command.stop) for command in kept)
        return statement.replace(first, last, b" " + b", ".join(texts)).text

    return only(changes), only(later)
