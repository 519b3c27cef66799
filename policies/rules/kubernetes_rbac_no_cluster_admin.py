"""No user or service account is bound to cluster-admin."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rbac import BINDINGS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import none_of

RULE = Rule(
    name="kubernetes-rbac-no-cluster-admin",
    severity=Severity.CRITICAL,
    summary="No user or service account is bound to cluster-admin.",
    remedy=("Set roleRef to a Role that lists the required apiGroups, resources and verbs."),
    resource_types=BINDINGS,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.1",
    ),
    check=none_of(
        "roleRef.name",
        ("cluster-admin", "admin", "system:masters"),
        "The binding grants every permission through the role {value}.",
        default=None,
    ),
)
