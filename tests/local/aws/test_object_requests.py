"""The short way to an object gives the answers that moto gives."""

from __future__ import annotations

import json
import uuid
from collections.abc import Iterator

import httpx2
import pytest

from tests.local.aws.cloud import CUSTOMER, REGION, LocalAws

SIGNED = {"Authorization": f"AWS4-HMAC-SHA256 Credential=K/20260101/{REGION}/s3/aws4_request"}
THROUGH_MOTO = {"x-moto-account-id": CUSTOMER}
CONTENT = bytes(range(256))


@pytest.fixture
def bucket(aws: LocalAws) -> str:
    name = f"objects-{uuid.uuid4().hex}"
    where = {"LocationConstraint": REGION}
    aws.client("s3").create_bucket(Bucket=name, CreateBucketConfiguration=where)
    return name


@pytest.fixture
def http(aws: LocalAws, bucket: str) -> Iterator[httpx2.Client]:
    with httpx2.Client(base_url=f"{aws.url}/{bucket}", headers=SIGNED, trust_env=False) as client:
        yield client


def describe(answer: httpx2.Response) -> tuple[object, ...]:
    names = ("etag", "content-range", "content-length", "last-modified", "x-amz-version-id")
    content = answer.content if answer.is_success else b""
    return answer.status_code, content, *map(answer.headers.get, names)


def took_short_way(answer: httpx2.Response) -> bool:
    return answer.headers.get("connection") != "close"


@pytest.mark.parametrize(
    ("wanted", "is_short"),
    [
        *((each, True) for each in ("", "0-9", "250-999", "7-", "255-255")),
        *((each, False) for each in ("256-300", "-5", "9-3")),
    ],
)
def test_a_read_gives_what_moto_gives(http: httpx2.Client, wanted: str, is_short: bool) -> None:
    http.put("a/b.bin", content=CONTENT, headers=THROUGH_MOTO).raise_for_status()
    headers = {"Range": f"bytes={wanted}"} if wanted else {}
    answer = http.get("a/b.bin", headers=headers)
    assert took_short_way(answer) == is_short
    assert describe(answer) == describe(http.get("a/b.bin", headers=headers | THROUGH_MOTO))


def test_moto_has_each_version_that_was_written(
    aws: LocalAws, bucket: str, http: httpx2.Client
) -> None:
    s3 = aws.client("s3")
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
    for content in (CONTENT, b""):
        answer = http.put("k", content=content, headers={"Content-Type": "text/csv"})
        assert took_short_way(answer)
        stored = s3.get_object(Bucket=bucket, Key="k", VersionId=answer.headers["x-amz-version-id"])
        assert (stored["Body"].read(), stored["ContentType"]) == (content, "text/csv")
        assert stored["ETag"] == answer.headers["etag"]


def test_a_missing_object_and_a_failed_condition_are_errors(http: httpx2.Client) -> None:
    assert "NoSuchKey" in http.get("k").text
    http.put("k", content=CONTENT).raise_for_status()
    assert http.put("k", content=b"", headers={"If-None-Match": "*"}).status_code == 412


def test_the_policy_of_the_bucket_holds(aws: LocalAws, bucket: str, http: httpx2.Client) -> None:
    resource = f"arn:aws:s3:::{bucket}/*"
    denial = {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": resource}
    policy = {"Version": "2012-10-17", "Statement": [denial]}
    aws.client("s3").put_bucket_policy(Bucket=bucket, Policy=json.dumps(policy))
    assert http.put("k", content=CONTENT).status_code == 403


def test_an_outage_holds(aws: LocalAws, http: httpx2.Client) -> None:
    http.put(f"{aws.url}/local/outages", json={"s3": {"status": 503, "code": "SlowDown"}})
    try:
        assert http.put("k", content=CONTENT).status_code == 503
    finally:
        http.put(f"{aws.url}/local/outages", json={})
