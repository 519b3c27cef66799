"""Rules for load balancers on AWS."""

import re
from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LOAD_BALANCER
from clickhouse_byoc.policies.frameworks import AVAILABILITY, HARDENING, IN_TRANSIT
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on, require_on


def check_listener_tls(props: Props) -> Iterator[str]:
    """A TCP listener passes TLS through to its targets."""
    redirect = at(props, "defaultActions.redirect.protocol")
    if at(props, "protocol") == "HTTP" and redirect != "HTTPS":
        yield "The listener serves unencrypted HTTP."


LISTENER_TLS = Rule(
    name="aws-listener-tls",
    severity=Severity.HIGH,
    summary="Load balancer listeners use TLS or redirect to HTTPS.",
    remedy=(
        'Set protocol="HTTPS" ("TLS" on a network load balancer) and certificate_arn, or'
        " redirect to HTTPS."
    ),
    resource_types=("aws:lb/listener:Listener",),
    frameworks=IN_TRANSIT,
    check=check_listener_tls,
)


def check_listener_tls_version(props: Props) -> Iterator[str]:
    """The default policy, ELBSecurityPolicy-2016-08, still allows TLS 1.0."""
    if at(props, "protocol") not in {"HTTPS", "TLS"}:
        return
    policy = at(props, "sslPolicy") or "ELBSecurityPolicy-2016-08"
    if not re.match(r"ELBSecurityPolicy-(TLS13-1-[23]-|TLS-1-2-|FS-1-2-)", policy):
        yield f"The TLS policy {policy} allows TLS 1.0 or 1.1."


LISTENER_TLS_VERSION = Rule(
    name="aws-listener-tls-version",
    severity=Severity.HIGH,
    summary="TLS listeners require TLS 1.2 or later.",
    remedy='Set ssl_policy="ELBSecurityPolicy-TLS13-1-2-2021-06".',
    resource_types=("aws:lb/listener:Listener",),
    frameworks=IN_TRANSIT,
    check=check_listener_tls_version,
)


def check_load_balancer_cross_zone(props: Props) -> Iterator[str]:
    """Application load balancers always reach every zone."""
    network = at(props, "loadBalancerType") == "network"
    if network and not is_on(at(props, "enableCrossZoneLoadBalancing")):
        yield "Clients in a zone without a healthy pod get no response."


LOAD_BALANCER_CROSS_ZONE = Rule(
    name="aws-load-balancer-cross-zone",
    severity=Severity.MEDIUM,
    summary="Network load balancers reach pods in every zone.",
    remedy="Set enable_cross_zone_load_balancing=True.",
    resource_types=(LOAD_BALANCER,),
    frameworks=AVAILABILITY,
    check=check_load_balancer_cross_zone,
)


def check_load_balancer_drops_bad_headers(props: Props) -> Iterator[str]:
    kind = at(props, "loadBalancerType") or "application"
    if kind == "application" and not is_on(at(props, "dropInvalidHeaderFields")):
        yield "The load balancer forwards invalid headers, which enables request smuggling."


LOAD_BALANCER_DROPS_BAD_HEADERS = Rule(
    name="aws-load-balancer-drops-bad-headers",
    severity=Severity.MEDIUM,
    summary="Application load balancers drop invalid headers.",
    remedy="Set drop_invalid_header_fields=True.",
    resource_types=(LOAD_BALANCER,),
    frameworks=HARDENING,
    check=check_load_balancer_drops_bad_headers,
)


LOAD_BALANCER_PROTECTED = Rule(
    name="aws-load-balancer-protected",
    severity=Severity.MEDIUM,
    summary="Load balancers are protected from deletion.",
    remedy="Set enable_deletion_protection=True.",
    resource_types=(LOAD_BALANCER,),
    frameworks=AVAILABILITY,
    check=require_on(
        "enableDeletionProtection",
        ("A single call can delete the load balancer and its address."),
        default=False,
    ),
)
