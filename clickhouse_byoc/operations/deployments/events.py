"""Reduces the engine's event stream to what users need to follow."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING

from clickhouse_byoc.infra.state_layers import Resource, resource_of
from clickhouse_byoc.operations.deployments.plan_violations import (
    PlanViolation,
    find_violation,
)

if TYPE_CHECKING:
    from pulumi.automation.events import EngineEvent, StepEventMetadata


class Change(StrEnum):
    CREATE = "create"
    UPDATE = "update"
    REPLACE = "replace"
    DELETE = "delete"
    SAME = "same"


CHANGE_BY_OPERATION: Mapping[str, Change] = {
    "create": Change.CREATE,
    "import": Change.CREATE,
    "update": Change.UPDATE,
    "replace": Change.REPLACE,
    "import-replacement": Change.REPLACE,
    "delete": Change.DELETE,
    "discard": Change.DELETE,
    "same": Change.SAME,
    "read": Change.SAME,
}
"""Engine operations that count as a change. The others are steps of a replacement."""

WATCHED_OUTPUTS = ("certificateAuthority",)
"""The cloud changes these by itself, and the stack stops working unless it follows."""

ANSI = re.compile(r"\x1b\[[0-9;]*[A-Za-z]|<\{%[^%]*%\}>")
NOISE = re.compile(r"using pulumi-[\w-]+ from \$PATH at ")


@dataclass(frozen=True, kw_only=True)
class StepStarted:
    resource: Resource
    operation: str


@dataclass(frozen=True, kw_only=True)
class StepFinished:
    resource: Resource
    operation: str
    properties: tuple[str, ...] = ()
    paths: tuple[str, ...] = ()
    """Paths of the changed properties, if the provider reports them."""

    @property
    def change(self) -> Change | None:
        return CHANGE_BY_OPERATION.get(self.operation)


@dataclass(frozen=True, kw_only=True)
class StepFailed:
    resource: Resource
    operation: str


class Severity(StrEnum):
    STATUS = "status"
    INFO = "info"
    WARNING = "warning"
    ERROR = "error"


@dataclass(frozen=True, kw_only=True)
class Diagnostic:
    severity: Severity
    message: str
    resource: Resource | None = None
    violation: PlanViolation | None = None


@dataclass(frozen=True, kw_only=True)
class EngineFinished:
    """The engine's final event."""

    maybe_corrupt: bool = False


Fact = StepStarted | StepFinished | StepFailed | Diagnostic | EngineFinished


def fact_of(event: EngineEvent) -> Fact | None:
    if event.resource_pre_event:
        return step_started(event.resource_pre_event.metadata)
    if event.res_outputs_event:
        return step_finished(event.res_outputs_event.metadata)
    if event.res_op_failed_event:
        metadata = event.res_op_failed_event.metadata
        return StepFailed(resource=resource_of(metadata.urn), operation=operation(metadata))
    if event.diagnostic_event:
        diagnostic = event.diagnostic_event
        return diagnostic_of(
            diagnostic.severity,
            diagnostic.message,
            urn=diagnostic.urn,
            status=bool(diagnostic.ephemeral),
        )
    if event.policy_event:
        policy = event.policy_event
        mandatory = policy.enforcement_level == "mandatory"
        text = f"policy {policy.policy_name}: {policy.message}"
        severity = Severity.ERROR if mandatory else Severity.WARNING
        return diagnostic_of(severity, text, urn=policy.resource_urn)
    if event.summary_event:
        return EngineFinished(maybe_corrupt=event.summary_event.maybe_corrupt)
    return None


def step_started(metadata: StepEventMetadata) -> StepStarted:
    return StepStarted(resource=resource_of(metadata.urn), operation=operation(metadata))


def step_finished(metadata: StepEventMetadata) -> StepFinished:
    outputs = changed_outputs(metadata)
    return StepFinished(
        resource=resource_of(metadata.urn),
        operation="update" if outputs else operation(metadata),
        properties=(*(metadata.diffs or ()), *outputs),
        paths=(*(metadata.detailed_diff or metadata.diffs or ()), *outputs),
    )


def changed_outputs(metadata: StepEventMetadata) -> list[str]:
    """A refresh calls a resource unchanged if only its outputs differ."""
    if operation(metadata) not in ("same", "refresh") or not (metadata.old and metadata.new):
        return []
    old, new = metadata.old.outputs or {}, metadata.new.outputs or {}
    return [key for key in WATCHED_OUTPUTS if key in old and new.get(key, old[key]) != old[key]]


def operation(metadata: StepEventMetadata) -> str:
    return str(metadata.op.value)


def diagnostic_of(
    severity: str, message: str, *, urn: str | None, status: bool = False
) -> Diagnostic | None:
    """Drops noise, and debug messages because they contain whole properties, including secrets."""
    text = ANSI.sub("", message).strip()
    if severity == "debug" or not text or NOISE.match(text):
        return None
    kind = Severity(severity) if severity in set(Severity) else Severity.INFO
    if status:
        kind = Severity.STATUS
    if violation := find_violation(text):
        text, urn = str(violation), violation.urn or urn
    resource = resource_of(urn) if urn else None
    return Diagnostic(severity=kind, message=text, resource=resource, violation=violation)
