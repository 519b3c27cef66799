"""No permissions are granted to all users or to anonymous users."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE, PUBLIC_ACCESS
from clickhouse_byoc.policies.rbac import BINDINGS, no_subject
from clickhouse_byoc.policies.rule import Rule, Severity

EVERYONE = (
    "system:anonymous",
    "system:unauthenticated",
    "system:authenticated",
    "system:serviceaccounts",
)


RULE = Rule(
    name="kubernetes-rbac-no-everyone",
    severity=Severity.CRITICAL,
    summary="No permissions are granted to all users or to anonymous users.",
    remedy="Set subjects to the service account that needs the permissions.",
    resource_types=BINDINGS,
    frameworks=(
        *PUBLIC_ACCESS,
        *LEAST_PRIVILEGE,
    ),
    check=no_subject(
        lambda s: s["name"] in EVERYONE, ("The binding grants permissions to {name}.")
    ),
)
