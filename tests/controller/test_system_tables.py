"""Who reads the system tables of a warehouse whose spec does not say."""

import pytest

from clickhouse_byoc.contract.names import GROUP, SERVICE_LABEL
from tests.controller.stage import PRIMARY, WAREHOUSE, Stage

LAKE = (f"{GROUP}/Warehouse", "clickhouse", "lake")
REQUIRED = "<select_from_system_db_requires_grant>1<"


def running(**spec: str) -> Stage:
    stage = Stage()
    stage.kube.person_makes("Warehouse", "lake", WAREHOUSE | spec)
    stage.kube.person_makes("Service", "main", PRIMARY)
    return stage.run_until_running("main")


def require_a_grant(stage: Stage) -> set[bool]:
    files = stage.kube.list("ConfigMap", "clickhouse", {SERVICE_LABEL: "main"})
    return {REQUIRED in each["data"]["config.xml"] for each in files}


def test_a_warehouse_that_is_written_by_hand_requires_a_grant() -> None:
    stage = running()
    assert stage.kube.present(*LAKE)["spec"]["systemTables"] == "granted"
    assert require_a_grant(stage) == {True}


@pytest.mark.parametrize(
    ("value", "lacking"),
    [
        ("everyone", []),
        ("everyone", ["spec", "status"]),
        ("everyone", ["spec"]),
        ("granted", ["spec"]),
    ],
)
def test_a_stored_warehouse_keeps_its_value_and_its_replicas(value: str, lacking: list) -> None:
    stage = running(systemTables=value)
    before = stage.serving("main")
    for section in lacking:
        del stage.kube.present(*LAKE)[section]["systemTables"]
    stage.restart()
    for _ in range(5):
        stage.one_round()
    assert stage.run_until_running("main").serving("main") == before
    assert require_a_grant(stage) == {value == "granted"}
