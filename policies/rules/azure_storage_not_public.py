"""Storage containers cannot be made public."""

from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="azure-storage-not-public",
    severity=Severity.CRITICAL,
    summary="Storage containers cannot be made public.",
    remedy="Set allow_blob_public_access=False.",
    resource_types=("azure-native:storage:StorageAccount",),
    frameworks=(*PUBLIC_ACCESS,),
    check=require_off(
        "allowBlobPublicAccess",
        "Containers of the storage account can be made public.",
        default=False,
    ),
)
