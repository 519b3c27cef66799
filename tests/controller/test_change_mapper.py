from typing import Any

from clickhouse_byoc.contract.names import SERVICE_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.change_mapper import (
    ChangeMapper,
    WorkItem,
    WorkKind,
    items_for_child,
)

MAIN, READER = (WorkItem(WorkKind.SERVICE, Key("clickhouse", name)) for name in ("main", "reader"))
LAKE = WorkItem(WorkKind.WAREHOUSE, Key("clickhouse", "lake"))
BACKUPS = WorkItem(WorkKind.BACKUPS, Key("clickhouse", "lake"))


def service(name: str, generation: int = 1, **status: Any) -> dict[str, Any]:
    meta = {"name": name, "namespace": "clickhouse", "generation": generation, "uid": name}
    return {"metadata": meta, "spec": {"warehouse": "lake"}, "status": status}


def warehouse(**status: Any) -> dict[str, Any]:
    meta = {"name": "lake", "namespace": "clickhouse", "generation": 1, "uid": "lake"}
    return {"metadata": meta, "spec": {}, "status": status}


def watching() -> ChangeMapper:
    seen = ChangeMapper()
    seen.items_for_service(None, service("main"))
    seen.items_for_service(None, service("reader"))
    return seen


def test_a_new_service_concerns_its_whole_warehouse() -> None:
    assert watching().items_for_service("ADDED", service("third")) >= {MAIN, READER, LAKE, BACKUPS}


def test_an_edit_concerns_the_service_alone() -> None:
    assert watching().items_for_service("MODIFIED", service("main", generation=2)) == {MAIN}


def test_own_status_write_does_not_requeue_unless_others_depend_on_it() -> None:
    seen = watching()
    assert seen.items_for_service("MODIFIED", service("main", op={"state": "Make"})) == set()
    running = service("main", phase="Running")
    assert seen.items_for_service("MODIFIED", running) == {MAIN, READER, LAKE, BACKUPS}


def test_a_removed_service_concerns_the_rest() -> None:
    assert watching().items_for_service("DELETED", service("reader")) == {MAIN, LAKE, BACKUPS}


def test_keeper_that_becomes_ready_concerns_the_services() -> None:
    seen = watching()
    seen.items_for_warehouse("ADDED", warehouse(keeper={"ready": 1}))
    assert seen.items_for_warehouse("MODIFIED", warehouse(keeper={"ready": 1})) == set()
    assert seen.items_for_warehouse("MODIFIED", warehouse(keeper={"ready": 2})) == {
        MAIN,
        READER,
        LAKE,
        BACKUPS,
    }


def test_the_version_of_a_warehouse_concerns_its_services() -> None:
    seen = watching()
    seen.items_for_warehouse("ADDED", warehouse(image="server:26.9"))
    assert seen.items_for_warehouse("MODIFIED", warehouse(image="server:26.9")) == set()
    assert seen.items_for_warehouse("MODIFIED", warehouse(image="server:26.10")) >= {MAIN, READER}


def test_a_backup_concerns_the_backups_of_its_warehouse() -> None:
    seen = watching()
    meta = {"name": "b", "namespace": "clickhouse", "generation": 1, "uid": "b"}
    backup = {"metadata": meta, "spec": {"warehouse": "lake"}}
    assert seen.items_for_backup("ADDED", backup) == {BACKUPS}
    progress = backup | {"status": {"filesWritten": 1}}
    assert seen.items_for_backup("MODIFIED", progress) == set()
    assert seen.items_for_backup("MODIFIED", backup | {"status": {"phase": "Done"}}) == {BACKUPS}
    assert seen.items_for_backup("DELETED", backup) == {BACKUPS}


def test_a_pod_concerns_its_service_and_a_keeper_pod_its_warehouse() -> None:
    labels = {WAREHOUSE_LABEL: "lake"}
    pod = {"metadata": {"name": "p", "namespace": "clickhouse", "labels": labels}}
    assert items_for_child(pod) == {LAKE}
    labels[SERVICE_LABEL] = "main"
    assert items_for_child(pod) == {MAIN}
    assert items_for_child({"metadata": {"name": "p", "namespace": "clickhouse"}}) == set()
