"""The histogram of query durations, in a deployment in memory."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from prometheus_client import CollectorRegistry, generate_latest

from clickhouse_byoc.controller.clickhouse.sql_client import Row, SqlError
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.query_durations import POLL_INTERVAL, QueryDurations
from clickhouse_byoc.warehouses.server.duration_statements import BOUNDS_MS, durations
from tests.controller.stage import PRIMARY, READER, Stage

FAST_AND_SLOW = [
    {"kind": "select", "bound_ms": 10, "queries": 98, "total_ms": 800},
    {"kind": "select", "bound_ms": 1000, "queries": 1, "total_ms": 900},
    {"kind": "select", "bound_ms": 0, "queries": 1, "total_ms": 400_000},
]


class Logs:
    """Query logs of the replicas, which all have the same entries."""

    def __init__(self) -> None:
        self.asked: list[str] = []
        self.silent = False

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        self.asked.append(statement)
        if self.silent:
            raise SqlError(f"{address} does not respond")
        return [dict(row) for row in FAST_AND_SLOW]

    def run(self, *_: Any) -> None:
        raise AssertionError("nothing is changed")


@pytest.fixture
def stage() -> Stage:
    return Stage().warehouse_with(main=PRIMARY, reader=READER).run_until_running("main", "reader")


@pytest.fixture
def counted(stage: Stage) -> QueryDurations:
    return QueryDurations(
        cluster=stage.world.cluster,
        sql=Logs(),
        namespace="clickhouse",
        clock=lambda: stage.kube.now,
    )


def sample(counted: QueryDurations, suffix: str, service: str, **labels: str) -> float | None:
    registry = CollectorRegistry()
    registry.register(counted)
    assert generate_latest(registry)
    wanted = {"warehouse": "lake", "service": service, "kind": "select", **labels}
    return registry.get_sample_value(f"byoc_query_duration_seconds_{suffix}", wanted)


def ticks(counted: QueryDurations, stage: Stage, number: int) -> None:
    for _ in range(number):
        counted.tick()
        stage.kube.tick(POLL_INTERVAL.total_seconds())


def test_replicas_of_a_service_count_together(counted: QueryDurations, stage: Stage) -> None:
    ticks(counted, stage, 1)
    assert sample(counted, "count", "main") == 0
    ticks(counted, stage, 1)
    assert sample(counted, "bucket", "main", le="0.01") == 2 * 98
    assert sample(counted, "bucket", "main", le="300.0") == 2 * 99
    assert sample(counted, "count", "main") == 2 * 100
    assert sample(counted, "sum", "main") == pytest.approx(2 * 401.7)
    assert sample(counted, "count", "reader") == 100


def test_no_time_is_counted_twice_or_left_out(counted: QueryDurations, stage: Stage) -> None:
    logs = counted.sql
    assert isinstance(logs, Logs)
    begin = stage.kube.now - timedelta(seconds=15)
    ticks(counted, stage, 2)
    logs.silent = True
    ticks(counted, stage, 1)
    logs.silent = False
    ticks(counted, stage, 1)
    minutes = [begin + POLL_INTERVAL * number for number in range(4)]
    periods = [(minutes[0], minutes[1]), (minutes[1], minutes[2]), (minutes[1], minutes[3])]
    replicas = 3
    assert logs.asked == [durations(*each) for each in periods for _ in range(replicas)]


def test_a_sleeping_service_is_not_asked_and_a_deleted_one_is_forgotten(
    counted: QueryDurations, stage: Stage
) -> None:
    ticks(counted, stage, 2)
    logs = counted.sql
    assert isinstance(logs, Logs)
    stage.edit("reader", desired="Stopped")
    stage.run(lambda: not stage.serving("reader"))
    logs.asked.clear()
    ticks(counted, stage, 1)
    assert len(logs.asked) == len(stage.serving("main"))
    assert sample(counted, "count", "reader") == 100
    stage.delete("Service", "reader")
    stage.run(lambda: not stage.status("reader"))
    ticks(counted, stage, 1)
    assert sample(counted, "count", "reader") is None


def test_bounds_grow() -> None:
    assert sorted(set(BOUNDS_MS)) == list(BOUNDS_MS)
