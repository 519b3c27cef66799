"""AWS for the programs in the cluster."""

from __future__ import annotations

import functools
import os
import threading
from collections.abc import Callable
from datetime import datetime
from typing import TYPE_CHECKING

from clickhouse_byoc.clouds.aws.servers import s3_servers
from clickhouse_byoc.clouds.cloud import Cloud
from clickhouse_byoc.contract.server_cloud import ServerCloud, StorageType

if TYPE_CHECKING:
    from clickhouse_byoc.clouds.data_bucket import DataBucket
    from clickhouse_byoc.clouds.data_keys import DataKeys
    from clickhouse_byoc.clouds.destination import Destination, Send, UsageStore
    from clickhouse_byoc.clouds.key_opener import KeyOpener
    from clickhouse_byoc.clouds.object_store import ObjectStore


class Aws:
    name = "aws"
    storage_type = StorageType.S3

    def servers(self, region: str) -> ServerCloud:
        return s3_servers(region, s3_endpoint(region) if region else "")

    def backup_store(self) -> ObjectStore:
        from clickhouse_byoc.clouds.aws.backup_store import S3Store, s3_client

        return S3Store(s3_client)

    def data_bucket(self, name: str, region: str) -> DataBucket:
        from clickhouse_byoc.clouds.aws.data_bucket import s3_bucket

        return s3_bucket(name, region)

    def data_keys(self, clock: Callable[[], datetime]) -> DataKeys:
        from clickhouse_byoc.clouds.aws.data_keys import KmsKeys, kms_client

        return KmsKeys(kms_client, clock)

    def key_opener(self, region: str, identity: str) -> KeyOpener:
        from clickhouse_byoc.clouds.aws.key_opener import KmsOpener, delegate_client

        return KmsOpener(delegate_client(region, identity))

    def ensure_draining(self, deployment: str, region: str) -> list[str]:
        import boto3

        from clickhouse_byoc.clouds.aws.target_groups import ensure_draining

        with ONE_CLIENT_AT_A_TIME:
            client = boto3.client("elbv2", region_name=region)
        return ensure_draining(client, deployment)

    def ensure_tags(self, deployment: str, region: str, tags: dict[str, str]) -> list[str]:
        import boto3

        from clickhouse_byoc.clouds.aws.owner_tags import ensure_tags

        with ONE_CLIENT_AT_A_TIME:
            ec2 = boto3.client("ec2", region_name=region)
            elb = boto3.client("elbv2", region_name=region)
        return ensure_tags(ec2, elb, deployment, tags)

    def usage_store(self, bucket: Destination, prefix: str) -> UsageStore:
        from clickhouse_byoc.clouds.aws.telemetry import UsageBucket

        return UsageBucket(bucket=bucket.name, prefix=prefix, client=client_for("s3", bucket))

    def state_sender(self, queue: Destination) -> Send:
        from clickhouse_byoc.clouds.aws.telemetry import queue_sender

        return queue_sender(queue.name, client_for("sqs", queue))


CLOUD: Cloud = Aws()
ONE_CLIENT_AT_A_TIME = threading.Lock()
"""After a start, all workers ask at once, and each would load its own copy of the SDK's data."""


def client_for(service: str, destination: Destination) -> Callable[[], object]:
    """Creates a client each time, because the credentials of a role expire."""
    from clickhouse_byoc.clouds.aws.telemetry import aws_client

    region = os.environ.get("AWS_REGION") or destination.region
    return functools.partial(aws_client, service, region, destination.writer)


@functools.cache
def s3_endpoint(region: str) -> str:
    """S3 endpoint of the region, as resolved by botocore. An unsigned client does not look for
    credentials."""
    import boto3
    from botocore import UNSIGNED
    from botocore.config import Config

    with ONE_CLIENT_AT_A_TIME:
        client = boto3.client("s3", region_name=region, config=Config(signature_version=UNSIGNED))
    endpoint: str = client.meta.endpoint_url
    return endpoint
