"""An existing cluster for the programs in it. They use the clients for S3."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import datetime
from functools import lru_cache
from typing import TYPE_CHECKING, NoReturn

from clickhouse_byoc.clouds.cloud import Cloud
from clickhouse_byoc.clouds.kubernetes.bucket_access import BucketAccess, read_access
from clickhouse_byoc.contract.server_cloud import ObjectStorage, ServerCloud, Signer, StorageType

if TYPE_CHECKING:
    from clickhouse_byoc.clouds.data_bucket import DataBucket
    from clickhouse_byoc.clouds.data_keys import DataKeys
    from clickhouse_byoc.clouds.destination import Destination
    from clickhouse_byoc.clouds.object_store import ObjectStore

KEY_WRITER = Signer(
    command=("python", "-m", "clickhouse_byoc.clouds.kubernetes.key_writer"),
    server_variables=(("AWS_EC2_METADATA_DISABLED", "true"),),
    credentials_expire=False,
)
R2_PART_BYTES = 32 << 20
"""With at most 10,000 parts, a file can have 312 GiB: twice as much as background merges make. Each
column that is being written holds one part in memory, as it does by default."""
NO_KEY_SERVICE = "a deployment in an existing cluster has no key service"
NO_OPERATOR = "a deployment in an existing cluster sends no telemetry"


class NoDataKeys:
    def problem(self, kms_key_arn: str) -> str:
        return NO_KEY_SERVICE

    def make(self, number: int, kms_key_arn: str, context: Mapping[str, str]) -> NoReturn:
        refuse_data_keys()

    def rewrap(self, key: object, kms_key_arn: str, context: Mapping[str, str]) -> NoReturn:
        refuse_data_keys()


class Kubernetes:
    name = "kubernetes"
    storage_type = StorageType.S3

    def servers(self, region: str) -> ServerCloud:
        return servers_with(read_access())

    def backup_store(self) -> ObjectStore:
        """Reads the keys for each request, because they can change."""
        from clickhouse_byoc.clouds.aws.backup_store import S3Store

        client_for = lru_cache(maxsize=1)(BucketAccess.client)
        return S3Store(lambda place, keys: client_for(read_access()))

    def data_bucket(self, name: str, region: str) -> DataBucket:
        return open_bucket(read_access(), name)

    def data_keys(self, clock: Callable[[], datetime]) -> DataKeys:
        return NoDataKeys()

    def key_opener(self, region: str, identity: str) -> NoReturn:
        refuse_data_keys()

    def ensure_tags(self, deployment: str, region: str, tags: dict[str, str]) -> list[str]:
        """Such a deployment has no tags."""
        return []

    def ensure_draining(self, deployment: str, region: str) -> list[str]:
        """The owner of the cluster configures its load balancers."""
        return []

    def usage_store(self, bucket: Destination, prefix: str) -> NoReturn:
        raise NotImplementedError(NO_OPERATOR)

    def state_sender(self, queue: Destination) -> NoReturn:
        raise NotImplementedError(NO_OPERATOR)


CLOUD: Cloud = Kubernetes()


def servers_with(access: BucketAccess) -> ServerCloud:
    """Keys are only given to the disks. In the server's environment, SQL could use them."""
    storage = ObjectStorage(
        endpoint=access.endpoint,
        region=access.region,
        identity=(("use_environment_credentials", not access.key),),
        upload_part_bytes=R2_PART_BYTES if access.is_r2 else 0,
    )
    return ServerCloud(storage=storage, signer=KEY_WRITER if access.key else None)


def open_bucket(access: BucketAccess, name: str) -> DataBucket:
    from clickhouse_byoc.clouds.aws.backup_store import translate_errors
    from clickhouse_byoc.clouds.aws.data_bucket import RETRIES, S3Bucket

    with translate_errors(f"reach s3://{name}"):
        client = access.client(retries=dict(RETRIES))
    return S3Bucket(name=name, client=client, can_have_versions=not access.is_r2)


def refuse_data_keys() -> NoReturn:
    from clickhouse_byoc.clouds.data_keys import DataKeyError

    raise DataKeyError(NO_KEY_SERVICE)
