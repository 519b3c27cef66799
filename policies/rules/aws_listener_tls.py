"""Load balancer listeners use TLS or redirect to HTTPS."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import IN_TRANSIT
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """A TCP listener passes TLS through to its targets."""
    redirect = at(props, "defaultActions.redirect.protocol")
    if at(props, "protocol") == "HTTP" and redirect != "HTTPS":
        yield "The listener serves unencrypted HTTP."


RULE = Rule(
    name="aws-listener-tls",
    severity=Severity.HIGH,
    summary="Load balancer listeners use TLS or redirect to HTTPS.",
    remedy=(
        'Set protocol="HTTPS" ("TLS" on a network load balancer) and certificate_arn, or'
        " redirect to HTTPS."
    ),
    resource_types=("aws:lb/listener:Listener",),
    frameworks=(*IN_TRANSIT,),
    check=check,
)
