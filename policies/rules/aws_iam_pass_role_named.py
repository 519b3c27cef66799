"""Policies that allow iam:PassRole list the roles that may be passed."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rights import POLICY_TYPES
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if statement.grants("iam:PassRole") and any(is_any_role(r) for r in statement.resources):
            yield "The policy allows passing every role in the account to a service."


def is_any_role(resource: str) -> bool:
    return resource == "*" or resource.endswith(":role/*")


RULE = Rule(
    name="aws-iam-pass-role-named",
    severity=Severity.HIGH,
    summary="Policies that allow iam:PassRole list the roles that may be passed.",
    remedy="Set Resource to the role ARNs, and add the condition iam:PassedToService.",
    resource_types=POLICY_TYPES,
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
