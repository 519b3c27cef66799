"""What the collector may do with a warehouse, and what it records in the status."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Annotated, Any

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.schemas.fields import Field
from clickhouse_byoc.contract.schemas.records import read, read_fields, write

MAX_PROBLEM_LENGTH = 1000


class Garbage(StrEnum):
    """What is done about objects that no replica refers to."""

    REPORT = "report"
    DELETE = "delete"
    IGNORE = "ignore"


@dataclass(frozen=True, kw_only=True)
class Sweep:
    name: Annotated[str, Field("Name of its record, with which it can be undone.")]
    objects: Annotated[int, Field("Number of deleted objects.")]
    size_bytes: Annotated[int, Field("Their size.", key="bytes")]


@dataclass(frozen=True, kw_only=True)
class StorageReport:
    measured_at: Annotated[datetime, Field("Start time of that pass.")]
    data_bytes: Annotated[
        int, Field("One copy of the data: the most that a single volume refers to.")
    ] = 0
    stored_bytes: Annotated[
        int, Field("Bytes in the data bucket, without deleted objects that it keeps.")
    ] = 0
    stored_objects: Annotated[int, Field("Number of objects in the data bucket.")] = 0
    shared_bytes: Annotated[int, Field("Bytes that more than one volume refers to.")] = 0
    resting_bytes: Annotated[
        int, Field("Bytes that only sleeping, stopped or retained volumes refer to.")
    ] = 0
    """Erased rows may stay in this data."""
    resting_since: Annotated[
        datetime | None, Field("Time since which one of those volumes has rested, at least.")
    ] = None
    garbage_bytes: Annotated[int, Field("Bytes that no volume refers to.")] = 0
    garbage_objects: Annotated[int, Field("Number of objects that no volume refers to.")] = 0
    missing_objects: Annotated[
        int, Field("Number of referenced objects that two passes did not find.")
    ] = 0
    unconfirmed_objects: Annotated[
        int, Field("Number of those that only this pass did not find.")
    ] = 0
    """That is normal when parts are merged."""
    missing_examples: Annotated[tuple[str, ...], Field("Keys of some missing objects.")] = ()
    kept_because: Annotated[str, Field("Why nothing is deleted, although the spec allows it.")] = ""
    sweep: Sweep | None = None
    """Only the message of the collector's pod has this. The status has it as `last_sweep`."""

    @property
    def copies(self) -> float | None:
        """The bytes in use against one copy of the data; None without data."""
        return (
            (self.stored_bytes - self.garbage_bytes) / self.data_bytes if self.data_bytes else None
        )

    def describe_copies(self) -> str:
        return f"{self.copies:.2f} copies" if self.copies else "no data"

    @property
    def surplus_bytes(self) -> int:
        """The bytes in use beyond one copy, which `byoc warehouse consolidate` frees."""
        return max(self.stored_bytes - self.garbage_bytes - self.data_bytes, 0)

    def after(self, sweep: Sweep) -> StorageReport:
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
    started_at: Annotated[datetime, Field("Start time.")]
    volumes: Annotated[
        tuple[str, ...], Field("UIDs of the claims. The pass starts again if they change.")
    ]
    request: Annotated[str, Field("Value of the annotation when it started.")] = ""
    lists: Annotated[
        tuple[str, ...], Field("The lists to compare, once every volume has one.")
    ] = ()


@dataclass(frozen=True, kw_only=True)
class StorageStatus:
    report: Annotated[StorageReport | None, Field("Figures of the last complete pass.")] = None
    last_sweep: Annotated[Sweep | None, Field("The last pass that deleted objects.")] = None
    current: Annotated[Pass | None, Field("The running pass.", key="pass")] = None
    next_at: Annotated[datetime | None, Field("Time of the next pass.", key="nextPassAt")] = None
    early: Annotated[
        bool, Field("Whether it comes early, after a failure or to confirm missing objects.")
    ] = False
    request: Annotated[str, Field("The last value of the annotation that a pass has answered.")] = (
        ""
    )
    problem: Annotated[
        str,
        Field("Why the last pass failed, or what the next one waits for.", cut=MAX_PROBLEM_LENGTH),
    ] = ""
    lists: Annotated[tuple[str, ...], Field("The newest list of each volume.")] = ()


def recorded_storage(warehouse: Mapping[str, Any]) -> StorageStatus:
    return read(StorageStatus, (warehouse.get("status") or {}).get("collector"))


def report_document(report: StorageReport) -> Document:
    """Returns the message with which the collector's pod ends."""
    return write(report) | ({"sweep": write(report.sweep)} if report.sweep else {})


def report_from(message: ReadOnlyDocument) -> StorageReport:
    sweep = read(Sweep, message["sweep"]) if message.get("sweep") else None
    return StorageReport(**read_fields(StorageReport, message), sweep=sweep)
