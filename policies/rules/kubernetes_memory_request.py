"""Containers request memory."""

from clickhouse_byoc.policies.cel import Cel, Each
from clickhouse_byoc.policies.frameworks import CAPACITY
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import at

RULE = Rule(
    name="kubernetes-memory-request",
    severity=Severity.HIGH,
    summary="Containers request memory.",
    remedy="Set resources.requests.memory.",
    resource_types=WORKLOADS,
    frameworks=(*CAPACITY,),
    check=per_container(
        lambda c: not (at(c, "resources.requests.memory") or at(c, "resources.limits.memory")),
        "does not request memory.",
    ),
    cel=Cel(
        each=Each.RESERVED,
        holds="c.?resources.?requests.?memory.hasValue()"
        " || c.?resources.?limits.?memory.hasValue()",
    ),
)
