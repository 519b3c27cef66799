"""Tracks a running operation: layers, changes, running steps and failures."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field

from clickhouse_byoc.contract.declared.lines import KEY_LINE
from clickhouse_byoc.infra.state_layers import ORDER, Resource
from clickhouse_byoc.operations.deployments.events import (
    Change,
    Diagnostic,
    EngineFinished,
    Fact,
    Severity,
    StepFailed,
    StepFinished,
    StepStarted,
)
from clickhouse_byoc.operations.deployments.ignored_changes import Ignored, all_ignored
from clickhouse_byoc.operations.deployments.plan_violations import (
    PlanViolation,
)

EMPTY_WORDS = ("update failed", "preview failed", "refresh failed", "destroy failed")

READ_ONLY_OPERATIONS = ("same", "read", "refresh")


@dataclass(kw_only=True)
class Running:
    resource: Resource
    operation: str
    since_s: float
    status: str = ""


@dataclass(frozen=True, kw_only=True)
class Changed:
    resource: Resource
    change: Change
    properties: tuple[str, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Failure:
    message: str
    resource: Resource | None = None
    violation: PlanViolation | None = None


@dataclass(kw_only=True)
class LayerProgress:
    name: str
    began_s: float
    last_s: float
    counts: Counter[Change] = field(default_factory=Counter)
    running: dict[str, Running] = field(default_factory=dict)
    failed: bool = False

    @property
    def seconds(self) -> float:
        return self.last_s - self.began_s

    @property
    def changes(self) -> int:
        return sum(count for change, count in self.counts.items() if change is not Change.SAME)


class Progress:
    """Takes facts in the engine's order. `now_s` comes from a monotonic clock.

    A change that affects only `ignored` properties does not count.
    """

    def __init__(self, ignored: Ignored | None = None) -> None:
        self._ignored = ignored or {}
        self._layers: dict[str, LayerProgress] = {}
        self._changed: dict[tuple[str, Change], Changed] = {}
        self._failures: list[Failure] = []
        self.broken: list[Resource] = []
        self.warnings: list[str] = []
        self.notes: list[str] = []
        self.key_changes: dict[str, list[str]] = {}
        """The changed keys of each warehouse and service, such as `service reports`."""
        self.maybe_corrupt = False
        self.closed = False

    def take(self, fact: Fact, now_s: float) -> None:
        match fact:
            case StepStarted(resource=resource, operation=operation):
                self._begin(resource, operation, now_s)
            case StepFinished(resource=resource, properties=properties):
                self._end(resource, self._change(fact), properties, now_s)
            case StepFailed(resource=resource):
                self._fail(resource, now_s)
            case Diagnostic():
                self._add_diagnostic(fact)
            case EngineFinished(maybe_corrupt=corrupt):
                self.maybe_corrupt, self.closed = corrupt, True

    def add_deletion(self, resource: Resource, now_s: float) -> None:
        """Records a deletion that the engine had to omit from its plan and may call unchanged."""
        self._end(resource, Change.DELETE, (), now_s)

    def _begin(self, resource: Resource, operation: str, now_s: float) -> None:
        if resource.counts:
            running = Running(resource=resource, operation=operation, since_s=now_s)
            self._layer(resource.layer, now_s).running[resource.urn] = running

    def _change(self, ended: StepFinished) -> Change | None:
        ignored = self._ignored.get(ended.resource.urn, ())
        if ended.change is Change.UPDATE and all_ignored(ended.paths, ignored):
            return Change.SAME
        return ended.change

    def _end(
        self,
        resource: Resource,
        change: Change | None,
        properties: tuple[str, ...],
        now_s: float,
    ) -> None:
        if not resource.counts:
            return
        layer = self._layer(resource.layer, now_s)
        layer.running.pop(resource.urn, None)
        if change is None or (resource.urn, change) in self._changed:
            return  # a step of a replacement, or a component that repeats its outputs
        if change is Change.DELETE and (resource.urn, Change.SAME) in self._changed:
            del self._changed[resource.urn, Change.SAME]
            layer.counts -= Counter([Change.SAME])  # a destroy that runs the program reports both
        done = Changed(resource=resource, change=change, properties=properties)
        self._changed[resource.urn, change] = done
        layer.counts[change] += 1

    def _fail(self, resource: Resource, now_s: float) -> None:
        if not resource.counts:
            return
        layer = self._layer(resource.layer, now_s)
        layer.running.pop(resource.urn, None)
        layer.failed = True
        self.broken.append(resource)

    def _add_diagnostic(self, said: Diagnostic) -> None:
        if said.severity is Severity.STATUS:
            if said.resource and (running := self._find_running(said.resource)):
                running.status = said.message.splitlines()[0]
        elif said.severity is Severity.ERROR:
            self._failures.append(
                Failure(message=said.message, resource=said.resource, violation=said.violation)
            )
        elif said.severity is Severity.WARNING:
            text = f"{said.resource}: {said.message}" if said.resource else said.message
            if text not in self.warnings:
                self.warnings.append(text)
        elif found := KEY_LINE.fullmatch(said.message):
            self.key_changes.setdefault(found[1], []).append(found[2])
        else:
            self.notes.append(said.message)

    def _find_running(self, resource: Resource) -> Running | None:
        layer = self._layers.get(resource.layer)
        return layer.running.get(resource.urn) if layer else None

    def _layer(self, name: str, now_s: float) -> LayerProgress:
        layer = self._layers.setdefault(name, LayerProgress(name=name, began_s=now_s, last_s=now_s))
        layer.last_s = now_s
        return layer

    @property
    def layers(self) -> list[LayerProgress]:
        return [self._layers[name] for name in ORDER if name in self._layers]

    @property
    def running(self) -> list[Running]:
        everything = [each for layer in self.layers for each in layer.running.values()]
        return sorted(everything, key=lambda each: each.since_s)

    @property
    def unknown(self) -> list[Resource]:
        """Resources that were changing when the engine stopped without a final event, and those
        that it reports as uncertain."""
        lost = self.broken if self.maybe_corrupt else []
        if self.closed:
            return list(lost)
        changing = [
            each.resource for each in self.running if each.operation not in READ_ONLY_OPERATIONS
        ]
        return [*lost, *changing]

    @property
    def finished(self) -> list[Changed]:
        """Includes unchanged resources."""
        return list(self._changed.values())

    @property
    def changed(self) -> list[Changed]:
        return [each for each in self._changed.values() if each.change is not Change.SAME]

    @property
    def counts(self) -> Counter[Change]:
        return sum((layer.counts for layer in self.layers), Counter[Change]())

    @property
    def failures(self) -> list[Failure]:
        """Omits the uninformative message that the engine adds to each failure."""
        telling = [each for each in self._failures if each.message not in EMPTY_WORDS]
        return telling or self._failures
