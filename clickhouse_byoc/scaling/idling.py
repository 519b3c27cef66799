"""Decide whether a service may go to sleep. Waking needs no decision: any client wakes it."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum

MAX_PARTS_ASLEEP = 10_000
ADAPTIVE_TIMEOUTS = (
    (timedelta(minutes=15), timedelta(0)),
    (timedelta(minutes=30), timedelta(minutes=15)),
    (timedelta(minutes=60), timedelta(minutes=30)),
)
"""Pairs of (last start took less than, wait at least)."""
MAX_ADAPTIVE_TIMEOUT = timedelta(minutes=60)


class Awake(StrEnum):
    """Why a service stays awake. None instead means that it may sleep."""

    IDLING_OFF = "IdlingOff"
    PRIMARY_OF_SECONDARIES = "PrimaryOfSecondaries"
    PIPE_RUNNING = "PipeRunning"
    OPERATION_IN_FLIGHT = "OperationInFlight"
    BACKUP_RUNNING = "BackupRunning"
    HELD_CONNECTIONS = "HeldConnections"
    QUERIES_RUNNING = "QueriesRunning"
    RECENT_QUERY = "RecentQuery"
    MANY_PARTS = "ManyParts"
    MERGES_RUNNING = "MergesRunning"
    UNKNOWN = "Unknown"


@dataclass(frozen=True, kw_only=True)
class Activity:
    """Current activity of a service. Only user queries count, not those of the operator, probes and
    exporters.

    `merges` counts merges and mutations on the replicas of this service, including those for other
    services. None means unknown.
    """

    is_primary: bool
    is_read_only: bool
    secondaries: int
    idling_enabled: bool
    idle_after: timedelta
    last_start_took: timedelta
    operation_in_flight: bool
    backup_running: bool
    held_connections: int
    running_queries: int | None
    last_query_at: datetime | None
    parts: int | None
    merges: int | None
    pipe_running: bool = False
    asked_to_sleep_at: datetime | None = None
    """A user asked the service to sleep without waiting for the timeout. A later query cancels
    that."""


def stays_awake(
    seen: Activity, now: datetime, *, primary_sleeps_alone: bool = True
) -> Awake | None:
    """Return the first reason to stay awake, or None.

    `primary_sleeps_alone`: replicas fetch parts from a running peer, so a primary with secondaries
    stays up. Only shared storage can relax this.
    """
    if not seen.idling_enabled:
        return Awake.IDLING_OFF
    if primary_sleeps_alone and seen.is_primary and seen.secondaries:
        return Awake.PRIMARY_OF_SECONDARIES
    if seen.pipe_running:
        return Awake.PIPE_RUNNING
    if seen.operation_in_flight:
        return Awake.OPERATION_IN_FLIGHT
    if seen.backup_running:
        return Awake.BACKUP_RUNNING
    if seen.held_connections:
        return Awake.HELD_CONNECTIONS
    if seen.running_queries is None or seen.last_query_at is None:
        return Awake.UNKNOWN
    if seen.running_queries:
        return Awake.QUERIES_RUNNING
    if not quiet_for_long(seen.last_query_at, seen, now):
        return Awake.RECENT_QUERY
    return None if seen.is_read_only else busy_in_background(seen)


def quiet_for_long(last_query_at: datetime, seen: Activity, now: datetime) -> bool:
    if seen.asked_to_sleep_at is not None and last_query_at <= seen.asked_to_sleep_at:
        return True
    return now - last_query_at >= idle_timeout(seen.idle_after, seen.last_start_took)


def busy_in_background(seen: Activity) -> Awake | None:
    """Read-write services finish their merges first, and do not sleep while they have many
    parts."""
    if seen.parts is None or seen.merges is None:
        return Awake.UNKNOWN
    if seen.parts > MAX_PARTS_ASLEEP:
        return Awake.MANY_PARTS
    return Awake.MERGES_RUNNING if seen.merges else None


def idle_timeout(configured: timedelta, last_start_took: timedelta) -> timedelta:
    """Services that start slowly wait longer before sleeping, and never less than configured."""
    for shorter_than, at_least in ADAPTIVE_TIMEOUTS:
        if last_start_took < shorter_than:
            return max(configured, at_least)
    return max(configured, MAX_ADAPTIVE_TIMEOUT)
