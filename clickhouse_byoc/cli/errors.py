"""Prints errors to stderr and chooses the exit code."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager

from clickhouse_byoc.errors import InvalidRequestError, OperationError

EXIT_FAILED = 1
EXIT_BAD_USAGE = 2
INTERRUPTED = 130

CliError = OperationError
UsageError = InvalidRequestError


@contextmanager
def exit_on_error() -> Iterator[None]:
    try:
        yield
    except CliError as error:
        report(error)
        sys.exit(exit_code(error))
    except ModuleNotFoundError as error:
        from clickhouse_byoc.cli.extras import missing_extra

        if (missing := missing_extra(error.name or "")) is None:
            raise
        report(missing)
        sys.exit(exit_code(missing))


def exit_code(error: OperationError) -> int:
    return EXIT_BAD_USAGE if isinstance(error, InvalidRequestError) else EXIT_FAILED


def report(error: OperationError) -> None:
    from clickhouse_byoc.cli.output import printable
    from clickhouse_byoc.cli.redaction import redact
    from clickhouse_byoc.operations.manual import reading_hints

    label = "\x1b[31merror:\x1b[0m" if sys.stderr.isatty() else "error:"
    lines = [f"{label} {printable(redact(error.problem))}"]
    lines += [f"  {line}" for line in printable(error.remedy).splitlines()]
    lines += [f"  {hint}" for hint in reading_hints("\n".join(lines))]
    sys.stderr.write("\n".join(lines) + "\n")
