"""Google Cloud for the programs in the cluster."""

from __future__ import annotations

import functools
from collections.abc import Callable
from datetime import datetime
from typing import TYPE_CHECKING

from clickhouse_byoc.clouds.cloud import Cloud
from clickhouse_byoc.clouds.gcp.servers import gcs_servers
from clickhouse_byoc.contract.server_cloud import ServerCloud, StorageType

if TYPE_CHECKING:
    from clickhouse_byoc.clouds.data_bucket import DataBucket
    from clickhouse_byoc.clouds.data_keys import DataKeys
    from clickhouse_byoc.clouds.destination import Destination, Send, UsageStore
    from clickhouse_byoc.clouds.key_opener import KeyOpener
    from clickhouse_byoc.clouds.object_store import ObjectStore


class Gcp:
    name = "gcp"
    storage_type = StorageType.S3

    def servers(self, region: str) -> ServerCloud:
        """The settings are the same in every region."""
        return gcs_servers()

    def backup_store(self) -> ObjectStore:
        from clickhouse_byoc.clouds.gcp.backup_store import GcsStore
        from clickhouse_byoc.clouds.gcp.identity import own_credentials
        from clickhouse_byoc.clouds.gcp.storage import client_with

        return GcsStore(client_with(own_credentials))

    def data_bucket(self, name: str, region: str) -> DataBucket:
        from clickhouse_byoc.clouds.gcp.data_bucket import gcs_bucket
        from clickhouse_byoc.clouds.gcp.identity import given_or_own_credentials
        from clickhouse_byoc.clouds.gcp.storage import client_with

        return gcs_bucket(name, client_with(given_or_own_credentials))

    def data_keys(self, clock: Callable[[], datetime]) -> DataKeys:
        from clickhouse_byoc.clouds.gcp.data_keys import CloudKmsKeys
        from clickhouse_byoc.clouds.gcp.identity import own_credentials
        from clickhouse_byoc.clouds.gcp.key_service import KeyService
        from clickhouse_byoc.clouds.gcp.rest import Api

        return CloudKmsKeys(KeyService(Api("cloudkms", own_credentials)), clock)

    def key_opener(self, region: str, identity: str) -> KeyOpener:
        from clickhouse_byoc.clouds.gcp.identity import credentials_for
        from clickhouse_byoc.clouds.gcp.key_opener import CloudKmsOpener
        from clickhouse_byoc.clouds.gcp.key_service import KeyService
        from clickhouse_byoc.clouds.gcp.rest import Api

        return CloudKmsOpener(
            KeyService(Api("cloudkms", functools.partial(credentials_for, identity)))
        )

    def ensure_tags(self, deployment: str, region: str, tags: dict[str, str]) -> list[str]:
        """GKE copies the cluster's labels to its disks."""
        return []

    def ensure_draining(self, deployment: str, region: str) -> list[str]:
        """The owner sets this, because the permission would also allow redirecting the clients."""
        return []

    def usage_store(self, bucket: Destination, prefix: str) -> UsageStore:
        from clickhouse_byoc.clouds.gcp.identity import credentials_for
        from clickhouse_byoc.clouds.gcp.storage import client_with
        from clickhouse_byoc.clouds.gcp.telemetry import UsageBucket

        client = client_with(functools.partial(credentials_for, bucket.writer))
        return UsageBucket(bucket=bucket.name, prefix=prefix, client=client)

    def state_sender(self, queue: Destination) -> Send:
        from clickhouse_byoc.clouds.gcp.identity import credentials_for
        from clickhouse_byoc.clouds.gcp.rest import Api
        from clickhouse_byoc.clouds.gcp.telemetry import topic_sender

        credentials = functools.partial(credentials_for, queue.writer)
        return topic_sender(queue.name, Api("pubsub", credentials))


CLOUD: Cloud = Gcp()
