"""No permissions are granted to the group system:masters."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rbac import BINDINGS, no_subject
from clickhouse_byoc.policies.rule import Rule, Severity

RULE = Rule(
    name="kubernetes-rbac-no-masters",
    severity=Severity.CRITICAL,
    summary="No permissions are granted to the group system:masters.",
    remedy="Set subjects to a group of your own.",
    resource_types=BINDINGS,
    frameworks=(*LEAST_PRIVILEGE, "CIS EKS 1.5.0 4.1.7"),
    check=no_subject(
        lambda s: s["name"] == "system:masters",
        ("The binding refers to {name}, a group that bypasses all authorization."),
    ),
)
