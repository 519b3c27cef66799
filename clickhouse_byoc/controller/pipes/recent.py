"""Measurements that cost more than a pass should, so they are repeated less often."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Generic, TypeVar

T = TypeVar("T")
REST_FACTOR = 10
"""A measurement is followed by this many times its own duration without one."""


@dataclass
class Recent(Generic[T]):
    known: dict[str, tuple[object, datetime, T]] = field(default_factory=dict)

    def of(
        self,
        uid: str,
        version: object,
        now: datetime,
        interval: timedelta,
        measure: Callable[[], T],
    ) -> T:
        """A new `version` is measured at once."""
        known = self.known.get(uid)
        if known and known[0] == version and now < known[1]:
            return known[2]
        started_s = time.monotonic()
        value = measure()
        rest = timedelta(seconds=REST_FACTOR * (time.monotonic() - started_s))
        self.known[uid] = (version, now + max(interval, rest), value)
        return value

    def forget(self, uid: str) -> None:
        self.known.pop(uid, None)
