"""Containers drop all Linux capabilities."""

from clickhouse_byoc.policies.cel import Cel, Each, field
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at

RULE = Rule(
    name="kubernetes-drops-capabilities",
    severity=Severity.MEDIUM,
    summary="Containers drop all Linux capabilities.",
    remedy="Set securityContext.capabilities.drop to [ALL].",
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION,),
    check=per_container(
        lambda c: "ALL" not in as_list(at(c, "securityContext.capabilities.drop")),
        "does not drop all Linux capabilities.",
    ),
    cel=Cel(
        each=Each.CONTAINER,
        holds="'ALL' in " + field("c", "securityContext.capabilities.drop", "[]"),
    ),
)
