"""Estimate how long new replicas take until they serve."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import timedelta
from enum import StrEnum

from clickhouse_byoc.contract.warehouse_data import DataSize, Transfer, WarehouseData

MIB, GIB = 1024**2, 1024**3
START = timedelta(minutes=3)
"""Assumed time for a node, the image and the start of the server."""
MAX_ESTIMATE_S = 10**9


class Method(StrEnum):
    """How a new replica gets its data."""

    COPY = "copy"
    SEED = "seed"
    SHARE = "share"
    """The storage profile keeps one copy for all replicas."""


ASSUMED_BYTES_PER_S = 200 * MIB
ASSUMED_PARTS_PER_S = 7
MIN_TIMED_BYTES = 10 * GIB
MIN_TIMED_PARTS = 500
"""With fewer parts, a replica's time is mostly that of its start, and says nothing about speed."""
MIN_CHANGED_BYTES, MIN_CHANGED_PARTS = 64 * MIB, 100
BYTES_TOLERANCE, PARTS_TOLERANCE = 0.1, 0.25
"""Inserts and merges change the size all the time. A recorded one stays while it is this close."""


@dataclass(frozen=True, kw_only=True)
class Estimate:
    """New replicas start side by side, so their number does not count."""

    seconds: int
    method: Method
    bytes: int
    parts: int
    per_second: float
    """Bytes for a copy, otherwise parts."""
    measured: bool
    """Whether the warehouse has shown that speed. Otherwise it is assumed."""

    @property
    def duration(self) -> timedelta:
        return timedelta(seconds=self.seconds)


def estimate_new_replicas(
    data: WarehouseData, method: Method, assumed_bytes_per_s: int = ASSUMED_BYTES_PER_S
) -> Estimate:
    copies = method is Method.COPY
    last = data.last_copy if copies else data.last_seed
    per_second: float = assumed_bytes_per_s if copies else ASSUMED_PARTS_PER_S
    if last is not None:
        per_second = max(work_of(last.size, method), 1) / max(last.seconds, 1)
    seconds = START.total_seconds() + work_of(data.size, method) / per_second
    return Estimate(
        seconds=min(round(seconds), MAX_ESTIMATE_S),
        method=method,
        bytes=data.size.bytes,
        parts=data.size.parts,
        per_second=per_second,
        measured=last is not None,
    )


def work_of(size: DataSize, method: Method) -> int:
    return size.bytes if method is Method.COPY else size.parts


def needs_new_replicas(*, resized: bool, replicas: int, wanted_replicas: int) -> bool:
    """Removing replicas copies nothing."""
    return resized or wanted_replicas > replicas


def with_size(data: WarehouseData, size: DataSize) -> WarehouseData:
    """Keeps the recorded size while it is close enough for an estimate."""
    known = data.size
    grown, added = abs(size.bytes - known.bytes), abs(size.parts - known.parts)
    bytes_differ = grown > max(known.bytes * BYTES_TOLERANCE, MIN_CHANGED_BYTES)
    parts_differ = added > max(known.parts * PARTS_TOLERANCE, MIN_CHANGED_PARTS)
    return replace(data, size=size) if bytes_differ or parts_differ else data


def with_transfer(data: WarehouseData, transfer: Transfer, method: Method) -> WarehouseData:
    """Keeps the latest transfer that was large enough to show a speed."""
    if data.timed_until is not None and transfer.ended_at <= data.timed_until:
        return data
    data, copies = replace(data, timed_until=transfer.ended_at), method is Method.COPY
    if work_of(transfer.size, method) < (MIN_TIMED_BYTES if copies else MIN_TIMED_PARTS):
        return data
    return replace(data, last_copy=transfer) if copies else replace(data, last_seed=transfer)
