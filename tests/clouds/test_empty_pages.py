"""Behind many deleted objects, each cloud may answer a listing with an empty page and a token."""

from collections.abc import Callable
from contextlib import nullcontext
from types import SimpleNamespace
from typing import Any

import boto3
import httpx2
import pytest
from botocore.stub import Stubber
from google.auth.credentials import AnonymousCredentials
from google.cloud.storage import Client

from clickhouse_byoc.clouds.aws.backup_store import S3Store
from clickhouse_byoc.clouds.azure.backup_store import BlobStore
from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.gcp.backup_store import GcsStore
from clickhouse_byoc.clouds.object_store import ObjectStore
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.infra.aws.pending.other_kinds import bucket_usage

BLOB = (
    "<Blob><Name>{}</Name><Properties><Content-Length>1</Content-Length>"
    "<Last-Modified>Mon, 04 May 2026 12:00:00 GMT</Last-Modified></Properties></Blob>"
)
SCANNED = 50
"""Entries, live or deleted, that a listing looks at for one page."""


class Bucket:
    def __init__(self, deleted: int, live: int) -> None:
        self.is_live = {f"w/replicas/{n:06}": n >= deleted for n in range(deleted + live)}

    def page(self, after: str) -> tuple[list[str], str]:
        ahead = [key for key in self.is_live if key > after]
        token = ahead[SCANNED - 1] if len(ahead) > SCANNED else ""
        return [key for key in ahead[:SCANNED] if self.is_live[key]], token

    def delete(self, *keys: str) -> None:
        self.is_live |= dict.fromkeys(keys, False)

    def list_objects_v2(self, **asked: str) -> dict[str, Any]:
        keys, token = self.page(asked.get("ContinuationToken", ""))
        contents = {"Contents": [{"Key": key} for key in keys]} if keys else {}
        following = {"NextContinuationToken": token} if token else {}
        return {"IsTruncated": bool(token), **contents, **following}

    def delete_objects(self, **asked: Any) -> dict[str, Any]:
        self.delete(*(each["Key"] for each in asked["Delete"]["Objects"]))
        return {}


def s3(bucket: Bucket, monkeypatch: pytest.MonkeyPatch) -> ObjectStore:
    return S3Store(lambda *_: bucket)


def gcs(bucket: Bucket, monkeypatch: pytest.MonkeyPatch) -> ObjectStore:
    def answer(**request: Any) -> dict[str, Any]:
        keys, token = bucket.page(request["query_params"].get("pageToken", ""))
        keys = keys[: request["query_params"].get("maxResults")]
        return {"items": [{"name": key} for key in keys], "nextPageToken": token or None}

    client = Client(project="test", credentials=AnonymousCredentials())
    monkeypatch.setattr(client._connection, "api_request", answer)
    monkeypatch.setattr("google.cloud.storage.Batch.finish", lambda *_, **__: [])
    monkeypatch.setattr(
        "google.cloud.storage.Bucket.delete_blob", lambda _, name, **__: bucket.delete(name)
    )
    return GcsStore(lambda: nullcontext(client))


def azure(bucket: Bucket, monkeypatch: pytest.MonkeyPatch) -> ObjectStore:
    def answer(method: str, url: str, params: dict[str, str]) -> httpx2.Response:
        keys, marker = bucket.page(params.get("marker", ""))
        blobs = "".join(BLOB.format(key) for key in keys)
        text = f"<Blobs>{blobs}</Blobs><NextMarker>{marker}</NextMarker>"
        return httpx2.Response(200, text=f"<EnumerationResults>{text}</EnumerationResults>")

    monkeypatch.setattr(Container, "delete", lambda _, keys: bucket.delete(*keys))
    return BlobStore(SimpleNamespace(call=answer, environment={}))


@pytest.mark.parametrize("new_store", [s3, gcs, azure])
@pytest.mark.parametrize("deleted", [0, 1000])
def test_an_erasure_ends_only_where_the_listing_ends(
    new_store: Callable[..., ObjectStore], deleted: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    bucket = Bucket(deleted, live=1000)
    store, place = new_store(bucket, monkeypatch), Place(bucket="account.data", prefix="w/")
    assert any(store.erase(place, {}, "replicas") for _ in range(100))
    assert not any(bucket.is_live.values())


def with_empty_first_page(answers: Stubber) -> None:
    answers.add_response("list_objects_v2", {"IsTruncated": True, "NextContinuationToken": "on"})
    answers.add_response("list_objects_v2", {"Contents": [{"Key": "w/file"}]})


def test_an_object_behind_an_empty_page_exists() -> None:
    client = boto3.client("s3", aws_access_key_id="id", aws_secret_access_key="key")
    with Stubber(client) as answers:
        with_empty_first_page(answers)
        assert S3Store(lambda *_: client).is_listed(Place(bucket="data", prefix=""), {}, "w/file")
        with_empty_first_page(answers)
        assert bucket_usage(client, "data") == "contains objects"
