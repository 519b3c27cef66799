"""What differs for servers on Google Cloud."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from xml.etree import ElementTree

import pytest

from clickhouse_byoc.clouds.gcp.backup_store import GcsStore
from clickhouse_byoc.clouds.gcp.servers import gcs_servers
from clickhouse_byoc.contract.backup_plan import BackupPlan, OwnBucket
from clickhouse_byoc.contract.backup_record import backup_status
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.warehouse_spec import Disk, Encryption
from clickhouse_byoc.warehouses.admission import Refusal, admit
from clickhouse_byoc.warehouses.manifests.replica import pod_spec
from clickhouse_byoc.warehouses.server.config import server_config
from tests.warehouses.backup_samples import RUNNING
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN

GOOGLE = replace(
    DEPLOYMENT, cloud="gcp", region="europe-west1", backup_bucket="b", server_cloud=gcs_servers()
)
LAKE_IN_BUCKET = replace(LAKE, disk=Disk.OBJECT_STORAGE)
URL = "https://storage.googleapis.com"


def disks(warehouse: Warehouse) -> dict[str, dict[str, str | None]]:
    """The settings of all disks in Cloud Storage, by endpoint."""
    config = ElementTree.fromstring(server_config(GOOGLE, warehouse, MAIN, "k3x9q2"))
    found = config.findall("storage_configuration/disks/*[endpoint]")
    return {
        str(disk.findtext("endpoint")): {each.tag: each.text for each in disk} for disk in found
    }


def test_disks_use_the_identity_of_the_pod() -> None:
    found = disks(LAKE_IN_BUCKET)
    assert set(found) == {
        f"{URL}/acme-data/ch-s3-lake-0a1b2c3d/replicas/k3x9q2/",
        f"{URL}/b/ch-s3-lake-0a1b2c3d/backups/",
    }
    for settings in found.values():
        assert settings["http_client"] == "gcp_oauth"
        assert not {"region", "use_environment_credentials", "access_key_id"} & settings.keys()


def test_a_warehouse_can_have_its_own_bucket_and_identity() -> None:
    own = replace(LAKE_IN_BUCKET, data_bucket="lake-data", service_account="lake")
    assert any(endpoint.startswith(f"{URL}/lake-data/") for endpoint in disks(own))
    assert pod_spec(GOOGLE, own, MAIN, "r")["serviceAccountName"] == "lake"


def test_a_server_starts_once_its_pod_has_an_identity() -> None:
    encrypted = replace(LAKE, encryption=Encryption(made=1))
    first: list[dict[str, Any]] = pod_spec(GOOGLE, encrypted, MAIN, "r")["initContainers"]
    assert [each["name"] for each in first] == ["identity", "data-keys"]
    assert "--cloud=gcp" in first[1]["args"]


OWN = {"roleArn": {"role_arn": "arn:aws:iam::1:role/b"}, "credentialsSecret": {"secret": "keys"}}


@pytest.mark.parametrize("credentials", OWN.values(), ids=OWN.keys())
def test_credentials_of_a_bucket_are_refused(credentials: dict[str, str]) -> None:
    plan = BackupPlan(own_bucket=OwnBucket(bucket="ours", **credentials))
    verdict = admit(MAIN, replace(LAKE, backup=plan), GOOGLE, [])
    assert verdict.refusal is Refusal.NO_BUCKET_CREDENTIALS
    without = BackupPlan(own_bucket=OwnBucket(bucket="ours"))
    assert admit(MAIN, replace(LAKE, backup=without), GOOGLE, []).accepted


def test_a_backup_is_known_by_the_url_that_gcloud_takes() -> None:
    location = backup_status(RUNNING, GcsStore.scheme)["location"]
    assert location == "gs://backups/ch-s3-lake-0a1b2c3d/backups/asked-01234567/1"
