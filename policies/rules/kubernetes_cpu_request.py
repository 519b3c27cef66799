"""Containers request CPU."""

from clickhouse_byoc.policies.cel import Cel, Each
from clickhouse_byoc.policies.frameworks import CAPACITY
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import at

RULE = Rule(
    name="kubernetes-cpu-request",
    severity=Severity.MEDIUM,
    summary="Containers request CPU.",
    remedy="Set resources.requests.cpu.",
    resource_types=WORKLOADS,
    frameworks=(*CAPACITY,),
    check=per_container(
        lambda c: not (at(c, "resources.requests.cpu") or at(c, "resources.limits.cpu")),
        "does not request CPU.",
    ),
    cel=Cel(
        each=Each.RESERVED,
        holds="c.?resources.?requests.?cpu.hasValue() || c.?resources.?limits.?cpu.hasValue()",
    ),
)
