"""Waiting for what must come true, within a bound."""

from __future__ import annotations

import time
from collections.abc import Callable

PAUSE_S, LONGEST_PAUSE_S = 0.1, 0.5
"""A long wait looks less often, because each look takes CPU from what it waits for."""
SLOW_MACHINE = 4
"""Bounds are written for a quiet machine. One that shares its cores with others may take so many
times as long; a longer bound costs only the test that fails."""


def wait_for[T](look: Callable[[], T | None], *, within_s: float, what: str) -> T:
    """Return the first value of `look` that is true, or fail with `what` and the last value.

    `within_s` is what a quiet machine may take.
    """
    bound_s = within_s * SLOW_MACHINE
    started_s = time.monotonic()
    while True:
        seen = look()
        if seen:
            return seen
        waited_s = time.monotonic() - started_s
        if waited_s > bound_s:
            raise AssertionError(f"not within {bound_s} s: {what}; last seen: {seen!r}")
        time.sleep(min(max(PAUSE_S, waited_s / 30), LONGEST_PAUSE_S))
