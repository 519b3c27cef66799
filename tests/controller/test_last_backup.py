"""A primary whose data is to be kept is deleted only after a last backup."""

import pytest

from clickhouse_byoc.contract.names import GROUP, SKIP_LAST_BACKUP
from tests.controller.backup_steps import HOUR, back_up, backups, fill_pond, restored, settle
from tests.controller.crashes import dying_at_each_write
from tests.controller.stage import PRIMARY, READER, Stage

SLEEPER = PRIMARY | {"idle": {"enabled": True, "timeoutMinutes": 15}}


def retaining(**services: dict) -> Stage:
    lake = Stage().warehouse_with(**services)
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": "retain"})
    return lake


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    return retaining(main=SLEEPER).run_until_running("main")


@pytest.fixture
def lake(running_lake: Stage) -> Stage:
    return running_lake.copy()


def last_backups(lake: Stage) -> dict[str, str]:
    return {
        each["metadata"]["name"]: each.get("status", {}).get("phase", "")
        for each in backups(lake)
        if each["spec"].get("lastOf")
    }


def await_deletion(lake: Stage) -> list[str]:
    lake.run(lambda: not lake.names("Service"))
    return list(last_backups(lake).values())


def await_failure(lake: Stage) -> str:
    def failures() -> list[str]:
        conditions = lake.status("main")["conditions"]
        return [c["message"] for c in conditions if c["reason"] == "LastBackupFailed"]

    lake.run(lambda: bool(failures()), rounds=1000)
    return failures()[0]


def skip_last_backup(lake: Stage) -> None:
    request = {"metadata": {"annotations": {SKIP_LAST_BACKUP: "true"}}}
    lake.kube.patch(f"{GROUP}/Service", "clickhouse", "main", request)


@pytest.mark.parametrize("phase", ["Running", "Idle", "Stopped"])
@pytest.mark.parametrize("with_warehouse", [False, True], ids=["alone", "with its warehouse"])
def test_the_last_backup_can_be_restored(lake: Stage, phase: str, with_warehouse: bool) -> None:
    if phase == "Stopped":
        lake.edit("main", desired="Stopped")
    lake.kube.tick(900 if phase == "Idle" else 0)
    lake.run(lambda: lake.status("main")["phase"] == phase)
    if with_warehouse:
        lake.delete("Warehouse", "lake")
    lake.delete("Service", "main")
    lake.run(lambda: bool(lake.backup_sql.sent))
    assert not lake.serving("main"), "clients could write rows that the backup lacks"
    assert await_deletion(lake) == ["Done"]
    fill_pond(lake, warehouse="lake")
    lake.run(lambda: restored(lake).get("phase") == "Done")


def test_there_is_one_last_backup_after_a_crash_at_any_step(lake: Stage) -> None:
    lake.delete("Service", "main")
    for stage in dying_at_each_write(lake.copy):
        assert (await_deletion(stage), len(stage.backup_sql.sent)) == (["Done"], 1)


def test_it_is_made_although_scheduled_backups_are_off(lake: Stage) -> None:
    lake.kube.person_edits("Warehouse", "lake", {"backup": {"enabled": False}})
    lake.delete("Service", "main")
    assert await_deletion(lake) == ["Done"]


def test_data_that_is_to_be_deleted_gets_none(lake: Stage) -> None:
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": "delete"})
    lake.delete("Service", "main")
    assert await_deletion(lake) == []


def test_a_primary_that_never_served_gets_none() -> None:
    lake = retaining(main=PRIMARY)
    lake.databases.down = True
    lake.run(lambda: bool(lake.sets("main")))
    lake.delete("Service", "main")
    assert await_deletion(lake) == []


def test_a_writer_that_is_deleted_with_it_runs_until_the_backup_has_its_rows() -> None:
    writer = READER | {"access": "readWrite"}
    lake = retaining(main=PRIMARY, writer=writer).run_until_running("main", "writer")
    lake.backup_sql.lagging_tables = ("default.orders",)
    for name in ("main", "writer"):
        lake.delete("Service", name)
    settle(lake)
    assert [each["spec"]["replicas"] for each in lake.sets("writer")] == [1]
    assert not lake.serving("writer") and not lake.backup_sql.sent
    lake.backup_sql.lagging_tables = ()
    assert await_deletion(lake) == ["Done"]


def refuse_writes(lake: Stage) -> None:
    lake.backup_sql.errors = ["Access Denied"] * 5


def silence_replicas(lake: Stage) -> None:
    lake.databases.down = True


def hold_back_rows(lake: Stage) -> None:
    lake.backup_sql.lagging_tables = ("default.orders",)


def remove_bucket(lake: Stage) -> None:
    del lake.kube.present("ConfigMap", "byoc-system", "deployment")["data"]["backup_bucket"]
    lake.restart()


@pytest.mark.parametrize(
    ("fault", "why"),
    [
        (refuse_writes, "will be tried again: Access Denied"),
        (silence_replicas, "no replica with the data responds"),
        (hold_back_rows, "is Incomplete: not included: the latest rows of default.orders"),
        (remove_bucket, "has a backup bucket"),
    ],
)
def test_without_a_backup_it_stays_and_names_the_way_out(lake: Stage, fault, why: str) -> None:
    fault(lake)
    lake.delete("Service", "main")
    settle(lake, rounds=6)
    lake.kube.tick(0 if fault is refuse_writes else 600)
    message = await_failure(lake)
    assert why in message and "byoc service delete main --no-last-backup" in message
    assert len(lake.sets("main")) == 2
    skip_last_backup(lake)
    assert "Done" not in await_deletion(lake)


def test_deleting_an_incomplete_last_backup_makes_a_new_one(lake: Stage) -> None:
    lake.backup_sql.store.files = {"metadata/default/t.sql": b"CREATE TABLE default.t (n UInt8)"}
    lake.backup_sql.uncreatable = ("default.t",)
    lake.delete("Service", "main")
    message, [name] = await_failure(lake), last_backups(lake)
    assert f"byoc backup delete {name}" in message
    lake.backup_sql.uncreatable = ()
    lake.delete_backup(name)
    assert await_deletion(lake) == ["Done"]


def test_it_outlasts_its_object_and_the_backups_of_a_new_primary(lake: Stage) -> None:
    del lake.kube.present("ConfigMap", "byoc-system", "deployment")["data"]["backup_expiry_days"]
    lake.restart()
    lake.delete("Service", "main")
    await_deletion(lake)
    [name] = last_backups(lake)
    lake.delete("Backup", name)
    lake.kube.person_makes("Service", "main", PRIMARY)
    lake.run_until_running("main")
    for number in range(3):
        back_up(lake, f"new-{number}", type="full")
        lake.kube.tick(100 * 24 * HOUR)
        settle(lake, rounds=30)
    assert last_backups(lake) == {name: "Done"}
    assert "new-0" not in lake.names("Backup")
