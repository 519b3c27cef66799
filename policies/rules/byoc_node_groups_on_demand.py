"""Database nodes are not spot instances."""

from clickhouse_byoc.policies.aws_types import NODE_GROUP
from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="byoc-node-groups-on-demand",
    severity=Severity.HIGH,
    summary="Database nodes are not spot instances.",
    remedy='Remove capacity_type, or set it to "ON_DEMAND".',
    resource_types=(NODE_GROUP,),
    frameworks=(*AVAILABILITY,),
    check=one_of(
        "capacityType",
        ("ON_DEMAND", "CAPACITY_BLOCK"),
        ("The capacity type is {value}, so AWS can reclaim nodes with two minutes' notice."),
        default="ON_DEMAND",
    ),
)
