"""How servers use Blob Storage: with signatures, and without an identity of their own.

ClickHouse gives the identity of its process to any user's SQL. See docs/decisions/0114.
"""

from dataclasses import dataclass

from clickhouse_byoc.clouds.azure.endpoints import BLOB, CHILD, endpoint
from clickhouse_byoc.contract.names import SERVER_CONTAINER
from clickhouse_byoc.contract.server_cloud import (
    DiskSetting,
    ObjectStorage,
    ServerCloud,
    Signer,
    StorageType,
)

SIGNER = Signer(
    command=("python", "-m", "clickhouse_byoc.clouds.azure.signer"),
    pod_annotations=(("azure.workload.identity/skip-containers", SERVER_CONTAINER),),
    server_variables=(
        # Microsoft's library asks this closed port instead of the node's metadata service.
        ("MSI_ENDPOINT", "http://127.0.0.1:1/"),
        ("AWS_EC2_METADATA_DISABLED", "true"),
    ),
)


@dataclass(frozen=True, kw_only=True)
class BlobStorage(ObjectStorage):
    type: StorageType = StorageType.BLOB
    # Earlier releases take a refused or late request for a broken part.
    oldest_release: tuple[int, ...] = (26, 8)
    # By default, 20 seconds of throttling would end a backup of many hours.
    backup_settings: tuple[tuple[str, DiskSetting], ...] = (
        ("max_tries", "15"),
        ("retry_initial_backoff_ms", "100"),
        ("retry_max_backoff_ms", "5000"),
    )

    def location(self, bucket: str, prefix: str, region: str = "") -> dict[str, DiskSetting]:
        """The signer's file replaces the connection string. Without any, the server would look for
        a managed identity."""
        account, _, container = bucket.partition(".")
        url = endpoint(BLOB, account)
        return {
            "endpoint": f"{url}/{container}/{prefix}",
            "endpoint_contains_account_name": url.endswith(f"/{account}"),
            "connection_string": f"BlobEndpoint={url}",
            "container_already_exists": True,  # a signature does not allow asking
        }

    def why_invalid(self, bucket: str, prefix: str = "") -> str:
        if any(folder.endswith(".") for folder in prefix.split("/")):
            return f"no folder of {prefix!r} may end with a dot, because Azure would rename it"
        valid = CHILD.fullmatch(bucket) and bucket.partition(".")[2][0].isalpha()
        return "" if valid else "write it as ACCOUNT.CONTAINER; the container starts with a letter"


SERVERS = ServerCloud(
    storage=BlobStorage(),
    opener_options=("--cloud=azure",),
    pod_labels=(("azure.workload.identity/use", "true"),),
    signer=SIGNER,
)
