"""Wakes services with one request per sleep, no matter how many clients are waiting."""

import asyncio
from collections.abc import Awaitable, Callable
from datetime import timedelta

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.controller.activator.directory import Directory
from clickhouse_byoc.controller.activator.metrics import Metrics
from clickhouse_byoc.controller.activator.target import State, Target
from clickhouse_byoc.controller.cluster import Key

MIN_RETRY_DELAY, MAX_RETRY_DELAY = timedelta(milliseconds=200), timedelta(seconds=5)

WakeCall = Callable[[Key, str], Awaitable[None]]
"""Writes a wake request to the Service object."""

log = structlog.get_logger("activator")


class Waker:
    def __init__(self, call: WakeCall, directory: Directory, metrics: Metrics) -> None:
        self._call = call
        self._directory = directory
        self._metrics = metrics
        self._calls: dict[tuple[Key, str], asyncio.Task[None]] = {}

    def wake(self, target: Target) -> None:
        """The request contains the ID of the sleep, so repeating it has no effect."""
        sleep = (target.key, target.sleep)
        if sleep in self._calls:
            return
        for old in [old for old in self._calls if old[0] == target.key]:
            self._calls.pop(old).cancel()
        self._calls[sleep] = asyncio.create_task(self._retry_until_awake(target))

    async def _retry_until_awake(self, target: Target) -> None:
        wait = MIN_RETRY_DELAY
        while self._still_sleeps(target):
            try:
                await self._call(target.key, target.sleep)
            except ClusterError as error:
                self._metrics.failed_calls.inc()
                log.warning("cannot wake service", object=str(target.key), why=str(error))
                await asyncio.sleep(wait.total_seconds())
                wait = min(wait * 2, MAX_RETRY_DELAY)
                continue
            self._metrics.calls.inc()
            log.info("wake requested", object=str(target.key), sleep=target.sleep)
            return

    def _still_sleeps(self, target: Target) -> bool:
        now = self._directory.find(target.key)
        return now is not None and now.state is State.ASLEEP and now.sleep == target.sleep
