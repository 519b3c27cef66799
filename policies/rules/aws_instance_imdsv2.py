"""Instances require IMDSv2."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import HARDENING
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """By default, AWS allows both versions; a disabled metadata service needs neither."""
    off = at(props, "metadataOptions.httpEndpoint") == "disabled"
    if not off and at(props, "metadataOptions.httpTokens") != "required":
        yield "IMDSv1 is enabled, so a forged request can read the instance's credentials."


RULE = Rule(
    name="aws-instance-imdsv2",
    severity=Severity.HIGH,
    summary="Instances require IMDSv2.",
    remedy='Set metadata_options={"http_tokens": "required"}.',
    resource_types=("aws:ec2/instance:Instance",),
    frameworks=(
        *HARDENING,
        "CIS AWS 3.0.0 5.6",
    ),
    check=check,
)
