"""Connection pools that close when idle. A stopping server waits 90 seconds for idle clients."""

from __future__ import annotations

import threading
from functools import cache

from urllib3 import PoolManager

IDLE_S = 15
"""Until then, the statements of a test reach the same replica."""


class ClosingPools(PoolManager):
    def __init__(self) -> None:
        super().__init__(maxsize=8)
        self.lock = threading.Lock()
        self.requests = 0

    def urlopen(self, *args, **options):
        with self.lock:
            self.requests += 1
            number = self.requests
        try:
            return super().urlopen(*args, **options)
        finally:
            timer = threading.Timer(IDLE_S, self.close_if_last, [number])
            timer.daemon = True
            timer.start()

    def close_if_last(self, number: int) -> None:
        """Running requests finish."""
        with self.lock:
            if number == self.requests:
                for key in self.pools.keys():  # noqa: SIM118 - it cannot be iterated
                    self.pools.pop(key).close()


@cache
def pools_of(_address: str) -> ClosingPools:
    return ClosingPools()
