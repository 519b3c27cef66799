"""Other accounts need the agreed external ID to assume a role."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.frameworks import THIRD_PARTY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.trusts import foreign_principals


def check(props: Props) -> Iterator[str]:
    for statement, principal in foreign_principals(props):
        ids = statement.required_values("sts:ExternalId")
        if not ids:
            yield f"{principal} can assume the role without an external ID."
        elif any("*" in external_id for external_id in ids):
            yield (f"{principal} can assume the role with any external ID that matches a pattern.")


RULE = Rule(
    name="byoc-trust-external-id",
    severity=Severity.CRITICAL,
    summary="Other accounts need the agreed external ID to assume a role.",
    remedy=(
        'Add "StringEquals": {"sts:ExternalId": "<byoc:access.externalId>"} to the'
        " condition of the trust policy."
    ),
    resource_types=(ROLE,),
    frameworks=(*THIRD_PARTY,),
    check=check,
)
