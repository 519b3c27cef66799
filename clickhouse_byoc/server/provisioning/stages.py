"""The progress of a run as a tree of stages: steps of the run, layers of the deployment, and single
cloud resources."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from enum import StrEnum
from typing import Any

from clickhouse_byoc.infra.state_layers import LAYERS, OTHER, Resource
from clickhouse_byoc.operations.deployments.progress import Progress
from clickhouse_byoc.server.database.tables.infrastructure import RunOperation


class Status(StrEnum):
    """As the API names them."""

    NOT_STARTED = "not_started"
    PENDING = "pending"
    WAITING = "waiting"
    IN_PROGRESS = "in_progress"
    READY = "ready"
    FAILED = "failed"


PREPARATION, SERVICES, LEFTOVERS = "preparation", "services", "leftovers"
LAYER_NAMES = tuple(layer.name for layer in LAYERS)
STAGES: Mapping[RunOperation, Sequence[str]] = {
    RunOperation.UP: (PREPARATION, *LAYER_NAMES),
    RunOperation.DESTROY: (PREPARATION, SERVICES, *reversed(LAYER_NAMES), LEFTOVERS),
}


@dataclass(frozen=True, kw_only=True)
class Stage:
    name: str
    status: Status = Status.NOT_STARTED
    message: str = ""
    stages: Sequence[Stage] = field(default=())


def layer_stages(progress: Progress, clean: Callable[[str], str]) -> dict[str, Stage]:
    """A layer is ready when nothing runs in it and a later one has begun. `clean` removes secrets
    from messages."""
    messages = {
        each.resource.urn: clean(each.message) for each in progress.failures if each.resource
    }
    leaves: dict[str, dict[str, Stage]] = {}

    def add(resource: Resource, status: Status, message: str = "") -> None:
        leaf = Stage(name=str(resource), status=status, message=message)
        leaves.setdefault(resource.layer, {})[resource.urn] = leaf

    for done in progress.finished:
        add(done.resource, Status.READY)
    for running in progress.running:
        add(running.resource, Status.IN_PROGRESS, clean(running.status))
    for broken in progress.broken:
        add(broken, Status.FAILED, messages.get(broken.urn, ""))
    newest = max(progress.layers, key=lambda layer: layer.began_s, default=None)
    return {
        name: Stage(
            name=name,
            status=status_of(found.values(), is_last=newest is None or newest.name == name),
            stages=tuple(found.values()),
        )
        for name, found in leaves.items()
    }


def status_of(stages: Iterable[Stage], *, is_last: bool) -> Status:
    statuses = {each.status for each in stages}
    if Status.FAILED in statuses:
        return Status.FAILED
    return Status.IN_PROGRESS if is_last or Status.IN_PROGRESS in statuses else Status.READY


def final_stages(stages: Mapping[str, Stage]) -> dict[str, Stage]:
    """The layers after the engine succeeded."""
    return {
        name: Stage(name=name, status=Status.READY, stages=stage.stages)
        for name, stage in stages.items()
    }


def documents(
    operation: RunOperation, known: Mapping[str, Stage], before: Sequence[Any], moment: datetime
) -> list[dict[str, Any]]:
    """Returns all stages of an operation in the API's format.

    Stages that have not changed since the documents in `before` keep their time.
    """
    names = [*STAGES[operation], *((OTHER,) if OTHER in known else ())]
    stages = [known.get(name, Stage(name=name)) for name in names]
    return [document(stage, found, moment) for stage, found in zip_named(stages, before)]


def document(stage: Stage, before: Mapping[str, Any] | None, moment: datetime) -> dict[str, Any]:
    now: dict[str, Any] = {"name": stage.name, "status": stage.status.value}
    if stage.message:
        now["message"] = stage.message
    same = before is not None and all(
        before.get(name) == now.get(name) for name in ("status", "message")
    )
    now["updatedAt"] = before["updatedAt"] if before and same else instant(moment)
    if stage.stages:
        children = zip_named(stage.stages, before.get("subStages", ()) if before else ())
        return {**now, "subStages": [document(each, found, moment) for each, found in children]}
    return now


def instant(moment: datetime) -> str:
    return moment.astimezone(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def zip_named(
    stages: Sequence[Stage], before: Sequence[Any]
) -> Iterable[tuple[Stage, Mapping[str, Any] | None]]:
    known = {each["name"]: each for each in before}
    return [(stage, known.get(stage.name)) for stage in stages]
