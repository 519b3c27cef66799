"""AWS services can assume a role only on behalf of this account."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """EC2 and Lambda pass a role only to their own instances, and send no source."""
    for statement in statements(props["assumeRolePolicy"]):
        if statement.required_values("aws:SourceAccount") or statement.required_values(
            "aws:SourceArn"
        ):
            continue
        for service in statement.principals.get("Service", ()):
            if statement.allows and service in parameters["services"]:
                yield (
                    f"{service} can assume the role on behalf of any account: aws:SourceAccount is"
                    " missing."
                )


RULE = Rule(
    name="aws-iam-service-trust-has-source",
    severity=Severity.MEDIUM,
    summary="AWS services can assume a role only on behalf of this account.",
    remedy=(
        'Add "StringEquals": {"aws:SourceAccount": "<account>"} to the condition of the'
        " trust policy."
    ),
    resource_types=(ROLE,),
    frameworks=(
        *LEAST_PRIVILEGE,
        "AWS Well-Architected SEC03-BP07",
    ),
    parameters={
        "services": [
            "eks.amazonaws.com",
            "vpc-flow-logs.amazonaws.com",
            "pods.eks.amazonaws.com",
            "cloudtrail.amazonaws.com",
            "config.amazonaws.com",
            "delivery.logs.amazonaws.com",
        ]
    },
    check=check,
)
