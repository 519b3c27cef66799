"""The console script `byoc`."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable

from clickhouse_byoc.cli.unused_imports import block_unused_imports
from clickhouse_byoc.common.garbage_collection import collect_rarely


def main() -> None:
    collect_rarely()
    if sys.argv[1:2] == ["kube-token"]:  # kubectl runs it often: skip the slow imports
        from clickhouse_byoc.cli.kube_token import main as kube_token

        sys.exit(kube_token(sys.argv[2:]))
    if sys.argv[1:2] == ["aws-session"]:  # run by AWS SDKs: likewise
        from clickhouse_byoc.cli.aws.session import main as aws_session

        sys.exit(aws_session(sys.argv[2:]))
    block_unused_imports()
    if sys.argv[1:2] == ["sql"]:
        from clickhouse_byoc.cli.sql.call import run, usual_call

        if call := usual_call(sys.argv[2:]):
            sys.exit(exit_code_of(lambda: run(call)))
    from clickhouse_byoc.cli.root import app

    app(prog_name="byoc")


def exit_code_of(command: Callable[[], None]) -> int:
    """Runs a command and returns the exit code that it would have under typer."""
    from clickhouse_byoc.cli.errors import EXIT_FAILED, INTERRUPTED, exit_on_error

    try:
        with exit_on_error():
            command()
    except KeyboardInterrupt:
        return INTERRUPTED
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # for Python's last flush
        return EXIT_FAILED
    return 0
