"""Trust policies limit which roles of another account can assume a role."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.documents import account_of
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE, THIRD_PARTY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.trusts import foreign_principals, is_whole_account


def check(props: Props) -> Iterator[str]:
    for statement, principal in foreign_principals(props):
        if not is_whole_account(principal):
            continue
        patterns = statement.required_values("aws:PrincipalArn")
        if not patterns:
            yield f"Every identity in {principal} can assume the role."
        for pattern in patterns:
            if not is_narrow(pattern):
                yield f"The pattern {pattern} matches every role in {principal}."


def is_narrow(pattern: str) -> bool:
    account, _, name = account_of(pattern), *pattern.partition(":role/")[1:]
    return account.isdigit() and bool(name.strip("*/"))


RULE = Rule(
    name="byoc-trust-principal-pattern",
    severity=Severity.CRITICAL,
    summary="Trust policies limit which roles of another account can assume a role.",
    remedy=(
        'Add "StringLike": {"aws:PrincipalArn": "arn:aws:iam::<account>:role/<pattern>"}'
        " to the condition of the trust policy."
    ),
    resource_types=(ROLE,),
    frameworks=(
        *THIRD_PARTY,
        *LEAST_PRIVILEGE,
    ),
    check=check,
)
