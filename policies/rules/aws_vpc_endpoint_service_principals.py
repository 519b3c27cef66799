"""Endpoint services list the accounts that may connect."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ENDPOINT_SERVICE
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props) -> Iterator[str]:
    if "*" in as_list(at(props, "allowedPrincipals")):
        yield "Every AWS account can request a connection."


RULE = Rule(
    name="aws-vpc-endpoint-service-principals",
    severity=Severity.CRITICAL,
    summary="Endpoint services list the accounts that may connect.",
    remedy='List account ARNs in allowed_principals instead of "*".',
    resource_types=(ENDPOINT_SERVICE,),
    frameworks=(*NETWORK_BOUNDARY,),
    check=check,
)
