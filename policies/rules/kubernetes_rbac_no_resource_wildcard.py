"""No role applies to every type of resource."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rbac import ROLES, grants_of
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for rule in grants_of(props):
        if "*" in rule.resources | rule.groups:
            yield (
                f"The role allows {', '.join(sorted(rule.verbs))} on every resource, including"
                " types added later."
            )


RULE = Rule(
    name="kubernetes-rbac-no-resource-wildcard",
    severity=Severity.HIGH,
    summary="No role applies to every type of resource.",
    remedy="Replace * with the required resources and apiGroups.",
    resource_types=ROLES,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.3",
    ),
    check=check,
)
