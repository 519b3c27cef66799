"""A drill through the API ends without its client, and deletes nothing but its own copy."""

from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import DRILL_OF, LAST_DRILL
from clickhouse_byoc.operations.backups.backups import Backups, Source
from clickhouse_byoc.operations.backups.drills import DRILL_TIMEOUT, drill_from, is_due, last_drill
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from tests.server.tasks.lake import OFFICE, Lake
from tests.waiting import wait_for

START = datetime(2026, 5, 1, tzinfo=UTC)
EQUAL = {"phase": "Done", "reason": "FiguresEqual", "tables": 2, "backup": "good"}
SOON, SECOND = timedelta(minutes=5), timedelta(seconds=1)
STATES = {
    "not begun": ({}, SOON, "in_progress"),
    "equal": (EQUAL, SOON, "passed"),
    "equal, and noticed late": (EQUAL, 2 * DRILL_TIMEOUT, "passed"),
    "a table differs": (EQUAL | {"differing": ["d.t"]}, SOON, "failed"),
    "nothing to compare with": (EQUAL | {"reason": "NoFigures"}, SOON, "unverified"),
    "the restore failed": ({"phase": "Failed"}, SOON, "failed"),
    "just in time": ({"phase": "Restoring"}, DRILL_TIMEOUT - SECOND, "in_progress"),
    "too long": ({"phase": "Restoring"}, DRILL_TIMEOUT, "failed"),
}


def copy(restore: Document, *, drill: bool = True, noted: bool = True) -> Document:
    annotations = {DRILL_OF: "lake"} if noted else {}
    return {
        "metadata": {
            "name": "c",
            "creationTimestamp": START.isoformat(),
            "annotations": annotations,
        },
        "spec": {"restoreFrom": {"backup": "good", "drill": drill}},
        "status": {"restore": restore},
    }


@pytest.mark.parametrize(("restore", "age", "state"), STATES.values(), ids=STATES.keys())
def test_the_state_of_a_drill(restore: Document, age: timedelta, state: str) -> None:
    assert drill_from(copy(restore), START + age).state == state
    assert is_due(copy(restore), START + age) is (state != "in_progress")


def test_real_restores_and_drills_of_the_command_are_never_deleted() -> None:
    assert not is_due(copy(EQUAL, drill=False), START)
    assert not is_due(copy(EQUAL, noted=False), START)


def test_an_edited_result_counts_as_none() -> None:
    assert last_drill({"metadata": {"annotations": {LAST_DRILL: '{"state": "fine"}'}}}) is None


@pytest.mark.cluster
def test_a_drill_leaves_only_its_result(lake: Lake) -> None:
    lake.create()
    assert "has no complete backup" in lake.call("POST /drill")["error"]
    lake.add_backup("good")
    assert lake.call("GET /drill")["status"] == 404
    assert lake.call("POST /drill")["result"]["state"] == "in_progress"
    [name] = lake.names(WAREHOUSE) - {"lake", "main"}
    assert lake.object(name)["spec"]["allowlist"] == OFFICE
    assert "Another drill of lake is running" in lake.call("POST /drill")["error"]

    lake.play.report(WAREHOUSE, name, {"restore": EQUAL})
    wait_for(lambda: name not in lake.names(WAREHOUSE), within_s=60, what="the copy deleted")
    wait_for(lake.is_known, within_s=30, what="the result")
    found = lake.call("GET /drill")["result"]
    assert (found["state"], found["backupName"], found["comparedTables"]) == ("passed", "good", 2)
    assert lake.names(SERVICE) == {"shop", "side"}

    lake.call("POST /drill", {"backupId": lake.call("GET /backups")["result"][0]["id"]})
    assert lake.call("DELETE /drill")["status"] == 200
    assert (lake.call("GET /drill")["result"], lake.names(SERVICE)) == (found, {"shop", "side"})
    assert "No drill of lake is running" in lake.call("DELETE /drill")["error"]
    assert lake.activities() == ["backup_drill", "backup_drill", "backup_drill_cancel"]


@pytest.mark.cluster
def test_a_restore_is_no_more_open_than_its_original(lake: Lake) -> None:
    lake.create()
    lake.add_backup("good")
    Backups(cluster=lake.cluster).restore(Source(backup="good"), "again", "again")
    assert lake.object("again")["spec"]["allowlist"] == OFFICE
