"""Storage classes allow volumes to grow."""

from clickhouse_byoc.policies.frameworks import CAPACITY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="kubernetes-storage-expandable",
    severity=Severity.MEDIUM,
    summary="Storage classes allow volumes to grow.",
    remedy="Set allowVolumeExpansion to true.",
    resource_types=("kubernetes:storage.k8s.io/v1:StorageClass",),
    frameworks=(*CAPACITY,),
    check=require_on(
        "allowVolumeExpansion", "Volumes of the storage class cannot be expanded.", default=False
    ),
)
