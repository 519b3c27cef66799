"""The progress of copying replicas, in words."""

from __future__ import annotations

from collections.abc import Sequence

from clickhouse_byoc.contract.service_status import CopyStatus
from clickhouse_byoc.operations.backups.view import format_bytes

COPIED_SEPARATOR = "; copied "
"""Precedes the progress at the end of a state, which changes with every measurement."""
MIN_REPORTED_STALL_S = 60


def describe_slowest(copies: Sequence[CopyStatus]) -> str:
    """Returns a suffix for the state, or "" if nothing is being copied."""
    slowest = max(copies, key=lambda copy: copy.total_bytes - copy.bytes, default=None)
    return COPIED_SEPARATOR + describe_copy(slowest) if slowest else ""


def describe_copy(copy: CopyStatus) -> str:
    """Returns, for example: 2.5 TiB of 10.0 TiB (25 %), 120.0 MiB/s, about 18 h 12 min left."""
    share = 100 * copy.bytes // copy.total_bytes if copy.total_bytes else 100
    parts = [f"{format_bytes(copy.bytes)} of {format_bytes(copy.total_bytes)} ({share} %)"]
    if copy.tables < copy.total_tables:
        parts.append(f"{copy.tables} of {copy.total_tables} tables")
    if copy.stopped_seconds >= MIN_REPORTED_STALL_S:
        return ", ".join([*parts, f"no progress for {rough_duration(copy.stopped_seconds)}"])
    if copy.bytes_per_second:
        parts.append(f"{format_bytes(copy.bytes_per_second)}/s")
    if copy.remaining_seconds is not None:
        parts.append(f"about {rough_duration(copy.remaining_seconds)} left")
    return ", ".join(parts)


def rough_duration(seconds: int) -> str:
    hours, minutes = divmod(seconds // 60, 60)
    if hours:
        return f"{hours} h {minutes:02} min"
    return f"{minutes} min" if minutes else f"{seconds} s"


def active_copies(copies: Sequence[CopyStatus]) -> tuple[CopyStatus, ...]:
    return tuple(copy for copy in copies if not copy.stopped_seconds)
