"""Containers are not privileged."""

from clickhouse_byoc.policies.cel import Cel, Each, field
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import at

RULE = Rule(
    name="kubernetes-no-privileged-containers",
    severity=Severity.CRITICAL,
    summary="Containers are not privileged.",
    remedy="Remove securityContext.privileged, or set it to false.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        "CIS EKS 1.5.0 4.2.1",
    ),
    check=per_container(
        lambda c: bool(at(c, "securityContext.privileged")),
        ("is privileged, so it has full control of its node."),
    ),
    cel=Cel(each=Each.CONTAINER, holds="!" + field("c", "securityContext.privileged", "false")),
)
