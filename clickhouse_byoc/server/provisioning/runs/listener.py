"""Follows a run: keeps its stages up to date, and passes interrupts on to the engine."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from clickhouse_byoc.operations.deployments.listener import Listener, Operation
from clickhouse_byoc.operations.deployments.progress import Progress
from clickhouse_byoc.operations.redaction import redact
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.infrastructure import RunOperation
from clickhouse_byoc.server.provisioning.stages import (
    PREPARATION,
    Stage,
    Status,
    documents,
    final_stages,
    layer_stages,
)

UPDATE_INTERVAL_S = 1.0


class RunListener(Listener):
    """`stages` is replaced as a whole, so that other threads can read it at any time."""

    def __init__(self, operation: RunOperation, environment: Mapping[str, str]) -> None:
        self.stages: list[dict[str, Any]] = []
        self._operation = operation
        self._environment = environment
        self._known: dict[str, Stage] = {}
        self._step = PREPARATION
        self._interrupt: Callable[[], None] | None = None
        self._is_preview = False
        self._looked_s = 0.0
        self.begin(PREPARATION)

    def begin(self, step: str, message: str = "") -> None:
        """Begins a step outside the engine, and marks the previous one as done."""
        self._set(self._step, Status.READY)
        self._step = step
        self._set(step, Status.IN_PROGRESS, message)

    def restart(self) -> None:
        """Forgets the stages of an attempt before the next one starts."""
        self._known.clear()
        self.begin(PREPARATION)

    def end(self, message: str = "", stages: tuple[Stage, ...] = ()) -> None:
        """Marks the last step as done."""
        self._set(self._step, Status.READY, message, stages)

    def succeed(self) -> None:
        """Drops layers that this deployment does not have."""
        self.stages = [each for each in self.stages if each["status"] != Status.NOT_STARTED]

    def fail(self, problem: str) -> None:
        """Shows the problem where it happened: at a resource, or else at the current step."""
        if not any(stage.status is Status.FAILED for stage in self._known.values()):
            self._set(self._step, Status.FAILED, problem)

    def interrupt(self) -> bool:
        """Lets running operations of the engine finish. Returns whether there is an engine."""
        interrupt = self._interrupt
        if interrupt:
            interrupt()
        return interrupt is not None

    def report(self, text: str) -> None:
        self._set(self._step, Status.IN_PROGRESS, text)

    def started(self, operation: Operation, stack: str, interrupt: Callable[[], None]) -> None:
        self._is_preview = operation.is_preview
        if not self._is_preview:
            self._set(self._step, Status.READY)
        self._interrupt = interrupt

    def progressed(self, progress: Progress, now_s: float) -> None:
        if not self._is_preview and now_s - self._looked_s >= UPDATE_INTERVAL_S:
            self._looked_s = now_s
            self._follow(layer_stages(progress, self._clean))

    def ended(self, progress: Progress, now_s: float) -> None:
        self._interrupt = None
        if not self._is_preview:
            found = layer_stages(progress, self._clean)
            is_whole = progress.closed and not progress.broken and not progress.running
            self._follow(final_stages(found) if is_whole and not progress.failures else found)

    def _set(
        self, name: str, status: Status, message: str = "", stages: tuple[Stage, ...] = ()
    ) -> None:
        stage = Stage(name=name, status=status, message=self._clean(message), stages=stages)
        self._follow({name: stage})

    def _clean(self, text: str) -> str:
        return redact(text, self._environment)

    def _follow(self, changed: Mapping[str, Stage]) -> None:
        self._known.update(changed)
        self.stages = documents(self._operation, self._known, self.stages, now())
