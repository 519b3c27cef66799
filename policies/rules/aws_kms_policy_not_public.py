"""No KMS key policy allows everyone to use the key."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import KMS_KEY
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import KEYS, PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

NARROW = ("kms:CallerAccount", "aws:PrincipalAccount", "aws:SourceAccount", "aws:PrincipalOrgID")


def check(props: Props) -> Iterator[str]:
    for statement in statements(at(props, "policy")):
        everyone = statement.allows and "*" in statement.accounts()
        if everyone and not any(statement.required_values(key) for key in NARROW):
            yield f"The key policy allows everyone to use {', '.join(statement.actions)}."


RULE = Rule(
    name="aws-kms-policy-not-public",
    severity=Severity.CRITICAL,
    summary="No KMS key policy allows everyone to use the key.",
    remedy="List the principals, or add a condition on kms:CallerAccount.",
    resource_types=(KMS_KEY,),
    frameworks=(
        *KEYS,
        *PUBLIC_ACCESS,
    ),
    check=check,
)
