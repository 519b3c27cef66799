"""Google Cloud for the programs in the cluster."""

import functools
from collections.abc import Callable
from datetime import datetime
from typing import TYPE_CHECKING

from control.clouds.cloud import Cloud
from control.clouds.gcp.servers import gcs_servers
from control.warehouses.server.cloud import ServerCloud

if TYPE_CHECKING:
    from control.controller.backup_interfaces import ObjectStore
    from control.controller.data_keys import DataKeys
    from control.data_keys.opener import KeyOpener
    from control.telemetry.destination import Destination, Send, UsageStore


class Gcp:
    name = "gcp"

    def servers(self, region: str) -> ServerCloud:
        """The same in every region."""
        return gcs_servers()

    def backup_store(self) -> "ObjectStore":
        from control.clouds.gcp.backup_store import GcsStore
        from control.clouds.gcp.identity import own_credentials
        from control.clouds.gcp.storage import client_with

        return GcsStore(client_with(own_credentials))

    def data_keys(self, clock: Callable[[], datetime]) -> "DataKeys":
        from control.clouds.gcp.data_keys import CloudKmsKeys
        from control.clouds.gcp.identity import own_credentials
        from control.clouds.gcp.key_service import KeyService
        from control.clouds.gcp.rest import Api

        return CloudKmsKeys(KeyService(Api("cloudkms", own_credentials)), clock)

    def key_opener(self, region: str, identity: str) -> "KeyOpener":
        from control.clouds.gcp.identity import credentials_for
        from control.clouds.gcp.key_opener import CloudKmsOpener
        from control.clouds.gcp.key_service import KeyService
        from control.clouds.gcp.rest import Api

        return CloudKmsOpener(
            KeyService(Api("cloudkms", functools.partial(credentials_for, identity)))
        )

    def usage_store(self, bucket: "Destination", prefix: str) -> "UsageStore":
        from control.clouds.gcp.identity import credentials_for
        from control.clouds.gcp.storage import client_with
        from control.clouds.gcp.telemetry import UsageBucket

        client = client_with(functools.partial(credentials_for, bucket.writer))
        return UsageBucket(bucket=bucket.name, prefix=prefix, client=client)

    def state_sender(self, queue: "Destination") -> "Send":
        from control.clouds.gcp.identity import credentials_for
        from control.clouds.gcp.rest import Api
        from control.clouds.gcp.telemetry import topic_sender

        credentials = functools.partial(credentials_for, queue.writer)
        return topic_sender(queue.name, Api("pubsub", credentials))


CLOUD: Cloud = Gcp()
