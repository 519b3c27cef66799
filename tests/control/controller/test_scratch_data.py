"""The controller erases files in the data bucket only for a deleted warehouse of `byoc verify`."""

import pytest

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.verification import (
    DATA_LEFT,
    MARK_LABEL,
    RUN_LABEL,
    copy_of,
    labels_of,
)
from tests.control.controller.stage import PRIMARY, WAREHOUSE, Stage

KIND = f"{GROUP}/Warehouse"
RUN = "verify-abc123"
LABELS = labels_of(RUN)
OTHERS = [f"data/ch-s3-{name}-ffffffff/replicas/r1/a" for name in ("lake", RUN)]
"""Of a user's warehouse, and of an earlier one with the run's name."""


def stage_with_files(name=RUN, labels=LABELS, retention="delete") -> Stage:
    stage = Stage()
    stage.kube.patch("ConfigMap", "byoc-system", "deployment", {"data": {"data_bucket": "data"}})
    stage.kube.person_makes("Warehouse", name, WAREHOUSE | {"dataRetention": retention})
    labelled = stage.kube.patch(KIND, "clickhouse", name, {"metadata": {"labels": labels}})
    own = (f"data/{warehouse_from(labelled).prefix}/replicas/{file}" for file in ("r1/a", "r2/b"))
    stage.backup_sql.store.objects |= dict.fromkeys((*OTHERS, *own), b"rows")
    return stage.run(lambda: stage.status(name, "Warehouse").get("phase") == "Ready")


def delete(stage: Stage, name: str = RUN) -> None:
    stage.delete("Warehouse", name)
    stage.run(lambda: not stage.names("Warehouse"))


@pytest.mark.parametrize("name", [RUN, copy_of(RUN)])
def test_its_own_folder_is_erased_before_the_warehouse_is_gone(name: str) -> None:
    stage = stage_with_files(name)
    assert len(stage.backup_sql.store.objects) == 4
    delete(stage, name)
    assert list(stage.backup_sql.store.objects) == OTHERS


KEPT = {
    "only the name": (RUN, {}, "delete"),
    "without the mark": (RUN, {RUN_LABEL: RUN}, "delete"),
    "without the run": (RUN, {MARK_LABEL: LABELS[MARK_LABEL]}, "delete"),
    "copied labels": ("lake", LABELS, "delete"),
    "copied labels and a longer name": (f"{RUN}-mine", LABELS, "delete"),
    "labelled with its own name": ("lake", labels_of("lake"), "delete"),
    "a name that no run has": ("verify-orders", labels_of("verify-orders"), "delete"),
    "data is retained": (RUN, LABELS, "retain"),
}


@pytest.mark.parametrize(("name", "labels", "retention"), KEPT.values(), ids=KEPT.keys())
def test_other_warehouses_keep_their_files(name, labels, retention) -> None:
    stage = stage_with_files(name, labels, retention)
    delete(stage, name)
    assert len(stage.backup_sql.store.objects) == 4


def test_nothing_is_erased_while_a_service_uses_the_warehouse() -> None:
    stage = stage_with_files()
    stage.kube.person_makes("Service", "mine", PRIMARY | {"warehouse": RUN})
    stage.run(lambda: stage.status("mine").get("phase") == "Running")
    stage.delete("Warehouse", RUN)
    for _ in range(5):
        stage.one_round()
    assert len(stage.backup_sql.store.objects) == 4


def test_a_bucket_that_refuses_is_reported_and_holds_nothing_up(monkeypatch) -> None:
    def refuse(*_: object) -> bool:
        raise StoreError("access denied")

    stage = stage_with_files()
    monkeypatch.setattr(stage.backup_sql.store, "erase", refuse)
    delete(stage)
    [message] = [each["message"] for each in stage.kube.events if each["reason"] == DATA_LEFT]
    assert f"ch-s3-{RUN}-" in message
