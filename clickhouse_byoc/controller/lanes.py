"""Choose the lane and the time of an object's next pass."""

import zlib
from datetime import timedelta

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.objects import requests_from
from clickhouse_byoc.contract.service_status import Phase
from clickhouse_byoc.controller.kubernetes.change_mapper import (
    ALL_ACCESS,
    WorkItem,
    WorkKind,
    key_of,
)
from clickhouse_byoc.controller.kubernetes.client import PIPE, SERVICE, WAREHOUSE
from clickhouse_byoc.controller.work_queue import Lane
from clickhouse_byoc.object_cache.object_store import Change

MIN_ROUTINE_DELAY = timedelta(seconds=10)
"""A pass that wants to look again sooner is waiting for something."""
SETTLED_PHASES = (Phase.RUNNING, Phase.IDLE, Phase.STOPPED, "Ready")
WORK_KINDS = {SERVICE: WorkKind.SERVICE, WAREHOUSE: WorkKind.WAREHOUSE, PIPE: WorkKind.PIPE}


def lane_after_change(item: WorkItem, change: Change) -> Lane:
    asked = is_subject(item, change) and has_open_request(change.document)
    return Lane.REQUEST if asked or item == ALL_ACCESS else Lane.PROGRESS


def lane_after_start(item: WorkItem, change: Change) -> Lane:
    """Every object is new to a controller that has just started, but few have work for it."""
    if lane_after_change(item, change) is Lane.REQUEST:
        return Lane.REQUEST
    phase = (change.document.get("status") or {}).get("phase")
    busy = is_subject(item, change) and phase not in SETTLED_PHASES
    return Lane.PROGRESS if busy else Lane.ROUTINE


def next_pass(item: WorkItem, lane: Lane, delay: timedelta, now_s: float) -> tuple[Lane, float]:
    """Returns the lane of the next pass and the seconds until it, after a pass in `lane` that wants
    to wait for `delay`.

    Each object has its own offset in the period of routine passes. Otherwise all would stay due
    together after a start. No pass comes later than it wanted.
    """
    if not delay and lane is Lane.REQUEST:
        return Lane.REQUEST, 0.0
    delay_s = delay.total_seconds()
    if delay < MIN_ROUTINE_DELAY:
        return Lane.PROGRESS, delay_s
    moment_s = zlib.crc32(f"{item.kind} {item.key}".encode()) / 2**32 * delay_s
    return Lane.ROUTINE, delay_s - (now_s - moment_s) % delay_s


def is_subject(item: WorkItem, change: Change) -> bool:
    return item.kind is WORK_KINDS.get(change.kind) and item.key == key_of(change.document)


def has_open_request(document: ReadOnlyDocument) -> bool:
    """Returns whether the object has an edit, a deletion, or a request to wake or sleep that its
    status does not show yet."""
    meta, status = document["metadata"], document.get("status") or {}
    asked, idle = requests_from(meta.get("annotations") or {}), status.get("idle") or {}
    return (
        meta.get("generation") != status.get("observedGeneration")
        or asked.wake not in ("", idle.get("wakeSeen"))
        or asked.sleep not in ("", idle.get("sleepSeen"))
    )
