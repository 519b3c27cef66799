"""Storage accounts do not accept shared keys."""

from clickhouse_byoc.policies.frameworks import CREDENTIALS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="azure-storage-no-shared-keys",
    severity=Severity.HIGH,
    summary="Storage accounts do not accept shared keys.",
    remedy="Set allow_shared_key_access=False.",
    resource_types=("azure-native:storage:StorageAccount",),
    frameworks=(*CREDENTIALS,),
    check=require_off(
        "allowSharedKeyAccess",
        ("Anyone with one of the two shared keys has full access until the key is replaced."),
        default=True,
    ),
)
