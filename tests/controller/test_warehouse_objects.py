"""Whatever is deleted around a warehouse is created again, and its credentials stay the same."""

import base64
from typing import Any

import pytest

from clickhouse_byoc.contract.names import COPY_LABEL, DELETED_WITH, SERVICE_LABEL
from clickhouse_byoc.controller.cluster import Key
from tests.controller.stage import PRIMARY, Stage

SECRET = ("Secret", "clickhouse", "lake-credentials")


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    found = stage.world.cluster.warehouse(Key("clickhouse", "lake"))
    assert found is not None
    stage.world.cluster.record_changes(found[0], (("uuid-of-dropped", None),))
    return stage


@pytest.fixture
def lake(running_lake: Stage) -> Stage:
    return running_lake.copy()


def settle(stage: Stage) -> None:
    for _ in range(8):
        stage.one_round()
        stage.kube.tick()


def data(stage: Stage) -> dict[str, str]:
    return dict(stage.kube.present(*SECRET).get("data") or {})


def coded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def ready(stage: Stage) -> dict[str, Any]:
    return next(c for c in stage.status("lake", "Warehouse")["conditions"] if c["type"] == "Ready")


def warnings(stage: Stage) -> list[str]:
    return [event["reason"] for event in stage.kube.events if event["type"] == "Warning"]


def own_objects(stage: Stage, *, copies: bool) -> dict[tuple[str, str, str], Any]:
    """The content of the objects that belong to the warehouse, and to none of its services."""
    return {
        key: (document.get("data"), document.get("spec"))
        for key, document in stage.kube.documents.items()
        if DELETED_WITH in document["metadata"].get("annotations", ())
        and SERVICE_LABEL not in document["metadata"]["labels"]
        and (COPY_LABEL in document["metadata"]["labels"]) == copies
    }


@pytest.mark.parametrize("copies", [False, True])
def test_objects_return_one_by_one_and_all_at_once(lake: Stage, copies: bool) -> None:
    before, replicas = own_objects(lake, copies=copies), lake.serving("main")
    assert len(before) == (2 if copies else 7)
    for keys in (*([key] for key in before), before):
        stage = lake.copy()
        for key in keys:
            stage.kube.delete(*key)
        stage.restart()
        settle(stage)
        assert own_objects(stage, copies=copies) == before, keys
        assert (ready(stage)["status"], stage.serving("main")) == ("True", replicas), keys


DAMAGE = {
    "emptied": None,
    "one key removed": {"interserver_password": None},
    "one key blank": {"cluster_secret": coded("\n")},
    "only a hash for the controller": {"operator_password": None},
}


@pytest.mark.parametrize("damage", DAMAGE.values(), ids=DAMAGE.keys())
def test_a_damaged_secret_is_restored_with_a_warning(lake: Stage, damage: Any) -> None:
    before = data(lake)
    lake.kube.events.clear()
    lake.kube.patch(*SECRET, {"data": damage})
    settle(lake)
    assert (data(lake), warnings(lake)) == (before, ["CredentialsRestored"])


def test_a_secret_that_the_owner_wrote_again_keeps_the_new_password(lake: Stage) -> None:
    before = data(lake)
    lake.kube.present(*SECRET)["data"] = {"default_password": coded("mine")}
    settle(lake)
    del before["default_password_sha256"]
    assert data(lake) == before | {"default_password": coded("mine")}


def test_the_copy_follows_changes_and_forgets_a_removed_password(lake: Stage) -> None:
    change = {"default_password": None, "default_password_sha256": coded("0" * 64)}
    lake.kube.patch(*SECRET, {"data": change})
    settle(lake)
    before = data(lake)
    lake.kube.delete(*SECRET)
    settle(lake)
    assert data(lake) == before
    assert "default_password" not in before


def test_without_a_copy_nothing_is_generated_and_the_condition_names_the_repair(
    lake: Stage,
) -> None:
    before, keeper = lake.kube.present(*SECRET), ("StatefulSet", "clickhouse", "lake-keeper")
    for key in (SECRET, keeper, *own_objects(lake, copies=True)):
        lake.kube.delete(*key)
    settle(lake)
    assert lake.kube.find(*SECRET) is None
    assert lake.kube.find(*keeper) is not None, "other repairs go on"
    assert (ready(lake)["status"], ready(lake)["reason"]) == ("False", "CredentialsLost")
    assert "byoc warehouse reset-credentials lake" in ready(lake)["message"]
    assert "CredentialsLost" in warnings(lake)
    lake.kube.put(before)
    settle(lake)
    assert ready(lake)["status"] == "True"


def test_a_change_after_the_loss_of_the_catalog_keeps_the_earlier_ones(lake: Stage) -> None:
    cluster = lake.world.cluster
    found = cluster.warehouse(Key("clickhouse", "lake"))
    assert found is not None
    lake.kube.delete("ConfigMap", "clickhouse", "lake.databases")
    cluster.record_changes(found[0], (("uuid-of-renamed", "shop"),))
    catalog = cluster.catalog(found[0])
    assert (set(catalog.changes), catalog.revision) == ({"uuid-of-dropped", "uuid-of-renamed"}, 2)
