"""Shows operations on a deployment in a terminal, prompts the user, and handles Ctrl-C."""

from __future__ import annotations

import signal
import time
from collections.abc import Callable, Sequence
from types import FrameType
from typing import Any

from clickhouse_byoc.cli.confirmation import confirm
from clickhouse_byoc.cli.deployments.live_view import ProgressView, doing, view_for
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.operations.deployments.listener import Listener, Operation
from clickhouse_byoc.operations.deployments.progress import Progress, Running

SIGNALS = [each for each in signal.Signals if each.name in ("SIGINT", "SIGTERM", "SIGHUP")]
"""Windows has no SIGHUP."""
MAX_NAMED = 5
TITLES = {
    "up": "Deploying",
    "preview": "Planning",
    "refresh": "Refreshing",
    "preview_refresh": "Checking for drift in",
    "destroy": "Destroying",
    "preview_destroy": "Planning the deletion of",
}


class Terminal(Listener):
    def __init__(self, *, ask: bool = False) -> None:
        self._ask = ask
        self._view: ProgressView | None = None
        self._handlers: dict[signal.Signals, Any] = {}

    def tell(self, text: str) -> None:
        say(text)

    def agree(self, question: str) -> None:
        if self._ask:
            confirm(question)

    def started(self, operation: Operation, stack: str, interrupt: Callable[[], None]) -> None:
        """Signals that would end this process now interrupt the engine."""

        def handle(_number: int, _frame: FrameType | None) -> None:
            interrupt()

        title = f"{TITLES[operation.method]} {stack}"
        self._view = view_for(title, operation.tense, time.monotonic())
        self._handlers = {number: signal.signal(number, handle) for number in SIGNALS}

    def progressed(self, progress: Progress, now_s: float) -> None:
        if self._view:
            self._view.show(progress, now_s)

    def interrupted(self, count: int, running: Sequence[Running]) -> None:
        for line in advice(count, running):
            if self._view:
                self._view.note(line)

    def ended(self, progress: Progress, now_s: float) -> None:
        if self._view:
            self._view.close(progress, now_s)
        for number, handler in self._handlers.items():
            signal.signal(number, handler)


def advice(count: int, running: Sequence[Running]) -> list[str]:
    if count > 1:
        return ["Interrupted again. Stopping the engine immediately."]
    more = len(running) - MAX_NAMED
    return [
        "Interrupted. The engine finishes running operations and starts no new ones.",
        *(f"  running: {doing(each)}" for each in running[:MAX_NAMED]),
        *([f"  and {more} more"] if more > 0 else ()),
        "Interrupt again to stop immediately. The state of these resources will then be unknown.",
    ]
