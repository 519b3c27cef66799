"""What the collector may do with a warehouse, and what it records in the status."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.moments import (
    moment_from,
    moment_text,
    optional_moment,
    optional_text,
)

MAX_PROBLEM_LENGTH = 1000
FIGURES = {
    "dataBytes": "data_bytes",
    "storedBytes": "stored_bytes",
    "storedObjects": "stored_objects",
    "sharedBytes": "shared_bytes",
    "restingBytes": "resting_bytes",
    "garbageBytes": "garbage_bytes",
    "garbageObjects": "garbage_objects",
    "missingObjects": "missing_objects",
    "unconfirmedObjects": "unconfirmed_objects",
}


class Garbage(StrEnum):
    """What is done about objects that no replica refers to."""

    REPORT = "report"
    DELETE = "delete"
    IGNORE = "ignore"


@dataclass(frozen=True, kw_only=True)
class Sweep:
    name: str
    objects: int
    size_bytes: int


@dataclass(frozen=True, kw_only=True)
class StorageReport:
    measured_at: datetime
    data_bytes: int = 0
    """Size of one copy: the most that a single volume refers to."""
    stored_bytes: int = 0
    stored_objects: int = 0
    shared_bytes: int = 0
    resting_bytes: int = 0
    """Only volumes without a running server refer to this data, so erased rows may stay in it."""
    resting_since: datetime | None = None
    """When a pass first listed the one of these volumes that has rested longest."""
    garbage_bytes: int = 0
    garbage_objects: int = 0
    missing_objects: int = 0
    unconfirmed_objects: int = 0
    """Objects that were absent in this pass only, which is normal when parts are merged."""
    missing_examples: tuple[str, ...] = ()
    kept_because: str = ""
    """Why nothing is deleted, although the owner allows it."""
    sweep: Sweep | None = None

    def after(self, sweep: Sweep) -> "StorageReport":
        return replace(
            self,
            stored_bytes=self.stored_bytes - sweep.size_bytes,
            stored_objects=self.stored_objects - sweep.objects,
            garbage_bytes=self.garbage_bytes - sweep.size_bytes,
            garbage_objects=self.garbage_objects - sweep.objects,
            sweep=sweep,
        )


@dataclass(frozen=True, kw_only=True)
class Pass:
    started_at: datetime
    volumes: tuple[str, ...]
    """The UIDs of all claims when the pass started."""
    request: str = ""
    lists: tuple[str, ...] = ()
    """The lists are empty until every volume has one."""


@dataclass(frozen=True, kw_only=True)
class StorageStatus:
    report: StorageReport | None = None
    last_sweep: Sweep | None = None
    current: Pass | None = None
    next_at: datetime | None = None
    early: bool = False
    """The next pass comes early: after a failure, or to look again at absent objects."""
    request: str = ""
    """The last request that a pass has answered."""
    problem: str = ""
    lists: tuple[str, ...] = ()
    """The newest list of each volume."""


def recorded_storage(warehouse: Mapping[str, Any]) -> StorageStatus:
    return storage_from((warehouse.get("status") or {}).get("collector"))


def storage_from(document: Mapping[str, Any] | None) -> StorageStatus:
    found = document or {}
    return StorageStatus(
        report=report_from(found["report"]) if found.get("report") else None,
        last_sweep=sweep_from(found.get("lastSweep")),
        current=pass_from(found["pass"]) if found.get("pass") else None,
        next_at=optional_moment(found.get("nextPassAt")),
        early=found.get("early", False),
        request=found.get("request", ""),
        problem=found.get("problem", ""),
        lists=tuple(found.get("lists", ())),
    )


def report_from(found: Mapping[str, Any]) -> StorageReport:
    return StorageReport(
        measured_at=moment_from(found["measuredAt"]),
        resting_since=optional_moment(found.get("restingSince")),
        missing_examples=tuple(found.get("missingExamples", ())),
        kept_because=found.get("keptBecause", ""),
        sweep=sweep_from(found.get("sweep")),
        **{name: found.get(key, 0) for key, name in FIGURES.items()},
    )


def sweep_from(found: Mapping[str, Any] | None) -> Sweep | None:
    if not found:
        return None
    return Sweep(name=found["name"], objects=found["objects"], size_bytes=found["bytes"])


def pass_from(found: Mapping[str, Any]) -> Pass:
    return Pass(
        started_at=moment_from(found["startedAt"]),
        volumes=tuple(found["volumes"]),
        request=found.get("request", ""),
        lists=tuple(found.get("lists", ())),
    )


def storage_document(status: StorageStatus) -> dict[str, Any]:
    """Returns a merge patch, in which None removes a field."""
    return {
        "report": report_document(status.report) if status.report else None,
        "lastSweep": sweep_document(status.last_sweep),
        "pass": pass_document(status.current) if status.current else None,
        "nextPassAt": optional_text(status.next_at),
        "early": status.early,
        "request": status.request,
        "problem": status.problem[:MAX_PROBLEM_LENGTH],
        "lists": list(status.lists),
    }


def report_document(report: StorageReport) -> dict[str, Any]:
    return {
        "measuredAt": moment_text(report.measured_at),
        **{key: getattr(report, name) for key, name in FIGURES.items()},
        "restingSince": optional_text(report.resting_since),
        "missingExamples": list(report.missing_examples),
        "keptBecause": report.kept_because,
        **({"sweep": sweep_document(report.sweep)} if report.sweep else {}),
    }


def sweep_document(sweep: Sweep | None) -> dict[str, Any] | None:
    if sweep is None:
        return None
    return {"name": sweep.name, "objects": sweep.objects, "bytes": sweep.size_bytes}


def pass_document(current: Pass) -> dict[str, Any]:
    return {
        "startedAt": moment_text(current.started_at),
        "volumes": list(current.volumes),
        "request": current.request,
        "lists": list(current.lists),
    }
