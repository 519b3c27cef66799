"""Repeats a check for many objects, so that one that hangs delays no other."""

import asyncio
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from datetime import timedelta

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError

Checks = Mapping[str, Callable[[], None]]
"""Maps the name of each object to its check."""
EVERY = timedelta(seconds=15)
MAX_THREADS = 128
"""When a bucket hangs, each replica of the deployment holds a thread until its check times out.
Threads are only started when all others are busy."""

log = structlog.get_logger("health")


async def check_forever(
    due: Callable[[], Checks], may_act: Callable[[], bool], every: timedelta = EVERY
) -> None:
    """An object is skipped while its previous check runs."""
    threads = ThreadPoolExecutor(MAX_THREADS, thread_name_prefix="health")
    running: dict[str, Future[None]] = {}
    try:
        while True:
            running = {name: each for name, each in running.items() if not each.done()}
            try:
                checks = await asyncio.to_thread(due) if may_act() else {}
            except Exception:
                log.exception("cannot list the objects to check")
                checks = {}
            for name in [name for name in checks if name not in running]:
                running[name] = threads.submit(run_logged, name, checks[name])
                await asyncio.sleep(every.total_seconds() / len(checks) / 2)  # spreads the load
            await asyncio.sleep(every.total_seconds() / (2 if checks else 1))
    finally:
        threads.shutdown(wait=False, cancel_futures=True)


def run_logged(name: str, check: Callable[[], None]) -> None:
    with logged_failure(name):
        check()


@contextmanager
def logged_failure(name: str) -> Iterator[None]:
    try:
        yield
    except ClusterError as error:
        log.warning("check failed", object=name, error=str(error))
    except Exception:
        log.exception("unexpected error in a check", object=name)
