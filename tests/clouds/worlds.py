"""Each cloud with a bucket, a key and a queue, and the environment in which programs find it."""

from __future__ import annotations

import logging
import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import httpx2
import pytest

from clickhouse_byoc.permissions.gcp.deployment import BUCKET_ROLES
from tests.clouds.google_apis import GoogleApis, serving
from tests.local.gcp.stand_ins import StandIns, binding, metadata, storage

REGION, BUCKET = "eu-central-1", "acme.backups"
DATA_BUCKET = "acmedata.data"
"""It keeps deleted objects."""


@dataclass(frozen=True, kw_only=True)
class World:
    name: str
    put: Callable[[str, bytes], None]
    names: Callable[[], set[str]]
    new_key: Callable[[], str]
    disable: Callable[[str], None]
    opener: str
    """The identity that may decrypt."""
    queue: str
    messages: Callable[[], list[str]]


@contextmanager
def aws(monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    import boto3
    from moto.server import ThreadedMotoServer

    logging.getLogger("werkzeug").setLevel(logging.WARNING)
    moto = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
    moto.start()
    settings = {
        "AWS_ENDPOINT_URL": "http://{}:{}".format(*moto.get_host_and_port()),
        "AWS_ACCESS_KEY_ID": "testing",
        "AWS_SECRET_ACCESS_KEY": "testing",
        "AWS_DEFAULT_REGION": REGION,
        "AWS_EC2_METADATA_DISABLED": "true",
    }
    for name, value in settings.items():
        monkeypatch.setenv(name, value)
    reset = f"{settings['AWS_ENDPOINT_URL']}/moto-api/reset"
    httpx2.post(reset).raise_for_status()  # the local Cloud Storage keeps its buckets in moto too
    s3, kms, sqs = (boto3.client(name) for name in ("s3", "kms", "sqs"))
    s3.create_bucket(Bucket=BUCKET, CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.create_bucket(Bucket=DATA_BUCKET, CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.put_bucket_versioning(Bucket=DATA_BUCKET, VersioningConfiguration={"Status": "Enabled"})
    queue = sqs.create_queue(QueueName="state")["QueueUrl"]
    try:
        yield World(
            name="aws",
            put=lambda key, body: s3.put_object(Bucket=BUCKET, Key=key, Body=body),
            names=lambda: {
                each["Key"] for each in s3.list_objects_v2(Bucket=BUCKET).get("Contents") or ()
            },
            new_key=lambda: kms.create_key()["KeyMetadata"]["Arn"],
            disable=lambda key: kms.disable_key(KeyId=key.rpartition("/")[2]),
            opener="arn:aws:iam::123456789012:role/tde-delegate",
            queue=queue,
            messages=lambda: [
                each["Body"] for each in sqs.receive_message(QueueUrl=queue).get("Messages") or ()
            ],
        )
    finally:
        httpx2.post(reset).raise_for_status()
        moto.stop()


@contextmanager
def gcp(monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    """The credentials come from the metadata server, as in a pod."""
    from google.auth.compute_engine import _metadata
    from google.cloud.storage import Client
    from google.oauth2.credentials import Credentials

    from clickhouse_byoc.clouds.gcp import backup_store, identity

    there = StandIns()
    controller = there.bound_pod("127.0.0.1", "controller")
    opener = "tde-delegate@acme.iam.gserviceaccount.com"
    users = (controller, "user:owner@example.com")
    there.make_bucket(BUCKET, *(binding(role, *users) for role in BUCKET_ROLES))
    there.lock(BUCKET, versioning=True)  # the strictest bucket that a deployment creates
    there.make_bucket(DATA_BUCKET, *(binding(role, controller) for role in BUCKET_ROLES))
    there.keep_deleted(DATA_BUCKET, 604800)
    owner = Credentials(there.new_token("user:owner@example.com", 0))
    port = free_port()
    apis = GoogleApis(
        member_of=there.tokens.get,
        new_token=there.new_token,
        decrypters={f"serviceAccount:{opener}", controller},
        topics={"projects/acme/topics/state": []},
    )
    with storage(there) as url, serving(apis), metadata(there, "127.0.0.1", port):
        address = f"127.0.0.1:{port}"
        settings = {
            "STORAGE_EMULATOR_HOST": url,
            "GCE_METADATA_HOST": address,
            "GCE_METADATA_IP": address,
            "CLOUDSDK_CONFIG": "/nonexistent",
            **{
                f"CLOUDSDK_API_ENDPOINT_OVERRIDES_{name}": apis.url
                for name in ("CLOUDKMS", "PUBSUB", "IAMCREDENTIALS")
            },
        }
        for name, value in settings.items():
            monkeypatch.setenv(name, value)
        for name in ("GOOGLE_APPLICATION_CREDENTIALS", "GOOGLE_CLOUD_PROJECT"):
            monkeypatch.delenv(name, raising=False)
        monkeypatch.setattr(_metadata, "_GCE_METADATA_HOST", address)  # read when it was imported
        monkeypatch.setattr(backup_store, "BATCH", 2)
        forget(identity)
        bucket = Client(project=None, credentials=owner).bucket(BUCKET)
        yield World(
            name="gcp",
            put=lambda key, body: bucket.blob(key).upload_from_string(body),
            names=lambda: {each.name for each in bucket.list_blobs()},
            new_key=apis.new_key,
            disable=apis.disabled.add,
            opener=opener,
            queue="projects/acme/topics/state",
            messages=lambda: apis.topics["projects/acme/topics/state"],
        )
    forget(identity)


def forget(identity: object) -> None:
    """Credentials are remembered for the life of a process."""
    for name in ("own_credentials", "credentials_for"):
        getattr(identity, name).cache_clear()


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


WORLDS = {"aws": aws, "gcp": gcp}
