"""Policies that allow sts:AssumeRole list the roles that may be assumed."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rights import POLICY_TYPES
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        named = "*" not in statement.resources
        if statement.grants("sts:AssumeRole") and not (named or statement.conditions):
            yield (
                "The policy allows assuming every role that trusts this account, in any account."
            )


RULE = Rule(
    name="aws-iam-assume-role-named",
    severity=Severity.HIGH,
    summary="Policies that allow sts:AssumeRole list the roles that may be assumed.",
    remedy="Set Resource to role ARNs or to a pattern of role names.",
    resource_types=POLICY_TYPES,
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
