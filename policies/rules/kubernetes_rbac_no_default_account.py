"""No permissions are granted to a default service account."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rbac import BINDINGS, no_subject
from clickhouse_byoc.policies.rule import Rule, Severity

RULE = Rule(
    name="kubernetes-rbac-no-default-account",
    severity=Severity.HIGH,
    summary="No permissions are granted to a default service account.",
    remedy="Create a service account for the program, and name it in subjects.",
    resource_types=BINDINGS,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.5",
    ),
    check=no_subject(
        lambda s: s["kind"] == "ServiceAccount" and s["name"] == "default",
        ("The binding grants permissions to the service account {name}, which other pods share."),
    ),
)
