"""Splits an ALTER that changes a table and also materializes the change.

A Replicated database refuses to do both in one statement. One server does one after the other.
"""

from __future__ import annotations

from clickhouse_byoc.sql.mutations import commands_of
from clickhouse_byoc.sql.statement import Statement

MATERIALIZED = (b"INDEX", b"COLUMN", b"PROJECTION", b"TTL")


def change_and_materialization(typed: Statement) -> tuple[bytes, bytes] | None:
    """None for any other statement, and if the order of the commands may matter."""
    statement = typed.without_cluster()
    commands = commands_of(statement)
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

    def with_commands(kept: list[range]) -> bytes:
        texts = (statement.source(command.start, command.stop) for command in kept)
        return statement.replace(
            commands[0].start, commands[-1].stop, b" " + b", ".join(texts)
        ).text

    return with_commands(changes), with_commands(later)
