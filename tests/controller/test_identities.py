"""Each new warehouse gets an identity of its own, pass by pass in memory."""

import json
from typing import Any

import pytest

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.hosting import HOSTING_FACT, Hosting
from clickhouse_byoc.contract.names import (
    FACTS,
    GROUP,
    IDENTITIES_FACT,
    SERVICE_LABEL,
    SYSTEM_NAMESPACE,
)
from clickhouse_byoc.contract.separation import pool_accounts
from clickhouse_byoc.controller.backups import copies
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.reconcile.identities import IdentityReview, assign_identity
from clickhouse_byoc.warehouses.identities import GUEST_REMEDY, LEDGER, REMEDY
from tests.controller.backup_steps import back_up, fill_pond, restored, settle
from tests.controller.stage import PRIMARY, WAREHOUSE, Stage

FIRST, SECOND = pool_accounts(2)
KIND = f"{GROUP}/Warehouse"


def with_pool(stage: Stage, size: int) -> Stage:
    pool = [[each, f"data-{each}", f"backups-{each}"] for each in pool_accounts(size)]
    facts = {"data": {IDENTITIES_FACT: json.dumps(pool)}}
    stage.kube.patch("ConfigMap", SYSTEM_NAMESPACE, FACTS, facts)
    return stage


def create(stage: Stage, name: str, **spec: Any) -> str | None:
    stage.kube.person_makes("Warehouse", name, WAREHOUSE | spec)
    settle(stage, rounds=4)
    return account(stage, name)


def account(stage: Stage, name: str) -> str | None:
    return stage.kube.present(KIND, "clickhouse", name)["spec"].get("serviceAccount")


def accepted(stage: Stage, name: str) -> dict[str, Any]:
    return next(c for c in stage.status(name, "Warehouse")["conditions"] if c["type"] == "Accepted")


def delete(stage: Stage, name: str) -> None:
    stage.delete("Warehouse", name)
    stage.run(lambda: name not in stage.names("Warehouse"))


def review(stage: Stage) -> None:
    world = stage.world
    IdentityReview(
        cluster=world.cluster, tools=world.backups, namespace="clickhouse", clock=world.clock
    ).check()


def leave_object(stage: Stage, bucket: str) -> str:
    key = f"{bucket}-{FIRST}/ch-s3-_{FIRST}_lake-12345678/any"
    stage.backup_sql.store.objects[key] = b"rows"
    return key


def pods_accounts(stage: Stage, service: str) -> set[str]:
    return {each["spec"]["template"]["spec"]["serviceAccountName"] for each in stage.sets(service)}


def test_a_warehouse_written_by_hand_runs_and_backs_up_with_its_own_identity() -> None:
    stage = with_pool(Stage(), 2).warehouse_with(main=PRIMARY).run_until_running("main")
    back_up(stage, "first")
    assert pods_accounts(stage, "main") == {FIRST}
    folder = f"backups-{FIRST}/ch-s3-_{FIRST}_lake-"
    assert {key[: len(folder)] for key in stage.backup_sql.store.objects} == {folder}


def test_without_a_free_identity_nothing_is_created_until_the_pool_grows() -> None:
    stage = with_pool(Stage(), 1)
    assert (create(stage, "lake"), create(stage, "pond")) == (FIRST, None)
    assert accepted(stage, "pond")["reason"] == "NoFreeIdentity"
    assert REMEDY in accepted(stage, "pond")["message"]
    assert stage.kube.find("StatefulSet", "clickhouse", "pond-keeper") is None
    settle(with_pool(stage, 2))
    assert (account(stage, "pond"), accepted(stage, "pond")["status"]) == (SECOND, "True")


def test_an_existing_cluster_gives_out_identities_and_names_its_own_key_for_more() -> None:
    stage = with_pool(Stage(), 1)
    hosting = {"data": {HOSTING_FACT: Hosting(storage_class="gp3").as_fact()}}
    stage.kube.patch("ConfigMap", SYSTEM_NAMESPACE, FACTS, hosting)
    stage.warehouse_with(main=PRIMARY).run_until_running("main")
    assert (pods_accounts(stage, "main"), create(stage, "pond")) == ({FIRST}, None)
    assert GUEST_REMEDY in accepted(stage, "pond")["message"]


@pytest.mark.parametrize("has_ledger", [False, True])
def test_two_controllers_cannot_give_out_the_same_identity(has_ledger: bool) -> None:
    stage = with_pool(Stage(), 3)
    if has_ledger:
        create(stage, "other")
    cluster, store = stage.world.cluster, stage.world.backups.store
    stage.kube.person_makes("Warehouse", "lake", WAREHOUSE)
    lake, _ = cluster.warehouse(Key("clickhouse", "lake"))
    outdated = cluster.identities.read("clickhouse", fresh=True)
    given = assign_identity(lake, cluster, store)
    with pytest.raises(ClusterError):
        cluster.identities.write(outdated, {**outdated.holders, given: "pond/1"})
    stage.restart()  # before the spec has it
    assert create(stage, "a-pond") not in (given, None)
    assert account(stage, "lake") == given


@pytest.mark.parametrize("bucket", ["data", "backups"])
def test_an_identity_is_given_again_only_when_its_objects_are_gone(bucket: str) -> None:
    stage = with_pool(Stage(), 1)
    create(stage, "lake")
    key = leave_object(stage, bucket)
    delete(stage, "lake")
    review(stage)
    assert create(stage, "lake") is None
    del stage.backup_sql.store.objects[key]
    review(stage)
    settle(stage)
    assert account(stage, "lake") == FIRST


def test_a_new_cluster_passes_over_an_identity_with_objects() -> None:
    stage = with_pool(Stage(), 2)
    leave_object(stage, "backups")
    assert create(stage, "pond") == SECOND


def test_a_bucket_that_cannot_be_listed_is_not_taken_for_empty() -> None:
    stage = with_pool(Stage(), 1)
    stage.backup_sql.store.denied = True
    assert create(stage, "lake") is None
    assert stage.kube.find("ConfigMap", "clickhouse", LEDGER) is None


def test_an_object_that_is_applied_again_keeps_its_identity_and_no_other_may_name_it() -> None:
    stage = with_pool(Stage(), 2)
    leave_object(stage, "backups")
    review(stage)
    create(stage, "lake", serviceAccount=FIRST)
    create(stage, "pond", serviceAccount=FIRST)
    assert [accepted(stage, each)["status"] for each in ("lake", "pond")] == ["True", "False"]
    delete(stage, "lake")
    settle(stage)
    assert accepted(stage, "pond")["status"] == "False"


@pytest.fixture(scope="module")
def from_before_the_pool() -> Stage:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    back_up(stage, "first")
    return stage


@pytest.fixture
def upgraded(from_before_the_pool: Stage) -> Stage:
    return with_pool(from_before_the_pool.copy(), 2)


def copied(stage: Stage) -> set[str]:
    keys = stage.backup_sql.store.objects
    return {key.partition("/restore/")[2] for key in keys if key.startswith(f"data-{FIRST}/")}


def test_an_existing_warehouse_keeps_its_identity_and_its_replicas(upgraded: Stage) -> None:
    before = upgraded.serving("main")
    settle(upgraded)
    assert (account(upgraded, "lake"), upgraded.serving("main")) == (None, before)


def test_a_new_object_for_replicas_that_still_run_gets_their_identity(upgraded: Stage) -> None:
    upgraded.kube.patch(KIND, "clickhouse", "lake", {"metadata": {"finalizers": []}})
    settle(upgraded, rounds=3)
    assert {account(upgraded, "lake")} == pods_accounts(upgraded, "main") == {"default"}


def test_a_restore_separates_by_way_of_a_copy_that_is_erased_afterwards(
    upgraded: Stage, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(copies, "FILES_AT_ONCE", 1)
    source = upgraded.status("first", "Backup")
    fill_pond(upgraded, backup="first")
    upgraded.run(lambda: restored(upgraded).get("copiedFiles") == 1)
    upgraded.restart()
    upgraded.run(lambda: restored(upgraded).get("copy") == "Ready")
    assert copied(upgraded) == {f"{source['path']}/{name}" for name in (".backup", "data")}
    assert [each for each in upgraded.backup_sql.sent if each.startswith("restore")] == []
    upgraded.run(lambda: restored(upgraded).get("copy") == "Erased")
    assert (restored(upgraded)["phase"], copied(upgraded)) == ("Done", set())
    assert pods_accounts(upgraded, "pool") == {FIRST}
    configs = str(list(upgraded.kube.stored("ConfigMap", "clickhouse", {SERVICE_LABEL: "pool"})))
    assert "/restore/" in configs
    assert source["place"]["prefix"] not in configs


def test_a_copy_that_fails_says_why_and_continues(upgraded: Stage) -> None:
    upgraded.backup_sql.store.read_only = True
    fill_pond(upgraded, backup="first")
    upgraded.run(lambda: "denied" in restored(upgraded).get("message", ""))
    upgraded.backup_sql.store.read_only = False
    upgraded.run(lambda: restored(upgraded)["phase"] == "Done")


def test_a_failed_restore_leaves_no_copy_when_its_warehouse_is_deleted(upgraded: Stage) -> None:
    upgraded.backup_sql.refusal = "Code: 48. Not supported"
    fill_pond(upgraded, backup="first")
    upgraded.run(lambda: restored(upgraded).get("phase") == "Failed")
    assert copied(upgraded)
    upgraded.delete("Service", "pool")
    delete(upgraded, "pond")
    assert copied(upgraded) == set()
