import asyncio
from collections.abc import Coroutine
from typing import Any

import pytest

from clickhouse_byoc.controller.work_queue import Lane, WorkQueue

REQUEST, PROGRESS, ROUTINE = Lane


def run(coroutine: Coroutine[Any, Any, None]) -> None:
    asyncio.run(asyncio.wait_for(coroutine, timeout=30))


def test_items_come_at_their_due_time() -> None:
    async def scenario() -> None:
        queue: WorkQueue[str] = WorkQueue()
        queue.add("later", PROGRESS, delay_s=0.05)
        queue.add("now", PROGRESS)
        assert [await queue.take(PROGRESS), await queue.take(PROGRESS)] == ["now", "later"]

    run(scenario())


def test_an_item_waits_once_and_at_its_earliest_time() -> None:
    async def scenario() -> None:
        queue: WorkQueue[str] = WorkQueue()
        for delay_s in (600, 0.001, 300):
            queue.add("a", PROGRESS, delay_s=delay_s)
        assert await queue.take(PROGRESS) == "a"
        assert (len(queue), queue.timers) == (0, {})

    run(scenario())


def test_only_items_that_are_due_count_as_waiting() -> None:
    """Every object has a routine pass ahead, which is no reason for the alert ControllerBusy."""

    async def scenario() -> None:
        queue: WorkQueue[str] = WorkQueue()
        queue.add("later", ROUTINE, delay_s=600)
        queue.add("now", ROUTINE)
        assert len(queue) == 1

    run(scenario())


def test_a_request_takes_its_item_out_of_the_other_lanes() -> None:
    async def scenario() -> None:
        queue: WorkQueue[str] = WorkQueue()
        for item in "abc":
            queue.add(item, ROUTINE)
        queue.add("b", PROGRESS, delay_s=600)
        queue.add("b", REQUEST)
        assert await queue.take(REQUEST) == "b"
        queue.done("b")
        assert [await queue.take(ROUTINE), await queue.take(ROUTINE)] == ["a", "c"]
        assert (len(queue), queue.timers) == (0, {})

    run(scenario())


@pytest.mark.parametrize("lane", Lane)
def test_an_item_is_never_worked_on_twice_at_once(lane: Lane) -> None:
    async def scenario() -> None:
        queue: WorkQueue[str] = WorkQueue()
        queue.add("a", ROUTINE)
        assert await queue.take(ROUTINE) == "a"
        queue.add("a", lane)
        queue.add("b", lane)
        assert await queue.take(lane) == "b"
        again = asyncio.create_task(queue.take(lane))
        await asyncio.sleep(0)
        assert not again.done()
        queue.done("a")
        assert await again == "a"

    run(scenario())


def test_a_waiting_worker_hears_of_an_earlier_item() -> None:
    async def scenario() -> None:
        queue: WorkQueue[str] = WorkQueue()
        queue.add("slow", PROGRESS, delay_s=60)
        taking = asyncio.create_task(queue.take(PROGRESS))
        await asyncio.sleep(0)
        queue.add("quick", PROGRESS)
        assert await taking == "quick"

    run(scenario())


@pytest.mark.parametrize("turns", range(5))
def test_a_worker_that_is_cancelled_while_it_wakes_ends(turns: int) -> None:
    """Else the controller would not stop. `turns` of the event loop lie between the two."""

    async def scenario() -> None:
        queue: WorkQueue[str] = WorkQueue()
        queue.add("busy", PROGRESS)
        await queue.take(PROGRESS)
        taking = asyncio.create_task(queue.take(PROGRESS))
        for _ in range(5):
            await asyncio.sleep(0)
        queue.add("busy", PROGRESS)
        for _ in range(turns):
            await asyncio.sleep(0)
        taking.cancel()
        for _ in range(20):
            await asyncio.sleep(0)
        assert taking.cancelled()

    run(scenario())
