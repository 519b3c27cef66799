"""Storage accounts require HTTPS."""

from clickhouse_byoc.policies.frameworks import IN_TRANSIT
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="azure-storage-https",
    severity=Severity.HIGH,
    summary="Storage accounts require HTTPS.",
    remedy="Remove enable_https_traffic_only, or set it to True.",
    resource_types=("azure-native:storage:StorageAccount",),
    frameworks=(*IN_TRANSIT,),
    check=require_on(
        "enableHttpsTrafficOnly",
        ("The storage account accepts unencrypted requests."),
        default=True,
    ),
)
