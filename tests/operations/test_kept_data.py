"""What stays of a deployment when its data does."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.operations.deployments.kept_data import retained_urns


def resource(name: str, type_: str, *needs: str, **more: Any) -> dict[str, Any]:
    return {"urn": name, "type": type_, "id": name, "dependencies": list(needs), **more}


GUARDED = {"inputs": {"forceDestroy": False}, "protect": True}
DISPOSABLE = {"inputs": {"forceDestroy": True}}
AROUND = (
    resource("stack", "pulumi:pulumi:Stack"),
    resource("key", "aws:kms/key:Key", parent="stack"),
    resource("cluster", "aws:eks/cluster:Cluster", "key"),
    resource("policy", "aws:s3/bucketPolicy:BucketPolicy", "data"),
    resource("config", "kubernetes:core/v1:ConfigMap", "data"),
)


def test_a_guarded_bucket_keeps_its_settings_and_its_key() -> None:
    bucket = resource("data", "aws:s3/bucket:Bucket", "key", **GUARDED)
    assert retained_urns((*AROUND, bucket)) == {"data", "policy", "key", "stack"}


def test_nothing_stays_without_a_guarded_bucket() -> None:
    assert (
        retained_urns((*AROUND, resource("data", "aws:s3/bucket:Bucket", "key", **DISPOSABLE)))
        == set()
    )


def test_access_of_accounts_ends_on_google_cloud() -> None:
    bucket = resource("data", "gcp:storage/bucket:Bucket", **GUARDED)
    grant = resource("grant", "gcp:storage/bucketIAMMember:BucketIAMMember", "data", "account")
    account = resource("account", "gcp:serviceaccount/account:Account")
    assert retained_urns((bucket, grant, account)) == {"data"}
