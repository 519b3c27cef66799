"""Reads the statements of `byoc sql`, and rows for INSERTs that have none."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from typing import IO

from clickhouse_byoc.cli.errors import CliError, UsageError
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.sql.script import Rows, Statement, statements

STDIN = "-"
CHUNK_BYTES = 1 << 16


def wanted(query: str | None, rows: str | None) -> list[Statement]:
    script = read_script(query, rows)
    found = statements(script)
    if not found:
        raise UsageError("There is no SQL to run.", "Pass it as an argument or on stdin.")
    return found


def read_script(query: str | None, rows: str | None) -> bytes:
    if query is not None and query != STDIN:
        return os.fsencode(query)
    if rows == STDIN:
        raise UsageError(
            "The SQL and the rows cannot both come from stdin.", "Pass the SQL as an argument."
        )
    if sys.stdin.isatty():
        say("Reading SQL from the terminal. Press Ctrl-D to finish.")
    return sys.stdin.buffer.read()


class RowSource(ExitStack):
    """A file or stdin, read by the first statement that needs rows."""

    def __init__(self, found: list[Statement], *, file: str | None, stdin: bool) -> None:
        super().__init__()
        self._data: IO[bytes] | None = self._opened(file) if file else None
        self._receiver = receiver(found) if file else None
        self._stdin = stdin and not file

    def _opened(self, file: str) -> IO[bytes]:
        if file == STDIN:
            return sys.stdin.buffer
        try:
            return self.enter_context(open(file, "rb"))  # noqa: PTH123 - pathlib loads slowly
        except OSError as error:
            raise UsageError(f"Cannot read {file}: {error.strerror}.") from error

    def rows_for(self, statement: Statement) -> Iterator[bytes] | None:
        """Raises CliError if the statement needs rows and there are none."""
        if statement is self._receiver:
            data = self._data
        elif statement.rows is Rows.MISSING:
            data = self._from_stdin()
        else:
            return None
        first = data.read(CHUNK_BYTES) if data else b""
        if not first and statement.rows is Rows.MISSING:
            raise CliError(
                "The INSERT received no rows.",
                "Add them after the statement, pipe them into the command, or use --input FILE.",
            )
        return chunks(first, data)

    def _from_stdin(self) -> IO[bytes] | None:
        if not self._stdin or sys.stdin is None:
            return None
        if sys.stdin.isatty():
            say("Reading rows from the terminal. Press Ctrl-D to finish.")
        return sys.stdin.buffer


def receiver(found: list[Statement]) -> Statement:
    """The first INSERT without rows, or else the last one, which gets them appended."""
    return next((each for each in found if each.rows is Rows.MISSING), found[-1])


def chunks(first: bytes, data: IO[bytes] | None) -> Iterator[bytes]:
    while first and data:
        yield first
        first = data.read(CHUNK_BYTES)
