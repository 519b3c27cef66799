"""Progress of a long simulation on stderr: a bar on a terminal, otherwise one line per step."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.output import say

if TYPE_CHECKING:
    from rich.progress import Progress

QUIET_S = 1.0


class Steps:
    """Shows nothing in the first second, because most simulations are done by then."""

    def __init__(self) -> None:
        self.started_s = time.monotonic()
        self.bar: Progress | None = None
        self.last_step = ""

    def report(self, step: str) -> Callable[[float], None]:
        """Returns a function to call with the completed share of `step`."""
        return lambda share: self.show(step, share)

    def show(self, step: str, share: float) -> None:
        if time.monotonic() - self.started_s < QUIET_S:
            return
        if sys.stderr.isatty():
            self.move(step, share)
        elif step != self.last_step:
            say(step)
        self.last_step = step

    def move(self, step: str, share: float) -> None:
        if self.bar is None:
            self.bar = moving_bar()
            self.bar.start()
        if step != self.last_step:
            for task in self.bar.task_ids:
                self.bar.remove_task(task)
            self.bar.add_task(step, total=1)
        self.bar.update(self.bar.task_ids[-1], completed=share)


def moving_bar() -> Progress:
    from rich.console import Console
    from rich.progress import BarColumn, Progress, TaskProgressColumn, TextColumn

    return Progress(
        TextColumn("{task.description}", markup=False),
        BarColumn(),
        TaskProgressColumn(),
        console=Console(stderr=True, highlight=False),
        transient=True,
    )


@contextmanager
def steps() -> Iterator[Steps]:
    """Clears the bar at the end, also after an interruption."""
    found = Steps()
    try:
        yield found
    finally:
        if found.bar is not None:
            found.bar.stop()
