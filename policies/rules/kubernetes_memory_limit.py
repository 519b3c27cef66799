"""Containers have a memory limit."""

from clickhouse_byoc.policies.cel import Cel, Each, field
from clickhouse_byoc.policies.frameworks import CAPACITY
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import at

RULE = Rule(
    name="kubernetes-memory-limit",
    severity=Severity.HIGH,
    summary="Containers have a memory limit.",
    remedy="Set resources.limits.memory.",
    resource_types=WORKLOADS,
    frameworks=(*CAPACITY,),
    check=per_container(
        lambda c: not (at(c, "resources.limits.memory")),
        ("has no memory limit, so it can use all the memory of its node."),
    ),
    cel=Cel(each=Each.RESERVED, holds=field("c", "resources.limits.memory", "''") + " != ''"),
)
