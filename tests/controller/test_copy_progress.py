"""A long copy through the passes of the controller, and what users see of it."""

from datetime import timedelta

import pytest
from prometheus_client import CollectorRegistry

from clickhouse_byoc.cli.services.list_show import print_service
from clickhouse_byoc.cli.waiting import StateLines
from clickhouse_byoc.contract.names import GROUP, PROGRESS
from clickhouse_byoc.errors import InterruptedWaitError
from clickhouse_byoc.operations import waiting
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.services.state import describe, is_running
from clickhouse_byoc.operations.services.view import ServiceView, service_view
from clickhouse_byoc.telemetry.state_exporter import StateMetrics
from tests.controller.stage import PRIMARY, Stage

MIB, TIB = 1024**2, 1024**4
OLD, NEW = ("r00000", "r00001"), ("r00002", "r00003")


@pytest.fixture
def lake() -> Stage:
    """Two new replicas have begun to copy 10 TiB."""
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    stage.databases.stored = dict.fromkeys(OLD, 10 * TIB)
    stage.databases.queue = dict.fromkeys(NEW, 100_000)
    stage.edit("main", restartToken="again")
    return stage.run(lambda: len(view(stage).copies) == 2)


def document(stage: Stage) -> dict:
    return stage.kube.find(f"{GROUP}/Service", "clickhouse", "main")


def view(stage: Stage) -> ServiceView:
    return service_view(document(stage))


def copy_for(stage: Stage, seconds: int, step_s: int) -> None:
    for _ in range(seconds // step_s):
        stage.kube.tick(step_s)
        for rid in NEW:
            stage.databases.stored[rid] = stage.databases.stored.get(rid, 0) + 120 * MIB * step_s
            stage.databases.queue[rid] -= 1
        while not stage.one_round():
            continue


def finish(stage: Stage) -> None:
    stage.databases.queue.clear()
    stage.run_until_running("main")
    assert (stage.serving("main"), view(stage).copies) == (set(NEW), ())


def test_a_copy_of_a_day_outlives_restarts_of_the_controller(lake: Stage, capsys) -> None:
    copy_for(lake, 6 * 3600, 3600)
    print_service(view(lake))
    progress = "2.5 TiB of 10.0 TiB (24 %), 120.0 MiB/s, about 18 h 16 min left"
    assert f"r00002: {progress}" in capsys.readouterr().out
    assert describe(view(lake)).endswith(f"; copied {progress}")
    for _ in range(18):
        lake.restart()
        copy_for(lake, 3600, 3600)
    finish(lake)


def test_a_minute_of_copying_costs_four_writes_for_each_object(lake: Stage) -> None:
    copy_for(lake, 15, 1)
    before = lake.kube.writes
    copy_for(lake, 60, 1)
    assert lake.kube.writes - before == 4 * (len(NEW) + 1)


def test_what_other_releases_noted_on_a_replica_is_no_obstacle(lake: Stage) -> None:
    for rid, notes in {
        NEW[0]: {PROGRESS: None, f"{GROUP}/backlog-best": "7"},
        NEW[1]: {PROGRESS: '{"parts": 7}'},
    }.items():
        change = {"metadata": {"annotations": notes}}
        lake.kube.patch("StatefulSet", "clickhouse", f"lake-main-{rid}", change)
    copy_for(lake, 7200, 3600)
    finish(lake)


def test_alerts_can_tell_a_moving_copy_from_a_stopped_one(lake: Stage) -> None:
    registry = CollectorRegistry()
    metrics = StateMetrics(registry)

    def value(name: str, **labels: str) -> float | None:
        metrics.show_changes([document(lake)])
        return registry.get_sample_value(name, {"warehouse": "lake", "service": "main", **labels})

    copy_for(lake, 30, 15)
    assert value("byoc_replica_copying", replica=NEW[0]) == 1
    lake.run(lambda: "no progress for 1 min" in describe(view(lake)))
    assert value("byoc_replica_copying", replica=NEW[0]) == 0
    lake.databases.queue |= {f"r{number:05}": 500 for number in range(4, 8)}
    while not value("byoc_service_change_given_up"):
        assert lake.status("main")["op"].get("costlyFailures", 0) < 4
        lake.one_round()
        lake.kube.tick(300)
    assert (lake.serving("main"), lake.status("main")["op"]["costlyFailures"]) == (set(OLD), 3)
    assert value("byoc_service_change_failures") == 3


class Watched:
    """A cluster and a clock for a waiting command: an hour passes between two looks."""

    def __init__(self, stage: Stage, copies_for_h: int) -> None:
        self.stage, self.copies_for_h, self.hours = stage, copies_for_h, 0

    def find(self, *_: object) -> dict:
        return document(self.stage)

    def monotonic(self) -> float:
        return self.hours * 3600

    def sleep(self, _: float) -> None:
        self.hours += 1
        if self.hours <= self.copies_for_h:
            copy_for(self.stage, 3600, 3600)


@pytest.mark.parametrize(("timeout", "hours"), [(None, 6), (timedelta(minutes=90), 2)])
def test_only_a_given_timeout_ends_the_wait_for_a_moving_copy(
    lake: Stage, monkeypatch: pytest.MonkeyPatch, timeout: timedelta | None, hours: int
) -> None:
    watched = Watched(lake, copies_for_h=5)
    monkeypatch.setattr(waiting, "time", watched)
    with pytest.raises(InterruptedWaitError, match="copied"):
        Services(cluster=watched, namespace="clickhouse").wait("main", is_running, timeout)
    assert watched.hours == hours


def test_a_waiting_command_prints_the_progress_once_a_minute(capsys) -> None:
    lines = StateLines(None)
    for second in range(0, 120, 15):
        lines.show(f"Sync; copied {second} B", second)
    lines.show("Admit", 120)
    printed = [line.split(" s  ")[1] for line in capsys.readouterr().err.splitlines()]
    assert printed == ["Sync; copied 0 B", "Sync; copied 60 B", "Admit"]
