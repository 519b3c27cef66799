"""Sleep state kept in the Service object, written before it is acted upon."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.contract.model import Requests

SLEEP_REQUEST_LIFETIME = timedelta(minutes=10)
BACKUP_CALL = "backup-"
"""Prefix of wake requests made for a backup."""


@dataclass(frozen=True, kw_only=True)
class IdleMemory:
    sleep: str = ""
    """ID of the current sleep, set when the service starts going to sleep; empty while awake."""
    wake_seen: str = ""
    sleep_seen: str = ""
    asked_to_sleep_at: datetime | None = None
    called_at: datetime | None = None
    """When the last wake request was handled; it counts as a query."""
    unchanged_since: datetime | None = None
    """The data of a sleeping service is unchanged since then, so a later backup contains all of
    it."""

    def called(self, requests: Requests) -> bool:
        """Checks for a wake request that has not been handled yet."""
        return requests.wake not in ("", self.wake_seen)

    @property
    def woken_for_backup(self) -> bool:
        return self.wake_seen.startswith(BACKUP_CALL)


def with_sleep_request(memory: IdleMemory, requests: Requests, now: datetime) -> IdleMemory:
    """Add a new sleep request, and drop one that has expired."""
    if requests.sleep not in ("", memory.sleep_seen):
        return replace(memory, sleep_seen=requests.sleep, asked_to_sleep_at=now)
    asked_at = memory.asked_to_sleep_at
    if asked_at is not None and now - asked_at > SLEEP_REQUEST_LIFETIME:
        return replace(memory, asked_to_sleep_at=None)
    return memory


def falling_asleep(memory: IdleMemory, now: datetime, *, untouched: bool = False) -> IdleMemory:
    """`untouched` means that the service was woken for a backup and has not been queried since."""
    if memory.sleep:
        return memory
    since = memory.unchanged_since if untouched else None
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


def idle_memory_from(status: Mapping[str, Any]) -> IdleMemory:
    idle = status.get("idle") or {}
    asked_at, called_at = idle.get("askedToSleepAt"), idle.get("calledAt")
    unchanged = idle.get("unchangedSince")
    return IdleMemory(
        sleep=idle.get("sleep", ""),
        wake_seen=idle.get("wakeSeen", ""),
        sleep_seen=idle.get("sleepSeen", ""),
        asked_to_sleep_at=datetime.fromisoformat(asked_at) if asked_at else None,
        called_at=datetime.fromisoformat(called_at) if called_at else None,
        unchanged_since=datetime.fromisoformat(unchanged) if unchanged else None,
    )


def idle_status(memory: IdleMemory, port: int | None) -> dict[str, Any] | None:
    """Returns None if there is no state to keep; a merge patch then removes the old one."""
    status: dict[str, Any] = {
        "port": port,
        "sleep": memory.sleep or None,
        "wakeSeen": memory.wake_seen or None,
        "sleepSeen": memory.sleep_seen or None,
        "askedToSleepAt": precise_text(memory.asked_to_sleep_at),
        "calledAt": precise_text(memory.called_at),
        "unchangedSince": precise_text(memory.unchanged_since),
    }
    return status if any(value is not None for value in status.values()) else None


def precise_text(moment: datetime | None) -> str | None:
    """Keeps milliseconds, because the time is compared with the end of queries."""
    return moment.isoformat(timespec="milliseconds") if moment else None
