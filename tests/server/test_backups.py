from dataclasses import astuple
from typing import Any

import pytest
from lightkube.types import PatchType

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.operations.cluster import BACKUP, WAREHOUSE
from clickhouse_byoc.server.api.backups import (
    Configuration,
    configuration_document,
    schedule_change,
)
from clickhouse_byoc.server.api.problems import ApiError
from clickhouse_byoc.server.database.tables.organization import Activity
from tests.server.conftest import Api
from tests.server.warehouses import create_warehouse
from tests.waiting import wait_for

DAILY = {"periodHours": 24, "retentionHours": 24}
CHANGES: dict[str, tuple[Document, Document, tuple[Any, ...]]] = {
    "nothing": (DAILY, {}, (24, 24, None)),
    "a period": (DAILY, {"backupPeriodInHours": 6}, (6, 24, None)),
    "written as a fraction": (DAILY, {"backupPeriodInHours": 6.0}, (6, 24, None)),
    "the longest retention": (DAILY, {"backupRetentionPeriodInHours": 1080}, (24, 1080, None)),
    "a start time": (DAILY, {"backupStartTime": "03:00"}, (24, 24, "03:00")),
    "a start time resets another period": (
        {"periodHours": 12}, {"backupStartTime": "03:00"}, (24, 168, "03:00"),
    ),
    "a start time keeps every other day": (
        {"periodHours": 48}, {"backupStartTime": "03:00"}, (48, 168, "03:00"),
    ),
    "null resets": (
        {"periodHours": 48, "retentionHours": 72, "startTime": "03:00"},
        {
            "backupPeriodInHours": None,
            "backupRetentionPeriodInHours": None,
            "backupStartTime": None,
        },
        (1, 168, None),
    ),
}  # fmt: skip


@pytest.mark.parametrize(("before", "body", "expected"), CHANGES.values(), ids=CHANGES.keys())
def test_a_change_of_the_schedule(
    before: Document, body: Document, expected: tuple[Any, ...]
) -> None:
    change = schedule_change(before, Configuration.model_validate(body).sent_fields())
    after = {key: value for key, value in (before | change).items() if value is not None}
    assert astuple(configuration_document(after))[:3] == expected


def test_a_start_time_and_a_period_that_does_not_fit_are_refused() -> None:
    with pytest.raises(ApiError, match="needs a period of 24 or 48 hours"):
        schedule_change({"startTime": "03:00"}, {"backup_period_in_hours": 12})


@pytest.mark.cluster
def test_the_schedule_and_backups_of_a_service(cluster_api: Api) -> None:
    paths = create_warehouse(cluster_api, "ledger")
    cluster: Any = paths["cluster"]
    client, path = cluster_api.client, paths["primary"]
    assert client.get(f"{path}/backupConfiguration").json()["result"] == {
        "backupPeriodInHours": 1,
        "backupRetentionPeriodInHours": 168,
    }
    wanted = {
        "backupPeriodInHours": None,
        "backupRetentionPeriodInHours": 1080.0,
        "backupStartTime": "03:00",
    }
    changed = client.patch(f"{path}/backupConfiguration", json=wanted)
    assert changed.json()["result"] == {
        "backupPeriodInHours": 24,
        "backupRetentionPeriodInHours": 1080,
        "backupStartTime": "03:00",
    }
    stored = cluster.get(WAREHOUSE, "ledger", "clickhouse")["spec"]["backup"]
    assert stored == {
        "enabled": True,
        "periodHours": 1,
        "retentionHours": 1080,
        "startTime": "03:00",
    }
    with cluster_api.plane.database.read() as session:
        [activity] = session.query(Activity).all()
    assert activity.type == "service_update_backup_configuration"
    assert activity.before == {
        "backupPeriodInHours": 1, "backupRetentionPeriodInHours": 168, "backupStartTime": None,
    }  # fmt: skip

    made = client.post(f"{path}/backups").json()["result"]
    assert (made["status"], made["serviceId"]) == ("in_progress", path.rpartition("/")[2])
    status = {
        "phase": "Done", "type": "full", "sizeBytes": 4096, "durationSeconds": 7,
        "startedAt": "2026-05-01T03:00:00Z", "finishedAt": "2026-05-01T03:00:07Z",
    }  # fmt: skip
    resource: Any = BACKUP.resource()
    change = {"status": status}
    cluster.client.patch(
        resource.Status, made["backupName"], change, namespace="clickhouse",
        patch_type=PatchType.MERGE,
    )  # fmt: skip
    one = f"{path}/backups/{made['id']}"
    wait_for(
        lambda: client.get(one).json()["result"]["status"] == "done", within_s=20, what="it done"
    )
    [listed] = client.get(f"{path}/backups").json()["result"]
    assert (listed["id"], listed["sizeInBytes"], listed["type"]) == (made["id"], 4096, "full")
    assert client.get(f"{paths['secondary']}/backups").json()["result"] == []
    assert client.delete(one).status_code == 200


@pytest.mark.cluster
def test_backups_can_be_started_in_the_same_second(cluster_api: Api) -> None:
    path = create_warehouse(cluster_api, "orders")["primary"]
    answers = [cluster_api.client.post(f"{path}/backups") for _ in range(3)]
    assert [each.status_code for each in answers] == [200] * 3
    assert len({each.json()["result"]["backupName"] for each in answers}) == 3


@pytest.mark.cluster
def test_what_a_schedule_cannot_be(cluster_api: Api) -> None:
    paths = create_warehouse(cluster_api, "journal")
    for body, text in (
        ({"backupPeriodInHours": 7}, "backupPeriodInHours: 7 is not valid: must be one of 1, 2,"),
        ({"backupRetentionPeriodInHours": 30}, "must be a multiple of 24 from 24 to 1080"),
        ({"backupStartTime": "02:30"}, "must be a valid time (HH:00)"),
    ):
        answer = cluster_api.client.patch(f"{paths['primary']}/backupConfiguration", json=body)
        assert answer.status_code == 400 and text in answer.json()["error"]
    other = cluster_api.client.patch(f"{paths['secondary']}/backupConfiguration", json={})
    assert other.status_code == 400
