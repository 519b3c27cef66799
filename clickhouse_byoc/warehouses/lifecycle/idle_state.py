"""Sleep state kept in the Service object, written before it is acted upon."""

from dataclasses import replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.model import Requests
from clickhouse_byoc.contract.service_status import IdleMemory

SLEEP_REQUEST_LIFETIME = timedelta(minutes=10)


def with_sleep_request(memory: IdleMemory, requests: Requests, now: datetime) -> IdleMemory:
    """Add a new sleep request, and drop one that has expired."""
    if requests.sleep not in ("", memory.sleep_seen):
        return replace(memory, sleep_seen=requests.sleep, asked_to_sleep_at=now)
    asked_at = memory.asked_to_sleep_at
    if asked_at is not None and now - asked_at > SLEEP_REQUEST_LIFETIME:
        return replace(memory, asked_to_sleep_at=None)
    return memory


def falling_asleep(memory: IdleMemory, now: datetime, since: datetime | None = None) -> IdleMemory:
    """`since` is a time after the service's last write."""
    if memory.sleep:
        return memory
    return replace(memory, sleep=f"{int(now.timestamp()):x}", unchanged_since=since or now)


def awake(memory: IdleMemory, requests: Requests, now: datetime) -> IdleMemory:
    """Marks the wake request as handled."""
    called = memory.called(requests)
    return replace(
        memory,
        sleep="",
        wake_seen=requests.wake,
        asked_to_sleep_at=None if memory.sleep or called else memory.asked_to_sleep_at,
        called_at=now if called else memory.called_at,
    )
