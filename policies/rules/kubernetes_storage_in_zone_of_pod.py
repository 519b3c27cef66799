"""Volumes are created in the zone of their pod."""

from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="kubernetes-storage-in-zone-of-pod",
    severity=Severity.HIGH,
    summary="Volumes are created in the zone of their pod.",
    remedy="Set volumeBindingMode to WaitForFirstConsumer.",
    resource_types=("kubernetes:storage.k8s.io/v1:StorageClass",),
    frameworks=(*AVAILABILITY,),
    check=one_of(
        "volumeBindingMode",
        ("WaitForFirstConsumer",),
        "Volumes are created before their pod is scheduled, possibly in another zone.",
        default="Immediate",
    ),
)
