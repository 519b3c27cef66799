"""No policy allows removing a permissions boundary."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rights import POLICY_TYPES
from clickhouse_byoc.policies.rule import Props, Rule, Severity

REMOVAL = "iam:DeleteRolePermissionsBoundary"


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if statement.grants(REMOVAL):
            yield f"The policy allows {REMOVAL}."


RULE = Rule(
    name="byoc-boundary-stays",
    severity=Severity.CRITICAL,
    summary="No policy allows removing a permissions boundary.",
    remedy="Remove iam:DeleteRolePermissionsBoundary from the policy.",
    resource_types=POLICY_TYPES,
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
