"""Nodes require IMDSv2."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LAUNCH_TEMPLATE
from clickhouse_byoc.policies.frameworks import HARDENING
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """By default, AWS allows both versions; a disabled metadata service needs neither."""
    off = at(props, "metadataOptions.httpEndpoint") == "disabled"
    if not off and at(props, "metadataOptions.httpTokens") != "required":
        yield "IMDSv1 is enabled, so a forged request can read the node's credentials."


RULE = Rule(
    name="aws-launch-template-imdsv2",
    severity=Severity.HIGH,
    summary="Nodes require IMDSv2.",
    remedy='Set metadata_options={"http_tokens": "required"}.',
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(
        *HARDENING,
        "CIS AWS 3.0.0 5.6",
    ),
    check=check,
)
