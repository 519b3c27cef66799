"""Which passes go first, and when routine ones are due."""

import asyncio
import threading
from collections import Counter
from datetime import timedelta
from typing import Any

import pytest

from clickhouse_byoc.contract.names import SERVICE_LABEL, SLEEP, WAKE
from clickhouse_byoc.controller import operator as operators
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.change_mapper import WorkItem, WorkKind
from clickhouse_byoc.controller.kubernetes.client import SERVICE
from clickhouse_byoc.controller.lanes import (
    MIN_ROUTINE_DELAY,
    lane_after_change,
    lane_after_start,
    next_pass,
)
from clickhouse_byoc.controller.operator import Operator
from clickhouse_byoc.controller.parallel_queries import MAX_THREADS
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.controller.work_queue import Lane
from clickhouse_byoc.object_cache.object_store import Change
from tests.controller.stage import Stage
from tests.waiting import wait_for

REQUEST, PROGRESS, ROUTINE = Lane
PERIOD = timedelta(seconds=30)


def item(name: str) -> WorkItem:
    return WorkItem(WorkKind.SERVICE, Key("clickhouse", name))


def service(
    name: str = "main", generation: int = 1, notes: dict[str, str] | None = None, **status: Any
) -> Change:
    meta = {"name": name, "namespace": "clickhouse", "generation": generation, "annotations": notes}
    document = {
        "metadata": meta,
        "spec": {"warehouse": f"of-{name}"},
        "status": {"observedGeneration": 1, "phase": "Running", **status},
    }
    return Change(kind=SERVICE, event="MODIFIED", document=document)


CASES = {
    "settled": (service(), PROGRESS, ROUTINE),
    "edited": (service(generation=2), REQUEST, REQUEST),
    "new": (service(observedGeneration=None, phase=None), REQUEST, REQUEST),
    "being resized": (service(phase="Scaling"), PROGRESS, PROGRESS),
    "called": (service(notes={WAKE: "2"}, phase="Idle", idle={"wakeSeen": "1"}), REQUEST, REQUEST),
    "called earlier": (service(notes={WAKE: "1"}, idle={"wakeSeen": "1"}), PROGRESS, ROUTINE),
    "asked to sleep": (service(notes={SLEEP: "1"}), REQUEST, REQUEST),
    "another one edited": (service("reader", generation=2), PROGRESS, ROUTINE),
}


@pytest.mark.parametrize(("change", "running", "starting"), CASES.values(), ids=CASES.keys())
def test_lane(change: Change, running: Lane, starting: Lane) -> None:
    assert lane_after_change(item("main"), change) is running
    assert lane_after_start(item("main"), change) is starting


@pytest.mark.parametrize(
    ("lane", "delay", "expected"),
    [
        (REQUEST, timedelta(0), REQUEST),
        (ROUTINE, timedelta(0), PROGRESS),
        (REQUEST, MIN_ROUTINE_DELAY - timedelta(seconds=1), PROGRESS),
        (REQUEST, MIN_ROUTINE_DELAY, ROUTINE),
    ],
)
def test_the_lane_of_the_next_pass(lane: Lane, delay: timedelta, expected: Lane) -> None:
    assert next_pass(item("main"), lane, delay, 0)[0] is expected


def test_passes_that_end_together_are_spread_over_the_period_and_then_keep_it() -> None:
    first = {n: next_pass(item(f"s{n}"), ROUTINE, PERIOD, 100)[1] for n in range(900)}
    assert all(0 < delay_s <= 30 for delay_s in first.values())
    assert max(Counter(map(int, first.values())).values()) < 2 * 900 / 30
    for number, delay_s in first.items():
        second = next_pass(item(f"s{number}"), ROUTINE, PERIOD, 100 + delay_s + 0.5)
        assert second == (ROUTINE, pytest.approx(29.5))


def test_a_request_is_served_while_all_other_passes_wait_for_silent_replicas(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    answer, waiting, served = threading.Event(), set[str](), list[str]()

    def one_pass(key: Key, world: World) -> None:
        def query(_: int) -> None:
            if not key.name.startswith("edited"):
                waiting.add(key.name)
                answer.wait()

        world.ask(query, range(MAX_THREADS))
        served.append(key.name)

    monkeypatch.setattr(operators, "PASSES", dict.fromkeys(WorkKind, lambda *_: None))
    operators.PASSES[WorkKind.SERVICE] = one_pass
    meta = {"name": "pod", "namespace": "clickhouse", "labels": {SERVICE_LABEL: "s99"}}

    async def until(look: Any, what: str) -> None:
        await asyncio.to_thread(wait_for, look, within_s=10, what=what)

    async def scenario() -> None:
        operator = Operator(Stage().world, workers=dict.fromkeys(Lane, 1))
        await operator.start()
        try:
            settled = [service(f"s{number}") for number in range(100)]
            operator.add_existing([*settled, service("edited-before", generation=2)])
            operator.on_change(Change(kind="Pod", event="MODIFIED", document={"metadata": meta}))
            await until(lambda: waiting == {"s0", "s99"}, "the two other lanes are blocked")
            operator.on_change(service("edited-now", generation=2))
            await until(lambda: served == ["edited-before", "edited-now"], "both are served")
        finally:
            answer.set()
            await operator.stop()

    asyncio.run(scenario())
