"""Limits the requests of each API key. Each server process counts separately."""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable
from uuid import UUID

from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.settings import RateLimit

RESET = "X-RateLimit-Reset"
MAX_KEYS = 10_000


class RateLimiter:
    def __init__(self, limit: RateLimit, seconds: Callable[[], float] = time.monotonic) -> None:
        self.limit = limit
        self.seconds = seconds
        self.recent: dict[UUID, deque[float]] = {}
        self.lock = threading.Lock()

    def count(self, key_id: UUID) -> None:
        """Raises ApiError with the seconds until the next request is allowed."""
        now_s = self.seconds()
        with self.lock:
            recent = self.recent.pop(key_id, None) or deque()
            self.recent[key_id] = recent  # the key that was silent for longest comes first
            if len(self.recent) > MAX_KEYS:
                del self.recent[next(iter(self.recent))]
            while recent and recent[0] <= now_s - self.limit.seconds:
                recent.popleft()
            if len(recent) < self.limit.requests:
                recent.append(now_s)
                return
            wait_s = int(recent[0] + self.limit.seconds - now_s) + 1
        raise ApiError(Problem.TOO_MANY_REQUESTS, "", {RESET: str(wait_s)})
