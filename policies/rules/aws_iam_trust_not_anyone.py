"""No role can be assumed from every AWS account."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE, PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["assumeRolePolicy"]):
        if statement.allows and ("*" in statement.accounts() or statement.not_principals):
            yield "The trust policy admits every AWS account."


RULE = Rule(
    name="aws-iam-trust-not-anyone",
    severity=Severity.CRITICAL,
    summary="No role can be assumed from every AWS account.",
    remedy=(
        'List the principals in the trust policy, such as "Principal": {"AWS":'
        ' "arn:aws:iam::<account>:role/<name>"}.'
    ),
    resource_types=(ROLE,),
    frameworks=(
        *PUBLIC_ACCESS,
        *LEAST_PRIVILEGE,
    ),
    check=check,
)
