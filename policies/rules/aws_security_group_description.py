"""Security groups and their inbound rules have a description."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import INGRESS_RULE, SECURITY_GROUP
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    if (at(props, "description") or "Managed by Pulumi") == "Managed by Pulumi":
        yield "The description does not state the purpose."


RULE = Rule(
    name="aws-security-group-description",
    severity=Severity.LOW,
    summary="Security groups and their inbound rules have a description.",
    remedy='Pass description="...".',
    resource_types=(
        SECURITY_GROUP,
        INGRESS_RULE,
    ),
    frameworks=(
        "NIST 800-53 CM-8",
        "PCI DSS 1.2.5",
    ),
    check=check,
)
