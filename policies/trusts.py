"""Principals of other accounts that can assume a role."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import Statement, account_of, statements
from clickhouse_byoc.policies.rule import Props
from clickhouse_byoc.policies.shapes import at


def foreign_principals(props: Props) -> Iterator[tuple[Statement, str]]:
    """Statements of a trust policy, with each AWS principal from another account."""
    for statement in statements(props["assumeRolePolicy"]):
        if not statement.grants("sts:AssumeRole"):
            continue
        for principal in statement.principals.get("AWS", ()):
            if account_of(principal) != own_account(props):
                yield statement, principal


def own_account(props: Props) -> str:
    """The role's account, taken from its boundary; empty without one."""
    boundary = at(props, "permissionsBoundary")
    return account_of(boundary) if boundary else ""


def is_whole_account(principal: str) -> bool:
    return principal == "*" or principal.isdigit() or principal.endswith(":root")
