"""The gateway refuses what Cloud Storage refuses, in Google's form."""

from __future__ import annotations

from collections.abc import Mapping
from xml.etree import ElementTree

import pytest
from werkzeug.test import Client

from clickhouse_byoc.local.gcp.storage.access import StoredBuckets
from clickhouse_byoc.local.gcp.storage.gateway import StorageApplication
from tests.local.gcp.stand_ins import StandIns, binding

WRITER, READER = "serviceAccount:writer@acme.iam.gserviceaccount.com", "user:reader@example.com"
POD = (
    "principal://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools"
    "/acme.svc.id.goog/subject/ns/clickhouse/sa/server"
)
WRITES, READS = "roles/storage.objectUser", "roles/storage.objectViewer"
ONLY_LAKE = 'resource.name.startsWith("projects/_/buckets/limited/objects/lake/")'
Headers = Mapping[str, str]


@pytest.fixture(scope="module")
def there() -> StandIns:
    there = StandIns(tokens={"writer": WRITER, "reader": READER, "pod": POD})
    there.make_bucket("full", binding(WRITES, WRITER), binding(READS, READER))
    there.make_bucket("limited", binding(WRITES, POD, only=ONLY_LAKE))
    return there


@pytest.fixture(scope="module")
def client(there: StandIns) -> Client:
    made = Client(StorageApplication(StoredBuckets(there.store), there.tokens.get))
    assert made.put("/full/a", data=b"first", headers=as_("writer")).status_code == 200
    return made


def as_(who: str, **more: str) -> Headers:
    return {"Authorization": f"Bearer {who}"} | {k.replace("_", "-"): v for k, v in more.items()}


REFUSED = {
    "an unknown token": ("GET", "a", as_("stolen"), 401, "AuthenticationRequired"),
    "no credentials": ("GET", "a", {}, 403, "AccessDenied"),
    "a reader who writes": ("PUT", "b", as_("reader"), 403, "AccessDenied"),
    "a reader who deletes": ("DELETE", "a", as_("reader"), 403, "AccessDenied"),
    "a missing object": ("GET", "b", as_("reader"), 404, "NoSuchKey"),
    "a missing object to delete": ("DELETE", "b", as_("writer"), 404, "NoSuchKey"),
    "an object that exists": (
        *("PUT", "a", as_("writer", x_goog_if_generation_match="0")),
        *(412, "PreconditionFailed"),
    ),
    "another generation": (
        *("PUT", "a", as_("writer", x_goog_if_generation_match="17")),
        *(412, "PreconditionFailed"),
    ),
    "Amazon's way to copy": (
        *("PUT", "b", as_("writer", x_amz_copy_source="/full/a")),
        *(400, "InvalidArgument"),
    ),
}


@pytest.mark.parametrize(
    ("method", "key", "headers", "status", "code"), REFUSED.values(), ids=REFUSED.keys()
)
def test_refusals(
    client: Client, method: str, key: str, headers: Headers, status: int, code: str
) -> None:
    answer = client.open(f"/full/{key}", method=method, headers=headers, data=b"")
    assert (answer.status_code, ElementTree.fromstring(answer.data).findtext("Code")) == (
        status,
        code,
    )
    assert client.get("/full/a", headers=as_("reader")).data == b"first"


JSON = {
    "an unknown token": ("GET", "a", "stolen", 401, "authError"),
    "a reader who deletes": ("DELETE", "a", "reader", 403, "forbidden"),
    "a missing object": ("GET", "b", "reader", 404, "notFound"),
    "another generation": ("DELETE", "a?ifGenerationMatch=17", "writer", 412, "conditionNotMet"),
}


@pytest.mark.parametrize(
    ("method", "key", "who", "status", "reason"), JSON.values(), ids=JSON.keys()
)
def test_refusals_in_json(
    client: Client, method: str, key: str, who: str, status: int, reason: str
) -> None:
    answer = client.open(f"/storage/v1/b/full/o/{key}", method=method, headers=as_(who))
    error = answer.get_json()["error"]
    assert (answer.status_code, error["code"]) == (status, status)
    assert error["errors"][0]["reason"] == reason


def test_a_missing_bucket_has_no_objects(client: Client) -> None:
    answer = client.get("/gone/a", headers=as_("writer"))
    assert ElementTree.fromstring(answer.data).findtext("Code") == "NoSuchBucket"


def test_a_copy_has_the_content_of_its_source(client: Client) -> None:
    copied = client.put("/full/copy", headers=as_("writer", x_goog_copy_source="/full/a"))
    assert copied.status_code == 200
    assert client.get("/full/copy", headers=as_("writer")).data == b"first"
    assert client.delete("/full/copy", headers=as_("writer")).status_code == 204


def test_a_condition_limits_a_pod_to_its_folder(client: Client) -> None:
    assert client.put("/limited/lake/a", headers=as_("pod"), data=b"").status_code == 200
    assert client.put("/limited/pond/a", headers=as_("pod"), data=b"").status_code == 403
    assert client.get("/limited?prefix=lake/", headers=as_("pod")).status_code == 403


def test_an_object_in_parts(client: Client) -> None:
    writer = as_("writer")
    begun = client.post("/full/big?uploads", headers=writer).data
    upload = next(each.text for each in ElementTree.fromstring(begun) if "UploadId" in each.tag)
    parts = [b"a" * 5 * 1024**2, b"the end"]
    tags = [
        client.put(
            f"/full/big?partNumber={number}&uploadId={upload}", data=part, headers=writer
        ).headers["ETag"]
        for number, part in enumerate(parts, 1)
    ]
    assert client.get("/full/big", headers=writer).status_code == 404
    listed = "".join(
        f"<Part><PartNumber>{number}</PartNumber><ETag>{tag}</ETag></Part>"
        for number, tag in enumerate(tags, 1)
    )
    document = f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>"
    refused = client.post(f"/full/big?uploadId={upload}", data=document, headers=as_("reader"))
    assert refused.status_code == 403
    assert (
        client.post(f"/full/big?uploadId={upload}", data=document, headers=writer).status_code
        == 200
    )
    assert client.get("/full/big", headers=writer).data == b"".join(parts)


def test_many_objects_are_deleted_at_once(client: Client) -> None:
    for name in ("many/1", "many/2", "more"):
        client.put(f"/full/{name}", data=b"", headers=as_("writer"))
    names = "".join(f"<Object><Key>many/{number}</Key></Object>" for number in (1, 2))
    document = f"<Delete><Quiet>true</Quiet>{names}</Delete>"
    assert client.post("/full?delete", data=document, headers=as_("reader")).status_code == 403
    assert client.post("/full?delete", data=document, headers=as_("writer")).status_code == 200
    left = client.get("/storage/v1/b/full/o?prefix=m", headers=as_("reader")).get_json()
    assert [each["name"] for each in left["items"]] == ["more"]


@pytest.mark.parametrize("versioning", [False, True])
def test_a_retention_policy_only_lets_objects_become_noncurrent(
    there: StandIns, client: Client, versioning: bool
) -> None:
    bucket, writer = f"locked-{int(versioning)}", as_("writer")
    there.grant(bucket, WRITES, WRITER)
    there.lock(bucket, versioning=versioning)
    generation = client.put(f"/{bucket}/a", data=b"1", headers=writer).headers["x-goog-generation"]
    for path in (f"/{bucket}/a", f"/storage/v1/b/{bucket}/o/a"):
        refused = client.delete(f"{path}?generation={generation}", headers=writer)
        assert refused.status_code == 403
        assert "etentionPolicyNotMet" in refused.text
    replaced = client.put(f"/{bucket}/a", data=b"2", headers=writer)
    deleted = client.delete(f"/{bucket}/a", headers=writer)
    assert (replaced.status_code, deleted.status_code) == ((200, 204) if versioning else (403, 403))
