"""Each kind of deployment tells its controller when its buckets delete backups."""

import json

import pytest

from clickhouse_byoc import kubernetes
from clickhouse_byoc.contract.bucket_expiry import ExpiryDays, expiry_days_from
from clickhouse_byoc.contract.names import FACTS, IDENTITIES_FACT
from tests.infra.library.programs import deployment, run_program
from tests.shapes.shapes import shape


def facts_of(seen) -> dict[str, str]:
    config_maps = (each.inputs for each in seen.all("kubernetes:core/v1:ConfigMap"))
    [facts] = (each["data"] for each in config_maps if each["metadata"]["name"] == FACTS)
    return facts


def expiry_days(seen) -> ExpiryDays:
    return expiry_days_from(facts_of(seen))


@pytest.mark.parametrize("example", ["trial", "gcp-least", "azure-trial"])
def test_a_cloud_names_the_days_of_all_its_backup_buckets(example: str) -> None:
    more = {"storage": {"warehouseBuckets": ["sales"]}, "retention": {"backupDays": 45}}
    seen = run_program(lambda: deployment(shape(example).document | more))
    outputs = seen.component_outputs["byoc"]
    shared = outputs["buckets"]["backup"]
    own = outputs["warehouses"]["sales"].get("backup", {"bucket": {"name": shared}})
    pool = [backups for _, _, backups in json.loads(facts_of(seen)[IDENTITIES_FACT])]
    assert expiry_days(seen) == dict.fromkeys([shared, own["bucket"]["name"], *pool], 45)


@pytest.mark.parametrize(("days", "expected"), [(None, {}), (45, {"backups": 45})])
def test_an_existing_cluster_names_only_what_its_owner_declares(days, expected) -> None:
    storage = {"data_bucket": "data", "backup_bucket": "backups", "keys_secret": "default/keys"}
    args = {
        "cluster": {"context": "prod", "storage_class": "fast"},
        "storage": storage | {"endpoint": "http://minio.tools.svc", "backup_expiry_days": days},
    }
    assert expiry_days(run_program(lambda: kubernetes.Deployment("acme", args))) == expected


@pytest.mark.parametrize("example", ["trial", "gcp-least", "azure-trial"])
def test_by_default_no_bucket_expires_backups_and_alerts_have_no_receiver(example: str) -> None:
    seen = run_program(lambda: deployment(shape(example).document | {"monitoring": {}}))
    assert expiry_days(seen) == {}
    recorded = [each for each in seen.component_outputs.values() if "has_receiver" in each]
    assert [each["has_receiver"] for each in recorded] == [False]
