"""Public networks that servers may connect to are narrow."""

from collections.abc import Iterator
from ipaddress import ip_network

from clickhouse_byoc.policies.cidrs import is_everything, is_inside
from clickhouse_byoc.policies.destinations import outbound_networks
from clickhouse_byoc.policies.frameworks import OUTBOUND
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity

PRIVATE = ("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16")


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """The whole internet is the subject of byoc-outbound-flows, which its two halves would pass."""
    for cidr, _ in outbound_networks(props):
        if is_everything(cidr) or any(is_inside(cidr, private) for private in PRIVATE):
            continue
        if ip_network(cidr, strict=False).prefixlen < parameters["minPrefixLength"]:
            yield f"Servers can send data to all of {cidr}, which has public addresses."


RULE = Rule(
    name="byoc-destination-networks",
    severity=Severity.HIGH,
    summary="Public networks that servers may connect to are narrow.",
    remedy="List only the addresses of the source in byoc:destinations, or lower this rule's"
    " parameter minPrefixLength.",
    resource_types=("kubernetes:networking.k8s.io/v1:NetworkPolicy",),
    frameworks=(*OUTBOUND,),
    parameters={"minPrefixLength": 16},
    check=check,
)
