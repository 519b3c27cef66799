"""Usage records become daily costs, whatever order they arrive in."""

import json
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from uuid import UUID

import boto3
import httpx2
import pytest
from moto import mock_aws

from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
    KnownCluster,
)
from clickhouse_byoc.server.settings import UsageRecords
from clickhouse_byoc.server.usage.collector import UsageCollector
from clickhouse_byoc.telemetry.hourly_usage import HourlyUsage, StorageUsage, Usage, usage_document
from tests.local.gcp.server import started_local_gcp
from tests.server.conftest import Api

DAY = datetime(2026, 5, 1, tzinfo=UTC)
HOUR = timedelta(hours=1)
WAREHOUSE_ID, SERVICE_ID = UUID(int=1), UUID(int=2)
GIB_HOURS = 16 * 24
"""Of a service with 16 GiB on a whole day."""


class Records:
    """An operator's bucket, and a collector that reads it."""

    def __init__(self, api: Api, cloud: str, put: Callable[[str, str], object]) -> None:
        self.api, self.put = api, put
        infrastructure_id = api.add_infrastructure(
            state=InfrastructureState.TERMINATED,
            cloud_provider=cloud,
            deployment="acme",
            created_at=DAY - HOUR,
        )
        with api.plane.database.write() as session:
            session.add(known_cluster(infrastructure_id))
            self.infrastructure = session.get_one(Infrastructure, infrastructure_id)
        self.collector = UsageCollector(
            database=api.plane.database,
            clusters=api.plane.clusters,
            metrics=api.plane.metrics,
            prices=api.plane.prices,
            records={cloud: UsageRecords(bucket="usage", region="us-east-1")},
        )

    def write(self, hour: datetime, *, minutes: int = 60, memory_gib: int = 16) -> None:
        covered = timedelta(minutes=minutes)
        used = Usage(memory_gib_seconds=memory_gib * covered.total_seconds())
        stored = StorageUsage(data_gib_seconds=730 * covered.total_seconds())
        usage = HourlyUsage(
            hour=hour,
            covered=covered,
            services={("main", "primary"): used},
            warehouses={"main": stored},
        )
        key = f"usage/111111111111/acme/eu-central-1/{hour:%Y/%m/%d/%H}.json"
        self.put(key, json.dumps(usage_document(usage, {})))

    def write_day(self, day: datetime = DAY, **values: int) -> None:
        for hour in range(24):
            self.write(day + hour * HOUR, **values)

    def collect(self, after: timedelta) -> None:
        self.collector.collect(self.infrastructure, DAY + after)

    def report(self, query: str = "") -> dict:
        days = "from_date=2026-05-01&to_date=2026-05-31"
        return self.api.client.get(f"{self.api.organization}/usageCost?{days}{query}").json()[
            "result"
        ]

    def gib_hours(self) -> float:
        [service] = [each for each in self.report()["costs"] if each["entityType"] == "service"]
        return service["metrics"]["computeCHC"] / 0.0102


def known_cluster(infrastructure_id: UUID) -> KnownCluster:
    warehouse = {"metadata": {"name": "main", "uid": str(WAREHOUSE_ID)}, "spec": {}}
    service = {
        "metadata": {"name": "primary", "uid": str(SERVICE_ID)},
        "spec": {
            "warehouse": "main",
            "role": "primary",
            "displayName": "Shop",
            "tags": [{"key": "team", "value": "web"}, {"key": "production"}],
        },
    }
    documents = {"Warehouse": [warehouse], "Service": [service]}
    return KnownCluster(infrastructure_id=infrastructure_id, seen_at=DAY, documents=documents)


@pytest.fixture
def records(api: Api, monkeypatch: pytest.MonkeyPatch) -> Iterator[Records]:
    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
        monkeypatch.setenv(name, "testing")
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)
    with mock_aws():
        s3 = boto3.client("s3", region_name="us-east-1")
        s3.create_bucket(Bucket="usage")
        yield Records(
            api, "aws", lambda key, text: s3.put_object(Bucket="usage", Key=key, Body=text)
        )


def test_records_of_google_cloud_are_read_from_cloud_storage(api: Api, tmp_path: Path) -> None:
    with (
        started_local_gcp(tmp_path) as gcp,
        httpx2.Client(
            base_url=gcp.url, headers={"Authorization": "Bearer local"}, timeout=60
        ) as http,
    ):

        def put(key: str, text: str) -> None:
            query = {"name": key, "uploadType": "media"}
            http.post(
                "upload/storage/v1/b/usage/o",
                params=query,
                content=text,
                headers={"Content-Type": "text/plain"},
            ).raise_for_status()

        http.post(
            f"storage/v1/b?project={DEFAULT_PROJECT}", json={"name": "usage"}
        ).raise_for_status()
        records = Records(api, "gcp", put)
        records.collector.environment = lambda: environment(gcp.url, DEFAULT_PROJECT, "us-east1")
        records.write_day()
        found = records.collector.hours(records.infrastructure, DAY + HOUR, DAY + 3 * HOUR)
    assert [each.hour for each in found] == [DAY + HOUR, DAY + 2 * HOUR]
    assert found[0].services["main", "primary"].memory_gib_seconds == 16 * 3600


def test_a_day_has_one_cost_for_each_service_and_warehouse(records: Records) -> None:
    records.write_day()
    records.collect(after=timedelta(days=1))
    assert records.report() == {
        "grandTotalCHC": round(GIB_HOURS * 0.0102 + 24 * 0.023, 6),
        "costs": [
            {
                "dataWarehouseId": str(WAREHOUSE_ID),
                "date": "2026-05-01",
                "entityType": "datawarehouse",
                "entityId": str(WAREHOUSE_ID),
                "entityName": "main",
                "metrics": {"storageCHC": 0.552, "backupCHC": 0},
                "totalCHC": 0.552,
                "feeCHC": 0,
                "locked": False,
            },
            {
                "dataWarehouseId": str(WAREHOUSE_ID),
                "serviceId": str(SERVICE_ID),
                "date": "2026-05-01",
                "entityType": "service",
                "entityId": str(SERVICE_ID),
                "entityName": "Shop",
                "metrics": {"computeCHC": 3.9168},
                "totalCHC": 3.9168,
                "feeCHC": 0,
                "locked": False,
            },
        ],
    }


def test_the_summary_has_the_sums_of_the_report(records: Records) -> None:
    for day in (DAY, DAY + 24 * HOUR):
        records.write_day(day)
    records.collect(50 * HOUR)
    report, api = records.report(), records.api
    path = f"{api.organization}/usageCost/summary?from_date=2026-05-01&to_date=2026-05-31&limit=1"
    summary = api.client.get(path).json()["result"]
    assert report["grandTotalCHC"] > 0
    days = [each["totalCHC"] for each in summary["days"]]
    assert (len(days), sum(days)) == (31, pytest.approx(report["grandTotalCHC"], abs=0.01))
    [first] = summary["entities"]
    own = [each["totalCHC"] for each in report["costs"] if each["entityId"] == first["entityId"]]
    assert (first["totalCHC"], len(own)) == (pytest.approx(sum(own), abs=0.01), 2)
    assert summary["entityCount"] == 2


def test_an_hour_counts_once_and_late_records_count(records: Records) -> None:
    records.write(DAY, minutes=30)
    records.collect(after=2 * HOUR)
    records.collect(after=2 * HOUR)
    assert records.gib_hours() == pytest.approx(8)
    records.write_day()
    records.collect(after=timedelta(days=2))
    assert records.gib_hours() == pytest.approx(GIB_HOURS)


def test_a_record_that_covers_less_does_not_replace_a_known_one(records: Records) -> None:
    records.write_day()
    records.collect(after=timedelta(days=1))
    records.write(DAY, minutes=5)
    records.collect(after=timedelta(days=1))
    assert records.gib_hours() == pytest.approx(GIB_HOURS)


def test_a_day_is_final_three_days_after_its_end(records: Records) -> None:
    records.write_day()
    records.collect(after=timedelta(days=4) - HOUR)
    assert not records.report()["costs"][0]["locked"]
    records.collect(after=timedelta(days=4))
    assert records.report()["costs"][0]["locked"]
    records.write_day(memory_gib=99)
    records.collect(after=timedelta(days=5))
    assert records.gib_hours() == pytest.approx(GIB_HOURS)


def test_a_server_that_was_down_for_a_week_catches_up(records: Records) -> None:
    for day in range(8):
        records.write_day(DAY + timedelta(days=day))
    records.collect(after=timedelta(days=8))
    costs = records.report()["costs"]
    assert len(costs) == 16
    assert [each["locked"] for each in costs[::2]] == [True] * 5 + [False] * 3


def test_costs_are_filtered_by_tags(records: Records) -> None:
    records.write_day()
    records.collect(after=timedelta(days=1))
    found = {
        text: len(records.report(f"&filter={text}")["costs"])
        for text in ("tag:team=web", "tag:team=data", "tag:production", "tag:owner")
    }
    assert found == {"tag:team=web": 2, "tag:team=data": 0, "tag:production": 2, "tag:owner": 0}


@pytest.mark.parametrize(
    ("query", "text"),
    [
        ("from_date=2026-05-01&to_date=2026-06-01", "must be from 0 to 30 days after from_date"),
        ("from_date=2026-05-02&to_date=2026-05-01", "must be from 0 to 30 days after from_date"),
        ("from_date=2026-05-01", "toDate: is required"),
        ("from_date=2026-05-01&to_date=2026-05-02&filter=team", "use tag:KEY=VALUE or tag:KEY"),
    ],
    ids=["32 days", "backwards", "no end", "not a tag"],
)
def test_a_report_is_refused(api: Api, query: str, text: str) -> None:
    answer = api.client.get(f"{api.organization}/usageCost?{query}")
    assert answer.status_code == 400 and text in answer.json()["error"]


def test_an_estimate_of_a_new_service_has_a_range(api: Api) -> None:
    body = {
        "byocId": str(api.add_infrastructure()),
        "minReplicaMemoryGb": 8.0,
        "maxReplicaMemoryGb": 32,
        "numReplicas": 3,
    }
    result = api.client.post(f"{api.organization}/estimate", json=body).json()["result"]
    keeper, volumes = 6 * 0.0102 + 30 * 0.08 / 730, 3 * 100 * 0.08 / 730
    fast_volumes = 3 * (214 * 0.08 + 375 * 0.04 + 1000 * 0.005) / 730
    wanted = {"min": 0.2448 + volumes + keeper, "max": 0.9792 + fast_volumes + keeper}
    assert result["addedPerHour"]["total"] == pytest.approx(wanted, abs=1e-6)
    sleeping = api.client.post(f"{api.organization}/estimate", json=body | {"idleScaling": True})
    assert sleeping.json()["result"]["perHour"]["total"]["min"] == round(volumes + keeper, 6)


@pytest.mark.parametrize(
    ("cloud", "region", "hourly", "as_of"),
    [
        ("aws", "eu-central-1", 0.10 + 3 * 0.045 + 32 * 0.0102, "2026-06-17"),
        ("gcp", "europe-west4", 0.10 + 3 * 0.0014 + 32 * 0.01134, "2026-08-20"),
        ("azure", "westeurope", 0.15 + 32 * 0.012, "2026-12-29"),
    ],
)
def test_an_estimate_of_a_deployment(
    api: Api, cloud: str, region: str, hourly: float, as_of: str
) -> None:
    body = {"deployment": {"provider": cloud, "region": region, "zones": 3}}
    result = api.client.post(f"{api.organization}/estimate", json=body).json()["result"]
    assert result["perHour"]["cloud"]["min"] == pytest.approx(hourly, abs=0.0001)
    assert result["prices"]["asOf"] == as_of


def test_a_cloud_without_prices_has_no_estimate(api: Api, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delitem(api.plane.prices.clouds, "azure")
    body = {"deployment": {"provider": "azure", "region": "westeurope"}}
    answer = api.client.post(f"{api.organization}/estimate", json=body)
    assert answer.status_code == 409 and "no prices for azure" in answer.json()["error"]
