"""Prints errors to stderr and chooses the exit code."""

from __future__ import annotations

import sys

from clickhouse_byoc.errors import InvalidRequestError, OperationError

FAILED = 1
BAD_USAGE = 2

CliError = OperationError
UsageError = InvalidRequestError


def exit_code(error: OperationError) -> int:
    return BAD_USAGE if isinstance(error, InvalidRequestError) else FAILED


def report(error: OperationError) -> None:
    from clickhouse_byoc.cli.redaction import redacted

    label = "\x1b[31merror:\x1b[0m" if sys.stderr.isatty() else "error:"
    lines = [f"{label} {redacted(error.problem)}"]
    lines += [f"  {line}" for line in error.remedy.splitlines()]
    sys.stderr.write("\n".join(lines) + "\n")
