"""The default security group of a VPC has no rules."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list


def check(props: Props) -> Iterator[str]:
    for direction in ("ingress", "egress"):
        if as_list(props.get(direction)):
            yield (
                f"The group has {direction} rules, which apply to every resource without a group"
                " of its own."
            )


RULE = Rule(
    name="aws-default-security-group-closed",
    severity=Severity.MEDIUM,
    summary="The default security group of a VPC has no rules.",
    remedy="Pass ingress=[] and egress=[] to ec2.DefaultSecurityGroup.",
    resource_types=("aws:ec2/defaultSecurityGroup:DefaultSecurityGroup",),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS AWS 3.0.0 5.4",
    ),
    check=check,
)
