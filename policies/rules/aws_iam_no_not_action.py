"""No policy uses NotAction or NotResource to allow access."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rights import POLICY_TYPES
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if statement.allows and statement.not_actions:
            yield f"The policy allows every action except {', '.join(statement.not_actions)}."
        if statement.allows and statement.not_resources:
            yield (
                f"The policy applies to every resource except {', '.join(statement.not_resources)}."
            )


RULE = Rule(
    name="aws-iam-no-not-action",
    severity=Severity.HIGH,
    summary="No policy uses NotAction or NotResource to allow access.",
    remedy="List the allowed actions in Action and the resources in Resource.",
    resource_types=POLICY_TYPES,
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
