"""TLS listeners require TLS 1.2 or later."""

import re
from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import IN_TRANSIT
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """The default policy, ELBSecurityPolicy-2016-08, still allows TLS 1.0."""
    if at(props, "protocol") not in {"HTTPS", "TLS"}:
        return
    policy = at(props, "sslPolicy") or "ELBSecurityPolicy-2016-08"
    if not re.match(r"ELBSecurityPolicy-(TLS13-1-[23]-|TLS-1-2-|FS-1-2-)", policy):
        yield f"The TLS policy {policy} allows TLS 1.0 or 1.1."


RULE = Rule(
    name="aws-listener-tls-version",
    severity=Severity.HIGH,
    summary="TLS listeners require TLS 1.2 or later.",
    remedy='Set ssl_policy="ELBSecurityPolicy-TLS13-1-2-2021-06".',
    resource_types=("aws:lb/listener:Listener",),
    frameworks=(*IN_TRANSIT,),
    check=check,
)
