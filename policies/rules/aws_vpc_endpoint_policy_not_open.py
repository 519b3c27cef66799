"""VPC endpoint policies do not allow access for everyone."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import VPC_ENDPOINT
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import OUTBOUND
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """An endpoint without a policy leaves all decisions to IAM."""
    for statement in statements(at(props, "policy")):
        if statement.allows and "*" in statement.accounts() and not statement.conditions:
            yield "The endpoint policy allows every principal."


RULE = Rule(
    name="aws-vpc-endpoint-policy-not-open",
    severity=Severity.HIGH,
    summary="VPC endpoint policies do not allow access for everyone.",
    remedy="List principals of your own account in the policy, or remove the policy.",
    resource_types=(VPC_ENDPOINT,),
    frameworks=(*OUTBOUND,),
    check=check,
)
