"""Converts failed or planned creates to pending operations, as a killed engine leaves them.

If AWS created the resource but the response was lost, the provider's retry and every later `up`
fail because the resource already exists.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.timestamps import parse_optional_timestamp
from clickhouse_byoc.infra.pending.plan import CREATING, Pending, pending_creates
from clickhouse_byoc.operations.deployments.deployment_state import SECRET_MARK

if TYPE_CHECKING:
    from pulumi.automation import EngineEvent, UpdateSummary
    from pulumi.automation.events import StepEventMetadata, StepEventStateMetadata

CREATES = ("create", "create-replacement")
OBJECTS = "kubernetes:"
UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9"
"""The engine's placeholder for a value that depends on resources not yet created."""
UPDATE, DESTROY = "update", "destroy"
SUCCEEDED = "succeeded"


@dataclass(frozen=True, kw_only=True)
class Create:
    resource: ReadOnlyDocument
    """The resource, in the format of the state."""
    replaces: str = ""
    """The id of the resource that it replaces."""


@dataclass
class FailedCreates:
    """Collects the failed creates from an operation's events."""

    found: list[Create] = field(default_factory=list)

    def __call__(self, event: EngineEvent) -> None:
        if event.res_op_failed_event and (made := create_of(event.res_op_failed_event.metadata)):
            self.found.append(made)


@dataclass
class PlannedCreates:
    """Collects the planned creates that an earlier deployment may have completed. Skips those that
    depend on missing resources, and cluster objects, whose names are unique."""

    found: list[Create] = field(default_factory=list)

    def __call__(self, event: EngineEvent) -> None:
        planned = event.resource_pre_event
        if planned and (made := create_of(planned.metadata)):
            of_cluster = made.resource["type"].startswith(OBJECTS)
            if not of_cluster and not has_unknown(made.resource["inputs"]):
                self.found.append(made)


def has_unknown(value: Any) -> bool:
    if isinstance(value, Mapping):
        return any(has_unknown(item) for item in value.values())
    if isinstance(value, list):
        return any(has_unknown(item) for item in value)
    return bool(value == UNKNOWN)


def create_of(step: StepEventMetadata) -> Create | None:
    if step.op.value not in CREATES or step.new is None or not step.new.custom:
        return None
    return Create(
        resource=resource_made(step.urn, step.new), replaces=step.old.id if step.old else ""
    )


def resource_made(urn: str, made: StepEventStateMetadata) -> dict[str, Any]:
    return {
        "urn": urn,
        "custom": True,
        "type": made.type,
        "inputs": without_secrets(made.inputs or {}),
        "parent": made.parent,
        "provider": made.provider,
        **({"protect": True} if made.protect else {}),
        **({"retainOnDelete": True} if made.retain_on_delete else {}),
    }


def without_secrets(value: Any) -> Any:
    """Removes secrets, since the placeholders in events are not valid in a state."""
    if isinstance(value, Mapping):
        return {key: without_secrets(item) for key, item in value.items() if not is_secret(item)}
    if isinstance(value, list):
        return [without_secrets(item) for item in value if not is_secret(item)]
    return value


def is_secret(value: Any) -> bool:
    return isinstance(value, Mapping) and SECRET_MARK in value


def as_pending(deployment: ReadOnlyDocument, failed: Iterable[Create]) -> dict[str, Any]:
    """The state as if the engine had been killed during these creates. Skips those that the
    provider recorded before it failed."""
    resources: Sequence[ReadOnlyDocument] = deployment.get("resources") or ()
    before = [each["urn"] for each in resources if each.get("id") and not each.get("delete")]
    return {
        **deployment,
        "pending_operations": [
            {"type": CREATING, "resource": {**each.resource, "dependencies": before}}
            for each in failed
            if not is_recorded(each, resources)
        ],
    }


def is_recorded(create: Create, resources: Iterable[ReadOnlyDocument]) -> bool:
    return any(
        each["urn"] == create.resource["urn"]
        and each.get("id", "") != create.replaces
        and not each.get("delete")
        and not each.get("pendingReplacement")
        for each in resources
    )


def creates_to_look_up(pending: ReadOnlyDocument, since: datetime) -> list[Pending]:
    return [replace(each, not_before=since) for each in pending_creates(pending)]


def is_unfinished(history: Iterable[UpdateSummary], deployment: ReadOnlyDocument) -> bool:
    """Returns whether the last deployment failed or is missing from the history."""
    for update in history:
        if update.kind in (UPDATE, DESTROY):
            return update.result != SUCCEEDED
    return bool(deployment.get("resources"))


def not_before(
    history: Iterable[UpdateSummary], deployment: ReadOnlyDocument, otherwise: datetime
) -> datetime:
    """The earliest time at which an unrecorded resource may have been created: after the last
    successful deployment, or the stack's first one. `history` is newest first.
    """
    began = [otherwise]
    for update in history:
        if update.kind == DESTROY or (update.kind == UPDATE and update.result == SUCCEEDED):
            return (update.end_time or update.start_time).replace(tzinfo=UTC)
        if update.kind == UPDATE:
            began.append(update.start_time.replace(tzinfo=UTC))
    recorded = (
        parse_optional_timestamp(each.get("created")) for each in deployment.get("resources") or ()
    )
    return min([*began, *(at for at in recorded if at)])
