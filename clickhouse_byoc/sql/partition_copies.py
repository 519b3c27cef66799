"""Runs `ATTACH PARTITION ... FROM` so that parts which equal earlier ones are attached too.

A replicated table skips a part with the checksum of one that it recently got this way, whatever the
settings. `MOVE PARTITION` skips none, so the parts take a detour through an empty table.
"""

from __future__ import annotations

import secrets
from dataclasses import dataclass

from clickhouse_byoc.sql.context import Table, backquote
from clickhouse_byoc.sql.drafts import NEW_TABLE_PREFIX, discard, drop
from clickhouse_byoc.sql.forms import (
    ACCESS_DENIED,
    Form,
    Remainder,
    StepError,
    Steps,
    failure,
    is_granted,
    run,
    select,
)
from clickhouse_byoc.sql.mutations import commands_of
from clickhouse_byoc.sql.statement import Statement, quote

DETOUR_GRANTS = (
    b"SELECT, INSERT, CREATE TABLE, DROP TABLE, ALTER DELETE, ALTER MOVE PARTITION,"
    b" SYSTEM SYNC REPLICA"
)
NO_DETOUR = (
    "Not enough privileges. Parts for a table that has rows go through a temporary table, so that"
    " none is skipped as a repetition. That needs the grant {}. (ACCESS_DENIED)"
)
PARTLY_DONE = "The statement ran in several steps, and the partitions before this one stay changed."


@dataclass(frozen=True, kw_only=True)
class Command:
    text: bytes
    """It includes the statement's settings."""
    copied: bytes
    """The partition that it attaches from another table. It is empty for other commands."""

    @property
    def is_whole(self) -> bool:
        return self.copied.strip().upper() == b"ALL"

    def on(self, table: Table) -> bytes:
        return b"ALTER TABLE %s %s" % (table, self.text)


def copying_commands(typed: Statement) -> list[Command]:
    """Returns all commands of an ALTER, or none if it attaches no partition of another table."""
    statement = typed.without_cluster()
    pieces, commands, end = commands_of(statement), [], len(statement.tokens)
    origins = {each for each in statement.outermost() if statement.has_words(each, b"FROM")}
    for piece in pieces:
        origin = next((each for each in piece[3:] if each in origins), 0)
        copies = origin and statement.has_words(piece.start, b"ATTACH", b"PARTITION")
        tail = b" " + statement.source(pieces[-1].stop, end) if pieces[-1].stop < end else b""
        text = statement.source(piece.start, piece.stop) + tail
        copied = statement.source(piece.start + 2, origin) if copies else b""
        commands.append(Command(text=text, copied=copied))
    return commands if any(each.copied for each in commands) else []


def may_skip_parts(table: Table) -> Steps[bool]:
    """Checks whether the table may remember the checksum of an attached part. It forgets that when
    the part is dropped, and users cannot read Keeper."""
    listed = b"system.tables WHERE engine LIKE 'Replicated%' AND (database, name) = " + table.pair
    return bool((yield from select(b"countIf(active_parts > 0) > 0", listed)))


def copy_partitions(table: Table, commands: list[Command]) -> Steps[None]:
    grants = b"%s ON %s.*" % (DETOUR_GRANTS, backquote(table.database))
    grants += b", SELECT ON system.parts" * any(each.is_whole for each in commands)
    if not (yield from is_granted(grants)):
        raise failure(ACCESS_DENIED, NO_DETOUR.format(grants.decode(errors="replace")))
    for done, command in enumerate(commands):
        try:
            yield from copy_partition(table, command) if command.copied else alter(table, command)
        except StepError as error:
            raise StepError(error.reply.with_note(PARTLY_DONE) if done else error.reply) from None


def alter(table: Table, command: Command) -> Steps[None]:
    yield from run(Form(command.on(table)))


def copy_partition(table: Table, command: Command) -> Steps[None]:
    draft = Table(database=table.database, name=NEW_TABLE_PREFIX.decode() + secrets.token_hex(6))
    try:
        yield from run(Form(b"CREATE TABLE %s AS %s" % (draft, table)))
        yield from alter(draft, command)
        partitions = (yield from list_partitions(draft)) if command.is_whole else [command.copied]
        yield from move_partitions(draft, table, partitions)
    except StepError as error:
        raise (yield from discard(draft, error.reply)) from None
    if (reply := (yield from drop(b"TABLE", draft))).code:
        raise StepError(reply.with_note(f"The rows were attached, but {draft} stays. Drop it."))


def list_partitions(table: Table) -> Steps[list[bytes]]:
    parts = b"system.parts WHERE active AND (database, table) = " + table.pair
    found = yield from select(b"arraySort(groupUniqArray(partition_id))", parts)
    return [b"ID " + quote(each.encode()) for each in found]


def move_partitions(draft: Table, table: Table, partitions: list[bytes]) -> Steps[None]:
    for done, partition in enumerate(partitions):
        text = b"ALTER TABLE %s MOVE PARTITION %s TO TABLE %s" % (draft, partition, table)
        reply = yield (Remainder if done else Form)(text, {"max_partition_size_to_drop": "0"})
        if reply.code:
            raise StepError(reply.with_note(PARTLY_DONE) if done else reply)
