"""Statistics of queries that differ only in their values."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum

MAX_PERIOD = timedelta(days=15)
"""Logs are kept for 30 days, and half of that is compared with the other half."""
SLOWDOWN_FACTOR = 1.5
MIN_SLOW_QUERY_S = 0.01


class Order(StrEnum):
    TIME = "time"
    RUNS = "runs"
    SLOWEST = "slowest"
    FAILURES = "failures"
    MEMORY = "memory"
    READ = "read"


class RunOrder(StrEnum):
    SLOWEST = "slowest"
    NEWEST = "newest"


COLUMNS = {
    Order.TIME: "total_seconds",
    Order.RUNS: "runs",
    Order.SLOWEST: "p95_seconds",
    Order.FAILURES: "failures",
    Order.MEMORY: "peak_memory_bytes",
    Order.READ: "read_bytes",
}


@dataclass(frozen=True, kw_only=True)
class QueryShape:
    hash: str
    """`normalized_query_hash` in `system.query_log`."""
    text: str
    """The query with `?` in place of values."""
    kind: str
    runs: int
    failures: int
    total_seconds: float
    median_seconds: float
    p95_seconds: float
    earlier_p95_seconds: float | None
    """The p95 of the preceding period of the same length. None if no queries ran in it."""
    read_rows: int
    read_bytes: int
    peak_memory_bytes: int
    last_error: str

    @property
    def is_slower(self) -> bool:
        """Returns whether the query is significantly slower than in the preceding period."""
        earlier = self.earlier_p95_seconds
        return earlier is not None and self.p95_seconds > max(
            earlier * SLOWDOWN_FACTOR, MIN_SLOW_QUERY_S
        )
