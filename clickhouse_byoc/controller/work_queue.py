"""Queue of objects to process, each at most once at a time and not before its due time."""

import asyncio
from collections import OrderedDict
from collections.abc import Hashable
from datetime import timedelta
from enum import StrEnum

MIN_RETRY_DELAY, MAX_RETRY_DELAY = timedelta(seconds=1), timedelta(seconds=60)


class Lane(StrEnum):
    """A kind of work. Each lane has its own workers, so that no kind can hold up another."""

    REQUEST = "request"
    """Someone has asked for something, and waits."""
    PROGRESS = "progress"
    """An operation is under way, or something has happened to a pod or a related object."""
    ROUTINE = "routine"
    """Nothing is known to have changed."""


class WorkQueue[T: Hashable]:
    """An item can wait in several lanes, and leaves all when one takes it. An item that is added
    while it is being processed is processed again afterwards."""

    def __init__(self) -> None:
        self.timers: dict[tuple[T, Lane], asyncio.TimerHandle] = {}
        self.due: dict[Lane, OrderedDict[T, None]] = {lane: OrderedDict() for lane in Lane}
        self.changed = {lane: asyncio.Event() for lane in Lane}
        self.working: set[T] = set()

    def __len__(self) -> int:
        """Returns the number of items that are due and wait for a worker."""
        return sum(map(len, self.due.values()))

    def add(self, item: T, lane: Lane, *, delay_s: float = 0.0) -> None:
        """Adds an item. If it is added several times, the earliest due time counts."""
        if delay_s <= 0:
            self.make_due(item, lane)
            return
        loop, timer = asyncio.get_running_loop(), self.timers.get((item, lane))
        at = loop.time() + delay_s
        if timer is None or at < timer.when():
            self.cancel_timer(item, lane)
            self.timers[item, lane] = loop.call_at(at, self.make_due, item, lane)

    def make_due(self, item: T, lane: Lane) -> None:
        self.cancel_timer(item, lane)
        self.due[lane][item] = None
        self.changed[lane].set()

    def cancel_timer(self, item: T, lane: Lane) -> None:
        if timer := self.timers.pop((item, lane), None):
            timer.cancel()

    async def take(self, lane: Lane) -> T:
        while (item := next((i for i in self.due[lane] if i not in self.working), None)) is None:
            self.changed[lane].clear()
            await self.changed[lane].wait()
        for each in Lane:
            self.cancel_timer(item, each)
            self.due[each].pop(item, None)
        self.working.add(item)
        return item

    def done(self, item: T) -> None:
        self.working.discard(item)
        for lane in Lane:
            if item in self.due[lane]:
                self.changed[lane].set()


def retry_delay(earlier_failures: int) -> timedelta:
    """Returns how long an item waits after a failed pass."""
    doubled: timedelta = MIN_RETRY_DELAY * 2 ** min(earlier_failures, 10)
    return min(doubled, MAX_RETRY_DELAY)
