"""Shows the progress of an operation on stderr."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.output import say
from clickhouse_byoc.operations.durations import duration
from clickhouse_byoc.operations.services.copy_progress import COPIED_SEPARATOR
from clickhouse_byoc.operations.waiting import Progress

if TYPE_CHECKING:
    from rich.status import Status

COPY_LINE_S = 60


class StateLines:
    """Prints a line for each new state and, on a terminal, the elapsed time below. The progress
    of a copy gets a line each minute."""

    def __init__(self, status: Status | None) -> None:
        self._status = status
        self._last = ""
        self._written_s = 0.0

    def show(self, state: str, spent_s: float) -> None:
        stage, copying, copied = state.partition(COPIED_SEPARATOR)
        same_stage = (stage, copying) == self._last.partition(COPIED_SEPARATOR)[:2]
        if state != self._last and (not same_stage or spent_s - self._written_s >= COPY_LINE_S):
            self._last, self._written_s = state, spent_s
            self._write(f"{spent_s:6.1f} s  {state}")
        if self._status is not None:
            self._status.update(duration(spent_s) + copying + copied)

    def _write(self, line: str) -> None:
        if self._status is None:
            say(line)
        else:
            self._status.console.print(line, markup=False)


@contextmanager
def progress_lines() -> Iterator[Progress]:
    if not sys.stderr.isatty():
        yield StateLines(None).show
        return
    from rich.console import Console

    with Console(stderr=True, highlight=False).status("") as status:
        yield StateLines(status).show
