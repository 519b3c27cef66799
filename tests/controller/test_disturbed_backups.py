"""Backups and restores of a warehouse whose replica, Keeper or bucket fails in the middle."""

from dataclasses import replace
from datetime import timedelta

import pytest

from clickhouse_byoc.contract.names import REPLICA_LABEL
from clickhouse_byoc.controller.backups.interfaces import RefusedError
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.cluster import REPLICA_KINDS
from clickhouse_byoc.controller.reconcile.backups import reconcile_backups
from tests.controller.backup_steps import ask, fill_pond, finish, gone, restored, settle, status
from tests.controller.memory_backups import ORDERS
from tests.controller.stage import PRIMARY, Stage


@pytest.fixture(scope="module")
def backed_up() -> Stage:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    ask(stage, "first")
    return finish(stage, "first")


@pytest.fixture
def lake(backed_up: Stage) -> Stage:
    return backed_up.copy()


def one_pass(stage: Stage, warehouse: str) -> timedelta | None:
    return reconcile_backups(Key("clickhouse", warehouse), stage.world)


def lose(stage: Stage, rid: str, *kinds: str) -> None:
    for kind in kinds:
        for each in stage.kube.list(kind, "clickhouse", {REPLICA_LABEL: rid}):
            stage.kube.forget(stage.kube.identity(each))


def remove(stage: Stage, rid: str) -> None:
    lose(stage, rid, "Pod", *REPLICA_KINDS)


def ended(stage: Stage) -> dict:
    stage.run(lambda: restored(stage).get("phase") in ("Done", "Failed"), rounds=150)
    return restored(stage)


def location_of(stage: Stage) -> dict[str, str]:
    found = status(stage, "first")
    return {**found["place"], "path": found["path"]}


def test_a_backup_without_an_object_is_restored_but_not_called_equal(lake: Stage) -> None:
    fill_pond(lake, location=location_of(lake))
    assert (ended(lake)["phase"], restored(lake)["reason"]) == ("Done", "NoFigures")
    assert {name for _, name, _ in lake.backup_sql.prepared} == {"default", "sales"}


@pytest.mark.parametrize(("version", "doubts"), [("26.3.16.13", 1), ("26.3.16.14", 0)])
def test_a_version_that_drops_equal_parts_needs_statistics(
    lake: Stage, version: str, doubts: int
) -> None:
    fill_pond(lake, version, location=location_of(lake))
    assert len(ended(lake).get("differing") or ()) == doubts


def test_a_table_that_lacks_a_part_differs(lake: Stage) -> None:
    lake.backup_sql.restored = [replace(ORDERS, rows=500, checksum="05")]
    fill_pond(lake, backup="first")
    assert ended(lake)["differing"] == [
        "default.orders: 500 rows in 1 parts; the backup has 1000 in 1"
    ]


@pytest.mark.parametrize("why", ["/.backup does not exist", "access denied"])
def test_a_location_that_cannot_be_read_is_tried_again_after_a_pause(lake: Stage, why: str) -> None:
    store = lake.backup_sql.store
    files = dict(store.objects)
    if "denied" in why:
        store.denied = True
    else:
        store.objects.clear()
    fill_pond(lake, location=location_of(lake))
    assert one_pass(lake, "pond")
    assert (restored(lake)["phase"], why in restored(lake)["message"]) == ("Pending", True)
    store.denied, store.objects = False, files
    one_pass(lake, "pond")
    assert restored(lake)["phase"] == "Chosen"


def test_a_table_that_clients_wrote_to_is_named_and_does_not_differ(lake: Stage) -> None:
    lake.backup_sql.restored = [replace(ORDERS, parts=2, rows=1001)]
    fill_pond(lake, backup="first")
    assert ended(lake)["message"].endswith("have changed since: default.orders")
    assert not restored(lake).get("differing")


@pytest.fixture(scope="module")
def copying_rows(backed_up: Stage) -> Stage:
    stage = backed_up.copy()
    fill_pond(stage, backup="first")
    return stage.run(lambda: restored(stage).get("step") == "data" and restored(stage)["sent"])


@pytest.fixture(params=["data", "compare"])
def pond(copying_rows: Stage, request: pytest.FixtureRequest) -> Stage:
    stage = copying_rows.copy()
    return stage.run(lambda: restored(stage)["step"] == request.param)


def test_a_restore_waits_for_a_replica_that_is_not_ready(pond: Stage) -> None:
    lose(pond, restored(pond)["replica"], "Pod")
    pond.one_round()
    assert restored(pond)["phase"] == "Restoring"
    assert len(pond.backup_sql.held) == 2


def test_a_restore_continues_on_a_replica_that_has_all_rows(pond: Stage) -> None:
    rid = restored(pond)["replica"]
    remove(pond, rid)
    assert (ended(pond)["phase"], restored(pond)["reason"]) == ("Done", "FiguresEqual")
    assert restored(pond)["replica"] != rid
    assert pond.backup_sql.held <= {rid}


def test_a_restore_ends_if_no_replica_has_all_rows_and_the_others_merge_again(pond: Stage) -> None:
    rid = restored(pond)["replica"]
    pond.backup_sql.fetching = 10_000
    remove(pond, rid)
    assert (ended(pond)["phase"], restored(pond)["reason"]) == ("Failed", "ReplicaLost")
    assert pond.backup_sql.held <= {rid}


def refuse(*_: object, **__: object) -> None:
    raise RefusedError("refused")


def test_a_restore_is_not_done_while_merges_are_paused(copying_rows: Stage) -> None:
    pond = copying_rows.copy()
    pond.backup_sql.hold = refuse
    settle(pond, rounds=8)
    assert (restored(pond)["phase"], restored(pond)["step"]) == ("Restoring", "compare")
    del pond.backup_sql.hold
    assert (ended(pond)["phase"], pond.backup_sql.held) == ("Done", set())


def test_a_failure_is_reported_even_if_merges_stay_paused(copying_rows: Stage) -> None:
    pond = copying_rows.copy()
    pond.backup_sql.hold, pond.backup_sql.fetching = refuse, 10_000
    pond.backup_sql.forget()
    assert "was restarted" in ended(pond)["message"]


@pytest.fixture
def writing(lake: Stage) -> Stage:
    ask(lake, "second")
    return lake.run(lambda: status(lake, "second").get("sent"))


def test_a_backup_whose_replica_is_gone_is_made_by_another(writing: Stage) -> None:
    rid = status(writing, "second")["replica"]
    remove(writing, rid)
    one_pass(writing, "lake")
    assert status(writing, "second")["reason"] == "ReplicaLost"
    assert status(finish(writing, "second"), "second")["replica"] != rid


def test_a_backup_waits_for_a_replica_that_is_not_ready(writing: Stage) -> None:
    lose(writing, status(writing, "second")["replica"], "Pod")
    one_pass(writing, "lake")
    seen = status(writing, "second")
    assert (seen["phase"], seen["reason"]) == ("Running", "ReplicaUnreachable")


def test_files_that_a_silent_replica_may_be_writing_are_not_erased_yet(writing: Stage) -> None:
    writing.backup_sql.silent = True
    files = dict(writing.backup_sql.store.objects)
    writing.delete_backup("second")
    settle(writing, rounds=3)
    assert writing.backup_sql.store.objects == files
    writing.kube.tick(writing.world.backups.limits.unreachable.total_seconds())
    writing.run(lambda: gone(writing, "second"), rounds=10)
    assert not any("second" in key for key in writing.backup_sql.store.objects)


def test_a_backup_is_not_called_good_while_keeper_cannot_be_asked(writing: Stage) -> None:
    for number in (1, 2):
        writing.kube.delete("Pod", "clickhouse", f"lake-keeper-{number}")
    settle(writing, rounds=3)
    seen = status(writing, "second")
    assert (seen["phase"], "Keeper has no majority" in seen["message"]) == ("Running", True)
    finish(writing, "second")


def test_an_event_that_cannot_be_written_does_not_fail_the_pass(writing: Stage) -> None:
    writing.world.backups.objects.announce = refuse
    for _ in range(3):
        one_pass(writing, "lake")
    assert status(writing, "second")["phase"] == "Done"
