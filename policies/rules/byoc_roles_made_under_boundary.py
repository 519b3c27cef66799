"""Policies allow creating roles and granting permissions only with the permissions boundary."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rights import POLICY_TYPES
from clickhouse_byoc.policies.rule import Props, Rule, Severity

GRANTS = (
    "iam:CreateRole",
    "iam:PutRolePolicy",
    "iam:AttachRolePolicy",
    "iam:PutRolePermissionsBoundary",
)


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if statement.required_values("iam:PermissionsBoundary"):
            continue
        for action in GRANTS:
            if statement.grants(action):
                yield (
                    f"The policy allows {action} without a condition on iam:PermissionsBoundary."
                )


RULE = Rule(
    name="byoc-roles-made-under-boundary",
    severity=Severity.CRITICAL,
    summary=(
        "Policies allow creating roles and granting permissions only with the permissions boundary."
    ),
    remedy=(
        'Add "StringEquals": {"iam:PermissionsBoundary": "<ARN of the boundary>"} to the condition.'
    ),
    resource_types=POLICY_TYPES,
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
