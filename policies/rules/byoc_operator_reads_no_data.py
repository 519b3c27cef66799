"""Roles that another account can assume cannot read objects, secrets or keys."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import IAM_POLICY, ROLE, ROLE_POLICY
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE, THIRD_PARTY
from clickhouse_byoc.policies.rights import granted_statements
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule
from clickhouse_byoc.policies.trusts import foreign_principals

READS = ("s3:GetObject", "s3:GetObjectVersion", "kms:Decrypt", "secretsmanager:GetSecretValue")


def check(stack: Stack) -> Iterator[Finding]:
    for role in stack.all(ROLE):
        if not any(True for _ in foreign_principals(role.props)):
            continue
        for policy, statement in granted_statements(stack, role):
            for action in READS:
                if statement.grants(action):
                    yield policy, f"Another account can use {action} through {role.name}."


RULE = StackRule(
    name="byoc-operator-reads-no-data",
    severity=Severity.CRITICAL,
    summary="Roles that another account can assume cannot read objects, secrets or keys.",
    remedy="Remove the action from the policy: the operator manages infrastructure, not data.",
    resource_types=(
        ROLE_POLICY,
        IAM_POLICY,
    ),
    frameworks=(
        *THIRD_PARTY,
        *LEAST_PRIVILEGE,
    ),
    check=check,
)
