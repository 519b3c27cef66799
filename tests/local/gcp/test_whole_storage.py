"""Google's own library with a local Cloud Storage: buckets by one API, objects by the other."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterator

import pytest
from google.api_core.exceptions import Conflict, NotFound
from google.cloud.storage import Client
from google.oauth2.credentials import Credentials

from clickhouse_byoc.local.gcp.access.identity import OWNER, member_of, new_token
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.metadata.accounts import RemoteAccounts
from clickhouse_byoc.local.gcp.storage.access import StoredBuckets
from clickhouse_byoc.local.gcp.storage.gateway import StorageApplication
from clickhouse_byoc.local.gcp.storage.serving import serve_in_threads
from tests.local.gcp.clients import PROJECT, client
from tests.local.gcp.stand_ins import api

SERVER = f"server@{PROJECT}.iam.gserviceaccount.com"


@pytest.fixture
def api_url(cloud: Cloud) -> Iterator[str]:
    with api(cloud) as url:
        yield url


def test_a_bucket_from_its_creation_to_its_deletion(
    cloud: Cloud, api_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    gateway = StorageApplication(
        StoredBuckets(cloud.store), lambda token: member_of(token, time.time()), api_url=api_url
    )
    with serve_in_threads(gateway, "127.0.0.1") as url:
        monkeypatch.setenv("STORAGE_EMULATOR_HOST", url)
        owner = Credentials(new_token(OWNER, time.time() + 60))
        storage = Client(project=PROJECT, credentials=owner)
        bucket = storage.create_bucket("photos", location="EU")
        policy = bucket.get_iam_policy(requested_policy_version=3)
        policy.bindings.append({"role": "roles/storage.objectUser", "members": {OWNER}})
        bucket.set_iam_policy(policy)
        bucket.blob("a/b.txt").upload_from_string("content")
        assert [blob.name for blob in storage.list_blobs("photos", prefix="a/")] == ["a/b.txt"]
        with pytest.raises(Conflict, match="not empty"):
            bucket.delete()
        bucket.delete_blob("a/b.txt")
        bucket.delete()
        with pytest.raises(NotFound):
            bucket.reload()


def test_the_metadata_server_asks_for_policies(cloud: Cloud, api_url: str) -> None:
    accounts = client(cloud, "iam").projects().serviceAccounts()
    accounts.create(name=f"projects/{PROJECT}", body={"accountId": "server"}).execute()
    binding = {"role": "roles/iam.workloadIdentityUser", "members": [OWNER]}
    resource = f"projects/{PROJECT}/serviceAccounts/{SERVER}"
    accounts.setIamPolicy(resource=resource, body={"policy": {"bindings": [binding]}}).execute()
    asked = RemoteAccounts(api_url)
    assert asyncio.run(asked.policy_of(SERVER))["bindings"] == [binding]
    assert asyncio.run(asked.policy_of(f"x{SERVER}")) == {}
