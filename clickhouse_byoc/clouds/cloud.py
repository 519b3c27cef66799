"""The interface between the programs in the cluster and the cloud.

Its methods import what they need when they are called, so that no program loads the SDK of another
cloud, or more of its own than it uses.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import TYPE_CHECKING, Protocol, cast

from clickhouse_byoc.common import clouds
from clickhouse_byoc.contract.server_cloud import ServerCloud, StorageType

if TYPE_CHECKING:
    from clickhouse_byoc.clouds.data_bucket import DataBucket
    from clickhouse_byoc.clouds.data_keys import DataKeys
    from clickhouse_byoc.clouds.destination import Destination, Send, UsageStore
    from clickhouse_byoc.clouds.key_opener import KeyOpener
    from clickhouse_byoc.clouds.object_store import ObjectStore

VARIABLE, DEFAULT = "CLOUD", clouds.DEFAULT_CLOUD.value
"""Environment variable that names the cloud. Deployments of earlier releases do not set it."""


class Cloud(Protocol):
    name: str
    storage_type: StorageType

    def servers(self, region: str) -> ServerCloud:
        """Returns how servers in this region use the cloud. Every controller pass calls it."""
        ...

    def backup_store(self) -> ObjectStore: ...

    def data_bucket(self, name: str, region: str) -> DataBucket: ...

    def data_keys(self, clock: Callable[[], datetime]) -> DataKeys: ...

    def key_opener(self, region: str, identity: str) -> KeyOpener:
        """Decrypts data keys as `identity`, the only one that may."""
        ...

    def ensure_tags(self, deployment: str, region: str, tags: dict[str, str]) -> list[str]:
        """Adds tags to the cluster's volumes and load balancers, and returns what it changed."""
        ...

    def ensure_draining(self, deployment: str, region: str) -> list[str]:
        """Makes the load balancers wait for a stopping ingress pod, and returns what it changed."""
        ...

    def usage_store(self, bucket: Destination, prefix: str) -> UsageStore: ...

    def state_sender(self, queue: Destination) -> Send: ...


class UnknownCloudError(ValueError):
    """There is no cloud of this name."""


def find_cloud(name: str) -> Cloud:
    if name not in set(clouds.Cloud):
        raise UnknownCloudError(f"{name!r} is not one of {', '.join(clouds.Cloud)}")
    return cast(Cloud, clouds.import_cloud(name, clouds.CloudPart.IN_CLUSTER).CLOUD)
