"""Requests for backups, restores and recoveries that are refused or fail, and their outcome."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

import pytest

from clickhouse_byoc.contract.names import DRILL_OF, RESTORE_TABLES
from clickhouse_byoc.contract.table_restore import Step, TableRestore, requested_tables
from clickhouse_byoc.errors import ChangedMeanwhileError, NotFoundError, OperationError
from clickhouse_byoc.operations.backups.backups import Backups, Source
from clickhouse_byoc.operations.backups.drills import Drills, drill_name
from clickhouse_byoc.operations.backups.table_restores import (
    Selection,
    TableRestores,
    describe_progress,
)
from clickhouse_byoc.operations.cluster import BACKUP, SERVICE, WAREHOUSE, Kind
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.warehouses.keeper_recovery import KeeperRecovery
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from tests.controller.memory_kube import START, merge
from tests.controller.stage import PRIMARY, READER

AT_ONCE = timedelta(seconds=-1)
TABLE = Selection(table="d.t")
BEGUN = "2026-01-05T11:00:00Z"


@dataclass
class Objects:
    documents: dict[tuple[str, str], dict[str, Any]] = field(default_factory=dict)

    def put(self, kind: Kind, name: str, spec: dict[str, Any], **status: Any) -> dict[str, Any]:
        meta = {"name": name, "namespace": "clickhouse", "uid": name, "resourceVersion": "1"}
        document = {"metadata": meta | {"creationTimestamp": BEGUN}, "spec": spec, "status": status}
        self.documents[kind.name, name] = document
        return document

    def create(self, kind: Kind, document: dict[str, Any]) -> dict[str, Any]:
        made = self.put(kind, document["metadata"]["name"], {})
        merge(made, document)
        return made

    def find(self, kind: Kind, name: str, namespace: str = "") -> dict[str, Any] | None:
        return self.documents.get((kind.name, name))

    def get(self, kind: Kind, name: str, namespace: str = "") -> dict[str, Any]:
        if (found := self.find(kind, name)) is None:
            raise NotFoundError(name)
        return found

    def list(self, kind: Kind, namespace: str) -> Any:
        return [each for key, each in self.documents.items() if key[0] == kind.name]

    def patch(self, kind: Kind, name: str, namespace: str, change: dict[str, Any]) -> None:
        merge(self.get(kind, name), change)

    def delete(self, kind: Kind, name: str, namespace: str) -> None:
        self.get(kind, name)
        del self.documents[kind.name, name]


@pytest.fixture
def cluster() -> Objects:
    made = Objects()
    made.put(WAREHOUSE, "lake", {})
    made.put(SERVICE, "main", PRIMARY.copy(), phase="Running")
    made.put(BACKUP, "good", {"warehouse": "lake"}, phase="Done", startedAt=BEGUN, chain=1)
    return made


@pytest.fixture
def backups(cluster: Any) -> Backups:
    return Backups(cluster=cluster)


@pytest.mark.parametrize(
    ("warehouse", "options", "says"),
    [
        ("main", {}, "main is a service"),
        ("lake", {"backup": "good", "at": START}, "not both"),
        ("lake", {"at": START - timedelta(days=1)}, "no good backup at or before"),
        ("lake", {}, "is stopped"),
    ],
)
def test_a_restore_of_tables_that_cannot_begin_is_not_requested(
    cluster: Objects, backups: Backups, warehouse: str, options: dict, says: str
) -> None:
    if says == "is stopped":
        cluster.get(SERVICE, "main")["spec"]["desired"] = "Stopped"
    with pytest.raises(OperationError, match=says):
        TableRestores(backups=backups).start(warehouse, TABLE, **options)
    assert requested_tables(cluster.get(WAREHOUSE, "lake")) is None


def test_a_request_that_came_in_between_is_not_overwritten(cluster, backups: Backups) -> None:
    other = Selection(table="d.other").request("good")

    def overtaken(*_: object) -> None:
        del cluster.patch
        cluster.get(WAREHOUSE, "lake")["metadata"]["annotations"] = {
            RESTORE_TABLES: other.as_text()
        }
        raise ChangedMeanwhileError("changed")

    cluster.patch = overtaken
    with pytest.raises(OperationError, match=r"d\.other is still being restored"):
        TableRestores(backups=backups).start("lake", TABLE)


def test_cancelling_nothing_is_not_called_a_success(cluster: Objects, backups: Backups) -> None:
    with pytest.raises(OperationError, match="Nothing is being restored"):
        TableRestores(backups=backups).cancel("lake")
    lake = cluster.get(WAREHOUSE, "lake")
    cluster.put(WAREHOUSE, drill_name(lake), {})  # a user's warehouse with that name
    with pytest.raises(OperationError, match="No drill of lake"):
        Drills(backups=backups).cancel(lake)


@pytest.mark.parametrize(
    ("state", "says"),
    [
        ({"started_at": None}, "Waiting for the controller"),
        ({"waiting_for": "no replica serves"}, "because no replica serves"),
        ({"read_bytes": 120, "total_bytes": 100}, "100 B of 100 B"),
    ],
)
def test_the_progress_of_a_restore_says_why_it_takes_time(state: dict, says: str) -> None:
    copying = {"request": TABLE.request("good"), "step": Step.COPYING, "started_at": START}
    assert says in describe_progress(TableRestore(**copying | state))


def test_a_restore_does_not_take_the_name_of_a_warehouse(backups: Backups) -> None:
    with pytest.raises(OperationError, match="'lake' already exists"):
        backups.restore(Source(backup="good"), "lake", "again")


def test_a_restore_whose_service_is_refused_leaves_nothing(cluster, backups, monkeypatch) -> None:
    def refuse(*_: object) -> None:
        raise OperationError("over the quota")

    before = set(cluster.documents)
    monkeypatch.setattr(Services, "add", refuse)
    with pytest.raises(OperationError, match="over the quota"):
        backups.restore(Source(backup="good"), "pond", "pool")
    assert set(cluster.documents) == before


def test_a_warehouse_that_was_not_restored_is_not_activated(backups: Backups) -> None:
    with pytest.raises(OperationError, match="was not restored"):
        backups.inactive_in("lake")


def test_a_drill_without_its_service_is_still_deleted(cluster: Objects, backups: Backups) -> None:
    lake = cluster.get(WAREHOUSE, "lake")
    copy = cluster.put(
        WAREHOUSE, drill_name(lake), {"restoreFrom": {"backup": "good", "drill": True}}
    )
    copy["metadata"]["annotations"] = {DRILL_OF: "lake"}
    Drills(backups=backups).cancel(lake)
    assert cluster.list(WAREHOUSE, "") == [lake]


@pytest.mark.parametrize(
    ("phase", "says"),
    [("Failed", "failed: why"), ("Incomplete", "incomplete: why"), ("", "deleted")],
)
def test_only_a_good_backup_ends_the_wait_well(cluster, backups, phase: str, says: str) -> None:
    if phase:
        cluster.put(BACKUP, "new", {"warehouse": "lake"}, phase=phase, message="why")
    with pytest.raises(OperationError, match=says):
        backups.wait("new", AT_ONCE)


@pytest.mark.parametrize(("name", "says"), [("pond", "failed: why"), ("gone", "was deleted")])
def test_only_a_finished_restore_ends_the_wait_well(cluster, backups, name: str, says: str) -> None:
    failed = {"phase": "Failed", "message": "why"}
    cluster.put(WAREHOUSE, "pond", {"restoreFrom": {"backup": "good"}}, restore=failed)
    with pytest.raises(OperationError, match=says):
        backups.wait_for_restore(name, AT_ONCE)


def recovery_in(cluster: Any, phase: str, *, lost: bool = False) -> KeeperRecovery:
    recovery = {"request": "1", "phase": phase, "startedAt": BEGUN, "message": "why"}
    cluster.put(WAREHOUSE, "lake", {}, recovery=recovery, keeper={"dataLost": lost})
    return KeeperRecovery(warehouses=Warehouses(cluster=cluster), name="lake")


@pytest.mark.parametrize(
    ("phase", "lost", "joined"),
    [
        ("StoppingServers", True, "1"),
        ("RestoringTables", False, "1"),
        ("RestoringTables", True, None),
    ],
)
def test_a_recovery_is_joined_unless_keeper_was_lost_again(cluster, phase, lost, joined) -> None:
    assert recovery_in(cluster, phase, lost=lost).running_request() == joined


def test_a_recovery_that_the_controller_refuses_is_an_error(cluster: Objects) -> None:
    with pytest.raises(OperationError, match="is not recovered: why"):
        recovery_in(cluster, "Refused").wait("1", AT_ONCE)


def test_only_its_own_services_keep_a_warehouse(cluster: Objects) -> None:
    cluster.put(SERVICE, "unreadable", {"warehouse": "pond", "role": "unknown"})
    Warehouses(cluster=cluster).refuse_while_served("empty")
    with pytest.raises(OperationError, match="Warehouse lake has services"):
        Warehouses(cluster=cluster).refuse_while_served("lake")


def test_a_recovery_has_ended_when_its_own_services_serve(cluster: Objects) -> None:
    cluster.put(SERVICE, "other", PRIMARY | {"warehouse": "pond"}, phase="Degraded")
    cluster.put(SERVICE, "unreadable", {"warehouse": "pond", "role": "unknown"})
    recovery_in(cluster, "Done").wait("1", AT_ONCE)
    cluster.put(SERVICE, "reports", READER, phase="Degraded")
    with pytest.raises(OperationError, match="reports: not done"):
        recovery_in(cluster, "Done").wait("1", AT_ONCE)


def test_a_dropped_table_comes_from_the_newest_backup_that_has_it(cluster, backups) -> None:
    figures = {"database": "d", "parts": 1, "rows": 1, "bytes": 1, "checksum": "0"}
    for hour, table, trimmed in ((12, "", 1), (13, "t", 1), (14, "other", 0), (15, "other", 0)):
        status = {"tables": [figures | {"table": table}] * bool(table), "trimmedTables": trimmed}
        status |= {"phase": "Done", "startedAt": f"2026-01-05T{hour}:00:00Z", "chain": 1}
        cluster.put(BACKUP, f"at-{hour}", {"warehouse": "lake"}, **status)

    def chosen(selection: Selection, at: datetime | None = None) -> str:
        return TableRestores(backups=backups).choose_backup("lake", selection.request(""), None, at)

    assert chosen(TABLE) == "at-13"
    assert chosen(TABLE, START + timedelta(minutes=30)) == "at-12"
    assert chosen(Selection(database="d")) == chosen(Selection(table="d.view")) == "at-15"
