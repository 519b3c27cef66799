"""Measurements that cost more than a pass should, so they are repeated less often."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta

REST_FACTOR = 10
"""A measurement is followed by this many times its own duration without one."""


@dataclass(frozen=True, kw_only=True)
class Measurement[T]:
    version: object
    taken_at: datetime
    expires_at: datetime
    value: T


@dataclass
class Recent[T]:
    known: dict[str, Measurement[T]] = field(default_factory=dict)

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
        if known and known.version == version and now < known.expires_at:
            return known.value
        started_s = time.monotonic()
        value = measure()
        rest = timedelta(seconds=REST_FACTOR * (time.monotonic() - started_s))
        self.known[uid] = Measurement(
            version=version, taken_at=now, expires_at=now + max(interval, rest), value=value
        )
        return value

    def taken_at(self, uid: str) -> datetime:
        """Returns the time of the value that `of` has just returned."""
        return self.known[uid].taken_at

    def forget(self, uid: str) -> None:
        self.known.pop(uid, None)
