"""Roles for web identities check the subject and the audience."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import CREDENTIALS, LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["assumeRolePolicy"]):
        if not (statement.allows and statement.principals.get("Federated")):
            continue
        for claim, what in ((":sub", "subject"), (":aud", "audience")):
            values = [v for _, key, vs in statement.conditions if key.endswith(claim) for v in vs]
            if not values or "*" in values:
                yield f"The role trusts every {what} of the identity provider."


RULE = Rule(
    name="aws-iam-web-identity-subject",
    severity=Severity.CRITICAL,
    summary="Roles for web identities check the subject and the audience.",
    remedy="Add conditions on <issuer>:sub and <issuer>:aud to the trust policy.",
    resource_types=(ROLE,),
    frameworks=(
        *LEAST_PRIVILEGE,
        *CREDENTIALS,
    ),
    check=check,
)
