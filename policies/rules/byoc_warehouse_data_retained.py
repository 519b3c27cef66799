"""Deleting a Warehouse object keeps its data."""

from clickhouse_byoc.policies.frameworks import RECOVERY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="byoc-warehouse-data-retained",
    severity=Severity.HIGH,
    summary="Deleting a Warehouse object keeps its data.",
    remedy=("Set spec.dataRetention to retain."),
    resource_types=("kubernetes:byoc.clickhouse.dev/v1alpha1:Warehouse",),
    frameworks=(*RECOVERY,),
    check=one_of(
        "spec.dataRetention",
        ("retain",),
        "The data retention is {value}, so deleting the object also deletes its tables.",
        default="retain",
    ),
)
