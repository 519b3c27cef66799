"""Briefly caches reads from a cluster, so that many viewers of a page cause the load of one."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Hashable
from concurrent.futures import Future
from datetime import timedelta
from typing import Any, TypeVar

MAX_READINGS = 200
Value = TypeVar("Value")


class SharedReadings:
    def __init__(self, seconds: Callable[[], float] = time.monotonic) -> None:
        self._seconds = seconds
        self._known: dict[Hashable, tuple[float, Future[Any]]] = {}
        """The readings, each with the time at which it expires."""
        self._lock = threading.Lock()

    def read(self, key: Hashable, read: Callable[[], Value], *, max_age: timedelta) -> Value:
        """Callers wait for a reading that is under way. Failures are shared too."""
        own: Future[Value] = Future()
        with self._lock:
            now_s = self._seconds()
            self._forget_old(now_s)
            _, reading = self._known.setdefault(key, (now_s + max_age.total_seconds(), own))
        if reading is own:
            try:
                own.set_result(read())
            except Exception as error:
                own.set_exception(error)
        value: Value = reading.result()
        return value

    def _forget_old(self, now_s: float) -> None:
        kept = [
            (key, (until_s, reading))
            for key, (until_s, reading) in self._known.items()
            if until_s > now_s or not reading.done()
        ]
        self._known = dict(kept[-MAX_READINGS:])
