"""A destroy says which backups remain, and when their bucket will delete them."""

import functools
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from clickhouse_byoc.contract.backup_record import backup_document
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.deploying import deploy
from clickhouse_byoc.operations.cluster import BACKUP
from clickhouse_byoc.operations.deployments.data_at_stake import ONLY_BACKUPS, AtStake, lines
from clickhouse_byoc.operations.deployments.removal import data_of
from tests.components.aws import deployments as aws
from tests.components.azure import deployments as azure
from tests.components.gcp import deployments as gcp
from tests.engine import run
from tests.infra.config.documents import GOOD, changed
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.shapes.shapes import shape

DOCUMENTS = {"aws": GOOD, "gcp": GOOD_GCP, "azure": shape("azure-peered").document}
LOOKUPS = {"aws": {}, "gcp": {"lookups": gcp.LOOKUPS}, "azure": {"lookups": azure.LOOKUPS}}
RUNS = {"aws": aws.small, "gcp": gcp.small, "azure": azure.whole}
COMMANDS = {
    "aws": "aws s3api delete-bucket-lifecycle --bucket {}",
    "gcp": "gcloud storage buckets update gs://{} --clear-lifecycle",
    "azure": "az storage account management-policy delete --account-name {} --resource-group"
    " clickhouse-byoc-",
}
pytestmark = pytest.mark.parametrize("cloud", RUNS)


@functools.cache
def resources(cloud: str, *, expire: bool) -> list[dict[str, Any]]:
    config = parse(changed("retention.backupDays", 60, DOCUMENTS[cloud]))
    made = run(lambda: deploy(config), **LOOKUPS[cloud]) if expire else RUNS[cloud]()
    return [
        {"id": r.inputs.get("bucket") or r.inputs.get("name"), "type": r.type, "inputs": r.inputs,
         "protect": r.protect}
        for r in made.resources
    ]  # fmt: skip


def stake_of(cloud: str, *backups: dict[str, Any], expire: bool = True) -> AtStake:
    warehouses = [{"metadata": {"name": name}} for name in ("lake", "pond")]
    cluster = SimpleNamespace(list=lambda kind, _: list(backups) if kind is BACKUP else warehouses)
    state = {"resources": resources(cloud, expire=expire)}
    return data_of(SimpleNamespace(state=lambda: state, cluster=lambda: cluster))


def backup_bucket(cloud: str) -> str:
    (name,) = (each for each in stake_of(cloud).guarded if each.endswith(("backup", "bkup")))
    return name


def backup(cloud: str, day: int, *, of: str = "lake", **status: Any) -> dict[str, Any]:
    bucket = backup_bucket(cloud) + (".backup" if cloud == "azure" else "")
    done = {
        "phase": "Done",
        "startedAt": f"2026-05-{day:02}T03:00:00Z",
        "place": {"bucket": bucket, "prefix": "p/"},
        "path": f"b{day}/1",
    }
    return backup_document(f"b{day}", "clickhouse", {"warehouse": of}) | {"status": done | status}


def test_a_backup_expires_with_the_full_backup_that_it_builds_on(cloud: str) -> None:
    chain = [backup(cloud, 3, base="b2"), backup(cloud, 2, base="b1"), backup(cloud, 1)]
    shown = lines(stake_of(cloud, *chain, backup(cloud, 4, phase="Failed")))
    assert (
        "The last backup of lake is from 2026-05-03 03:00 UTC. It expires on 2026-06-30, and is in"
        f" bucket {chain[0]['status']['place']['bucket']}, prefix p/, path b3/1."
    ) in shown
    assert "Warehouse pond has no backup." in shown
    assert ONLY_BACKUPS in shown


def test_by_default_the_bucket_never_deletes_a_last_backup(cloud: str) -> None:
    stake = stake_of(cloud, backup(cloud, 1), expire=False)
    assert backup_bucket(cloud) not in {each.bucket for each in stake.expiries}
    assert "03:00 UTC. It stays in bucket" in "\n".join(lines(stake))


def test_each_expiry_is_named_with_the_command_that_ends_it(cloud: str) -> None:
    stake, bucket = stake_of(cloud), backup_bucket(cloud)
    (line,) = (each for each in lines(stake) if each.startswith(f"Bucket {bucket} "))
    assert "60 days old" in line
    assert COMMANDS[cloud].format(bucket) in line
    assert not [each for each in stake.expiries if each.bucket.endswith("data")]


def test_a_backup_in_a_disposable_bucket_is_not_promised(cloud: str) -> None:
    kept = stake_of(cloud, backup(cloud, 1))
    shown = "\n".join(lines(replace(kept, buckets=kept.guarded, guarded=(), expiries=())))
    assert "03:00 UTC. It is deleted with its bucket." in shown


def test_a_deleted_warehouse_with_a_bucket_of_its_own_is_listed_too(cloud: str) -> None:
    own = backup(cloud, 1, of="old", phase="Incomplete", place={"bucket": "ours", "prefix": "p/"})
    assert (
        "The last backup of old is incomplete, and from 2026-05-01 03:00 UTC. It stays in bucket"
        " ours, prefix p/, path b1/1."
    ) in lines(stake_of(cloud, own))
