"""No policy allows all actions of a service on every resource without a condition."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rights import POLICY_TYPES
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if not statement.allows or statement.conditions or "*" not in statement.resources:
            continue
        for action in statement.actions:
            if action.endswith(":*"):
                yield f"The policy allows {action} on every resource."


RULE = Rule(
    name="aws-iam-no-service-wildcard",
    severity=Severity.HIGH,
    summary="No policy allows all actions of a service on every resource without a condition.",
    remedy=("List the actions or the resources, or add a condition such as aws:RequestedRegion."),
    resource_types=POLICY_TYPES,
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
