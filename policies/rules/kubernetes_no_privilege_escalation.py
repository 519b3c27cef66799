"""Containers cannot gain more privileges than they start with."""

from clickhouse_byoc.policies.cel import Cel, Each, field
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, per_container
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import at

RULE = Rule(
    name="kubernetes-no-privilege-escalation",
    severity=Severity.HIGH,
    summary="Containers cannot gain more privileges than they start with.",
    remedy="Set securityContext.allowPrivilegeEscalation to false.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        "CIS EKS 1.5.0 4.2.5",
    ),
    check=per_container(
        lambda c: at(c, "securityContext.allowPrivilegeEscalation") is not False,
        "can gain privileges, for example through setuid programs.",
    ),
    cel=Cel(
        each=Each.CONTAINER,
        holds="!" + field("c", "securityContext.allowPrivilegeEscalation", "true"),
    ),
)
