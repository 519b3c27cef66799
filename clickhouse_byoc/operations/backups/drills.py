"""Unattended drills, and the result of the last drill of a warehouse.

All state is in the cluster, so any process can finish a drill that another one has started.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum

from pydantic import BaseModel, ValidationError

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.names import DRILL_OF, LAST_DRILL
from clickhouse_byoc.contract.restore import RestorePhase, RestoreReason
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.errors import AlreadyExistsError, NotFoundError, OperationError
from clickhouse_byoc.operations.backups.backups import Backups, Source
from clickhouse_byoc.operations.backups.view import restore_view
from clickhouse_byoc.operations.cluster import WAREHOUSE
from clickhouse_byoc.operations.existing_objects import existing_object

DRILL_TIMEOUT = timedelta(hours=24)
"""A drill that cannot end, for example without nodes, must not cost money forever."""


class DrillState(StrEnum):
    IN_PROGRESS = "in_progress"
    PASSED = "passed"
    UNVERIFIED = "unverified"
    """Restored, but the backup has no statistics to compare with."""
    FAILED = "failed"


class Drill(BaseModel, frozen=True):
    state: DrillState
    backup: str
    step: str = ""
    """While it runs: `replicas`, then the stage of the restore."""
    message: str = ""
    started_at: datetime
    finished_at: datetime | None = None
    tables: int = 0
    differing: tuple[str, ...] = ()
    not_restored: tuple[str, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Drills:
    backups: Backups

    def start(self, origin: str, backup: str | None) -> ReadOnlyDocument:
        """Returns the temporary warehouse. Its name is fixed, so a warehouse has one at a time."""
        cluster, namespace = self.backups.cluster, self.backups.namespace
        name = drill_name(existing_object(cluster, WAREHOUSE, origin, namespace))
        if found := cluster.find(WAREHOUSE, name, namespace):
            doing = "is still being deleted" if is_deleting(found) else "is running"
            raise AlreadyExistsError(f"Another drill of {origin} {doing}.", "Wait for its end.")
        if backup is None:
            self.backups.refuse_without_good_one(origin)
        source = Source(backup=backup, warehouse=None if backup else origin)
        self.backups.drill(source, origin, name, annotations={DRILL_OF: origin})
        return cluster.get(WAREHOUSE, name, namespace)

    def finish(self, name: str, now: datetime) -> None:
        """Records the result of a drill that has ended, then deletes the copy. Safe to repeat."""
        found = self.backups.cluster.find(WAREHOUSE, name, self.backups.namespace)
        if found is not None and is_due(found, now):
            self.record(origin_of(found), name, now)
            self.backups.delete_drill(name)

    def cancel(self, origin: ReadOnlyDocument) -> None:
        """The result of the previous drill stays."""
        name = drill_name(origin)
        found = self.backups.cluster.find(WAREHOUSE, name, self.backups.namespace)
        if found is None or not origin_of(found) or is_deleting(found):
            raise OperationError(f"No drill of {origin['metadata']['name']} is running.")
        self.backups.delete_drill(name)

    def record(self, origin: str, name: str, now: datetime) -> None:
        """Notes the result on the original, if the drill has one and the original still exists."""
        cluster, namespace = self.backups.cluster, self.backups.namespace
        with suppress(NotFoundError):
            drill = drill_from(cluster.get(WAREHOUSE, name, namespace), now)
            if drill.state is not DrillState.IN_PROGRESS:
                noted = {"metadata": {"annotations": {LAST_DRILL: drill.model_dump_json()}}}
                cluster.patch(WAREHOUSE, origin, namespace, noted)


def drill_name(origin: ReadOnlyDocument) -> str:
    return f"drill-{origin['metadata']['uid'][:8]}"


def origin_of(warehouse: ReadOnlyDocument) -> str:
    """Returns the original of an unattended drill's copy, or "" for any other warehouse."""
    origin: str = (warehouse["metadata"].get("annotations") or {}).get(DRILL_OF, "")
    return origin if origin and restore_view(warehouse).drill else ""


def is_deleting(warehouse: ReadOnlyDocument) -> bool:
    return "deletionTimestamp" in warehouse["metadata"]


def is_unattended(warehouse: ReadOnlyDocument) -> bool:
    return bool(origin_of(warehouse)) and not is_deleting(warehouse)


def is_due(warehouse: ReadOnlyDocument, now: datetime) -> bool:
    return (
        is_unattended(warehouse) and drill_from(warehouse, now).state is not DrillState.IN_PROGRESS
    )


def drill_from(copy: ReadOnlyDocument, now: datetime) -> Drill:
    view, started_at = restore_view(copy), parse_timestamp(copy["metadata"]["creationTimestamp"])
    state, message = DrillState.IN_PROGRESS, view.message
    if view.phase == RestorePhase.FAILED or view.differing:
        state = DrillState.FAILED
    elif view.phase == RestorePhase.DONE:
        compared = view.reason != RestoreReason.NOT_COMPARED
        state = DrillState.PASSED if compared else DrillState.UNVERIFIED
    elif now - started_at >= DRILL_TIMEOUT:
        hours = DRILL_TIMEOUT // timedelta(hours=1)
        state = DrillState.FAILED
        message = f"it did not end within {hours} hours: {message or view.phase}"
    runs = state is DrillState.IN_PROGRESS
    return Drill(
        state=state,
        backup=view.backup,
        step=(view.step or "replicas") if runs else "",
        message=message,
        started_at=started_at,
        finished_at=None if runs else view.finished_at or now,
        tables=view.tables,
        differing=view.differing,
        not_restored=view.not_restored,
    )


def last_drill(origin: ReadOnlyDocument) -> Drill | None:
    """Returns None if the annotation is missing or invalid, since anybody can edit it."""
    try:
        noted = (origin["metadata"].get("annotations") or {}).get(LAST_DRILL, "")
        return Drill.model_validate_json(noted)
    except ValidationError:
        return None
