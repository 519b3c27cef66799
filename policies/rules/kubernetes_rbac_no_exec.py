"""No role can run commands in running pods."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rbac import ROLES, grants_of
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for rule in grants_of(props):
        for resource in ("pods/exec", "pods/attach"):
            if rule.allows(resource, "create", "get"):
                yield (f"The role can use {resource}, and so everything that the pods can access.")


RULE = Rule(
    name="kubernetes-rbac-no-exec",
    severity=Severity.HIGH,
    summary="No role can run commands in running pods.",
    remedy="Remove pods/exec and pods/attach from the role's rules.",
    resource_types=ROLES,
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
