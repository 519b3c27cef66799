"""Runs one operation of the engine on a stack."""

from __future__ import annotations

import queue
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.deployments.events import Diagnostic, Fact, Severity, fact_of
from clickhouse_byoc.operations.deployments.ignored_changes import Ignored
from clickhouse_byoc.operations.deployments.listener import Listener, Operation
from clickhouse_byoc.operations.deployments.progress import Progress
from clickhouse_byoc.operations.deployments.wording import Tense

if TYPE_CHECKING:
    from pulumi.automation import EngineEvent, OutputMap

FRAME_S = 0.125


UP = Operation(name="up", method="up", tense=Tense.DONE)
PREVIEW = Operation(name="preview", method="preview", tense=Tense.PLANNED)
PLAN_OF_UP = Operation(name="up", method="preview", tense=Tense.PLANNED)
REFRESH = Operation(name="refresh", method="refresh", tense=Tense.DRIFT)
PREVIEW_REFRESH = Operation(name="refresh", method="preview_refresh", tense=Tense.DRIFT)
DESTROY = Operation(name="destroy", method="destroy", tense=Tense.DONE)
PREVIEW_DESTROY = Operation(name="destroy", method="preview_destroy", tense=Tense.PLANNED)


class Result(StrEnum):
    SUCCEEDED = "succeeded"
    FAILED = "failed"
    CANCELLED = "cancelled"


@dataclass(frozen=True, kw_only=True)
class Outcome:
    operation: Operation
    stack: str
    result: Result
    progress: Progress
    seconds: float
    error: Exception | None = None
    outputs: Mapping[str, Any] = field(default_factory=dict)

    @property
    def ok(self) -> bool:
        return self.result is Result.SUCCEEDED


def run(
    operation: Operation,
    deployment: Deployment,
    arguments: Mapping[str, Any],
    listener: Listener,
    watch: Callable[[EngineEvent], object] | None = None,
    ignored: Ignored | None = None,
) -> Outcome:
    """Runs the engine and reports to `listener`. A failure is returned in the outcome, not raised.

    `watch` receives every event in the calling thread. Changes to `ignored` properties are not
    counted.
    """
    started_s = time.monotonic()
    call = Call(operation, deployment, arguments, watch)
    progress = Progress(ignored)
    told = 0
    listener.started(operation, deployment.name, call.interrupt)
    try:
        call.start()
        while call.is_alive():
            call.join(FRAME_S)
            if call.interrupts > told:
                told = call.interrupts
                listener.interrupted(told, progress.running)
            now_s = time.monotonic()
            call.drain(progress, now_s)
            listener.progressed(progress, now_s)
        call.drain(progress, time.monotonic())
    finally:
        listener.ended(progress, time.monotonic())
    return call.outcome(progress, time.monotonic() - started_s)


class Call(threading.Thread):
    """Runs the blocking Automation API call and queues its events for the main thread."""

    def __init__(
        self,
        operation: Operation,
        deployment: Deployment,
        arguments: Mapping[str, Any],
        watch: Callable[[EngineEvent], object] | None = None,
    ) -> None:
        super().__init__(name=operation.name, daemon=True)
        self.interrupts = 0
        self._operation = operation
        self._deployment = deployment
        self._arguments = dict(arguments)
        self._watch = watch
        self._events: queue.SimpleQueue[EngineEvent] = queue.SimpleQueue()
        self._error: Exception | None = None
        self._answer: Any = None

    def run(self) -> None:
        method = getattr(self._deployment.stack, self._operation.method)
        if self._operation.name == DESTROY.name:
            self._deployment.engine.excluded_from_destroy = self._arguments.pop("exclude", ())
        try:
            self._answer = method(on_event=self._events.put, color="never", **self._arguments)
        except Exception as error:
            self._error = error  # part of the outcome

    def drain(self, progress: Progress, now_s: float) -> None:
        while True:
            try:
                event = self._events.get_nowait()
            except queue.Empty:
                return
            if self._watch:
                self._watch(event)
            fact = fact_of(event)
            if fact is not None and not (self.interrupts and is_aside(fact)):
                progress.take(fact, now_s)

    def interrupt(self) -> None:
        self.interrupts += 1
        self._deployment.engine.interrupt()

    def outcome(self, progress: Progress, seconds: float) -> Outcome:
        result = Result.FAILED if self._error else Result.SUCCEEDED
        if self._error and self.interrupts:
            result = Result.CANCELLED
        outputs = getattr(self._answer, "outputs", None) or {}
        return Outcome(
            operation=self._operation,
            stack=self._deployment.name,
            result=result,
            progress=progress,
            seconds=seconds,
            error=self._error,
            outputs=shown_outputs(outputs),
        )


def shown_outputs(outputs: OutputMap) -> dict[str, Any]:
    return {name: "[secret]" if each.secret else each.value for name, each in outputs.items()}


def is_aside(fact: Fact) -> bool:
    """After an interrupt, the program prints only its own stack trace."""
    return isinstance(fact, Diagnostic) and fact.severity is not Severity.ERROR
