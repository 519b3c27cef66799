"""Runs the controller: informers report changes, a queue orders them, and threads reconcile."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from datetime import timedelta
from typing import Any

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.controller.kubernetes.cached_client import CachedKube
from clickhouse_byoc.controller.kubernetes.change_mapper import (
    ALL_ACCESS,
    WATCHED_CHILD_KINDS,
    ChangeMapper,
    WorkItem,
    WorkKind,
)
from clickhouse_byoc.controller.lanes import lane_after_change, lane_after_start, next_pass
from clickhouse_byoc.controller.parallel_queries import ParallelMap
from clickhouse_byoc.controller.reconcile.access import reconcile_access
from clickhouse_byoc.controller.reconcile.backups import reconcile_backups
from clickhouse_byoc.controller.reconcile.pipe import reconcile_pipe
from clickhouse_byoc.controller.reconcile.service import reconcile_service
from clickhouse_byoc.controller.reconcile.warehouse import reconcile_warehouse
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.controller.work_queue import MIN_RETRY_DELAY, Lane, WorkQueue, retry_delay
from clickhouse_byoc.object_cache.object_store import Change

WORKERS: Mapping[Lane, int] = {Lane.REQUEST: 6, Lane.PROGRESS: 12, Lane.ROUTINE: 8}
"""Concurrent passes. Most of their time is spent waiting for the API server or a replica."""
MAX_CONSECUTIVE_STEPS = 25
"""After this many consecutive steps, other objects come first."""

DEBOUNCE_DELAY = timedelta(milliseconds=100)
"""Pod events arrive in bursts, so they are collected for one pass."""
SYNC_TIMEOUT = timedelta(minutes=2)
"""The process then exits, and Kubernetes restarts it. Permissions or CRDs may be missing."""

log = structlog.get_logger("controller")


class Operator:
    def __init__(
        self,
        world: World,
        *,
        workers: Mapping[Lane, int] = WORKERS,
        may_act: Callable[[], bool] = lambda: True,
    ) -> None:
        self.world = world
        self.workers = workers
        self.may_act = may_act
        """This returns False while another controller may be active."""
        self.watching = ChangeMapper()
        self.queue: WorkQueue[WorkItem]
        self.news: asyncio.Queue[Change]
        self.loop: asyncio.AbstractEventLoop | None = None
        self.threads = ThreadPoolExecutor(sum(workers.values()), thread_name_prefix="pass")
        self.tasks: list[asyncio.Task[None]] = []
        self.in_a_row: dict[WorkItem, int] = {}
        self.failures: dict[WorkItem, int] = {}

    async def start(self) -> None:
        self.queue, self.news = WorkQueue(), asyncio.Queue()
        self.world.journal.metrics.waiting.set_function(self.queue.__len__)
        for lane, count in self.workers.items():
            # Silent replicas fill a pool of queries, so the lanes do not share one.
            world = replace(self.world, ask=ParallelMap())
            self.tasks += [asyncio.create_task(self.work(lane, world)) for _ in range(count)]
        self.tasks.append(asyncio.create_task(self.listen()))
        self.loop = asyncio.get_running_loop()
        # Requests that were deleted in the meantime cause no event, but may have left a session.
        self.queue.add(ALL_ACCESS, Lane.REQUEST)

    def add_existing(self, changes: Iterable[Change]) -> None:
        for change in changes:
            for item in self.watching.items_for(change):
                self.queue.add(item, lane_after_start(item, change))

    async def stop(self) -> None:
        """Running passes finish. The next pass of each object starts from the state of the
        cluster."""
        self.loop = None
        for task in self.tasks:
            task.cancel()
        await asyncio.gather(*self.tasks, return_exceptions=True)
        await asyncio.to_thread(self.threads.shutdown, wait=True, cancel_futures=True)

    @property
    def alive(self) -> bool:
        return self.loop is not None and not any(task.done() for task in self.tasks)

    def on_change(self, change: Change) -> None:
        """Queues a change. It may be called from any thread."""
        loop = self.loop
        if loop is not None:
            with suppress(RuntimeError):  # the loop has been closed
                loop.call_soon_threadsafe(self.news.put_nowait, change)

    async def listen(self) -> None:
        while True:
            change = await self.news.get()
            delay = DEBOUNCE_DELAY if change.kind in WATCHED_CHILD_KINDS else timedelta(0)
            for item in self.watching.items_for(change):
                self.failures.pop(item, None)
                self.queue.add(item, lane_after_change(item, change), delay_s=delay.total_seconds())

    async def work(self, lane: Lane, world: World) -> None:
        loop = asyncio.get_running_loop()
        while True:
            item = await self.queue.take(lane)
            try:
                delay = await loop.run_in_executor(self.threads, self.reconcile, item, world)
            finally:
                self.queue.done(item)
            if delay is not None:
                next_lane, delay_s = next_pass(item, lane, delay, loop.time())
                self.queue.add(item, next_lane, delay_s=delay_s)

    def reconcile(self, item: WorkItem, world: World) -> timedelta | None:
        """Runs one pass. A failure is only logged here, and the pass is retried later."""
        if not self.may_act():
            return MIN_RETRY_DELAY
        one_pass = PASSES[item.kind]
        try:
            with self.world.journal.metrics.passes.labels(item.kind.value).time():
                delay = one_pass(item.key, world)
        except ClusterError as error:
            log.warning("pass failed", object=str(item.key), kind=item.kind, error=str(error))
            return self.retry(item)
        except Exception:
            log.exception("unexpected error in pass", object=str(item.key), kind=item.kind)
            self.world.journal.metrics.failures.labels(item.kind.value, "Unexpected").inc()
            return self.retry(item)
        self.failures.pop(item, None)
        return self.throttle(item, delay)

    def retry(self, item: WorkItem) -> timedelta:
        failures = self.failures.get(item, 0)
        self.failures[item] = failures + 1
        return retry_delay(failures)

    def throttle(self, item: WorkItem, delay: timedelta | None) -> timedelta | None:
        if delay:
            self.in_a_row.pop(item, None)
            return delay
        if delay is None:
            self.in_a_row.pop(item, None)
            return None
        self.in_a_row[item] = self.in_a_row.get(item, 0) + 1
        return MIN_RETRY_DELAY if self.in_a_row[item] > MAX_CONSECUTIVE_STEPS else delay


PASSES: dict[WorkKind, Callable[[Any, World], timedelta | None]] = {
    WorkKind.WAREHOUSE: reconcile_warehouse,
    WorkKind.SERVICE: reconcile_service,
    WorkKind.BACKUPS: reconcile_backups,
    WorkKind.PIPE: reconcile_pipe,
    WorkKind.ACCESS: reconcile_access,
}


@asynccontextmanager
async def run_operator(operator: Operator, kube: CachedKube) -> AsyncIterator[None]:
    kube.start()
    try:
        if not await asyncio.to_thread(kube.wait_until_synced, SYNC_TIMEOUT):
            raise ClusterError(
                "the API server did not list the objects that the controller manages"
            )
        await operator.start()
        kube.listen(operator.on_change)
        operator.add_existing(kube.initial_changes())
        log.info("controller started", workers=sum(operator.workers.values()))
        yield
    finally:
        await operator.stop()
        await asyncio.to_thread(kube.stop)
