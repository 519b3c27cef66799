"""The default schedule over many days, in memory."""

from dataclasses import replace
from datetime import datetime, timedelta

import pytest

from clickhouse_byoc.contract.names import GROUP, WAKE
from tests.controller.backup_steps import HOUR, backups, fill_pond, restored, settle
from tests.controller.memory_backups import ORDERS
from tests.controller.stage import PRIMARY, Stage

SLEEPER = PRIMARY | {"idle": {"enabled": True, "timeoutMinutes": 15}}


def done(lake: Stage) -> list[dict]:
    return [b["status"] for b in backups(lake) if b.get("status", {}).get("phase") == "Done"]


def pass_hours(lake: Stage, hours: int, step: int = 1) -> None:
    for _ in range(hours // step):
        lake.kube.tick(step * HOUR)
        while lake.one_round() < timedelta(seconds=5):
            pass


def await_phase(lake: Stage, phase: str) -> None:
    lake.run(lambda: lake.status("main").get("phase") == phase)


def test_a_backup_from_before_the_weekend_is_always_there() -> None:
    lake = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    pass_hours(lake, 8 * 24, step=8)
    for _ in range(8 * 3):
        pass_hours(lake, 8, step=8)
        oldest = min(datetime.fromisoformat(each["finishedAt"]) for each in done(lake))
        assert lake.kube.now - oldest >= timedelta(days=7)


@pytest.mark.parametrize(("expiry_days", "fulls"), [("", 1), ("7", 2), ("2", 2)])
def test_few_of_the_hourly_backups_are_full(expiry_days: str, fulls: int) -> None:
    lake = Stage()
    facts = lake.kube.present("ConfigMap", "byoc-system", "deployment")["data"]
    facts["backup_expiry_days"] = expiry_days
    lake.warehouse_with(main=PRIMARY).run_until_running("main")
    pass_hours(lake, 30)
    types = [each["type"] for each in done(lake)]
    assert (len(types), types.count("full")) == (30, fulls)


def test_an_old_backup_of_many_tables_is_small_and_still_compared() -> None:
    lake = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    tables = [replace(ORDERS, table=f"t{number}") for number in range(50)]
    lake.backup_sql.saved = lake.backup_sql.restored = tables
    pass_hours(lake, 2)
    lake.backup_sql.saved = tables[1:]
    pass_hours(lake, 12)
    listed = [[table["table"] for table in each.get("tables", ())] for each in done(lake)]
    assert listed[:3] == [[], ["t0"], []], "the last backup of a dropped table names it"
    assert [len(each) for each in listed[-8:]] == [49] * 8
    assert [each["rows"] for each in done(lake)[:3]] == [50_000, 50_000, 49_000]
    fill_pond(lake, backup=lake.names("Backup")[0])
    lake.run(lambda: restored(lake).get("phase") == "Done")
    assert restored(lake)["message"].startswith("50 tables match")


def test_backups_do_not_pile_up_while_the_primary_is_stopped() -> None:
    lake = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    pass_hours(lake, 1)
    lake.edit("main", desired="Stopped")
    await_phase(lake, "Stopped")
    pass_hours(lake, 12)
    assert (len(backups(lake)), len(done(lake))) == (2, 1)
    [period] = lake.world.backups.metrics.period.collect()[0].samples
    assert period.value == 24 * HOUR, "a night's stop raises no alert"


def test_a_resize_ends_although_one_long_backup_follows_the_other() -> None:
    lake = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    old, lake.backup_sql.takes = lake.serving("main"), 8

    def report_backups(stage: Stage) -> None:
        running = [b["status"] for b in backups(stage) if b.get("status", {}).get("sent")]
        writers = {each["replica"] for each in running if each["phase"] == "Running"}
        for rid in old:
            stage.databases.probes.setdefault(rid, {})["backups"] = int(rid in writers)
        is_moving = (stage.status("main").get("placement") or {}).get("move")
        stage.kube.tick(200 if writers and not is_moving else 0)  # a move lasts only seconds

    lake.kube.tick(HOUR)
    lake.after_pass = report_backups
    settle(lake, rounds=4)
    lake.edit("main", memory={"minGib": 16, "maxGib": 16})
    lake.run(lambda: lake.is_running("main") and not old & lake.serving("main"))
    assert done(lake) and {each["attempt"] for each in done(lake)} == {1}


def backed_up_sleeper() -> Stage:
    lake = Stage().warehouse_with(main=SLEEPER).run_until_running("main")
    lake.kube.tick(900)
    await_phase(lake, "Idle")
    lake.kube.tick(HOUR)
    lake.run(lambda: bool(done(lake)))
    return lake


def test_a_primary_that_was_woken_for_a_backup_sleeps_right_after_it() -> None:
    lake = backed_up_sleeper()
    ended_at = lake.kube.now
    await_phase(lake, "Idle")
    assert lake.kube.now - ended_at < timedelta(minutes=2)


@pytest.mark.parametrize(("writes", "expected"), [(False, 1), (True, 2)])
def test_a_sleeping_primary_is_woken_only_for_writes(writes: bool, expected: int) -> None:
    lake = backed_up_sleeper()
    await_phase(lake, "Idle")
    call = {"metadata": {"annotations": {WAKE: "client"}}}
    lake.kube.patch(f"{GROUP}/Service", "clickhouse", "main", call)
    lake.kube.tick(120)
    lake.run_until_running("main")
    lake.databases.unchanged = timedelta(minutes=15) if writes else timedelta(days=1)
    lake.kube.tick(900)
    await_phase(lake, "Idle")
    for _ in range(3):
        lake.kube.tick(HOUR)
        settle(lake, rounds=1)
        lake.run(lambda: len(done(lake)) == len(backups(lake)))
        await_phase(lake, "Idle")
    assert len(backups(lake)) == expected
