"""Network ACLs block SSH and RDP from the internet."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cidrs import is_everything
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    cidr = at(props, "cidrBlock") or at(props, "ipv6CidrBlock")
    if is_on(at(props, "egress")) or props["ruleAction"] != "allow":
        return
    if not cidr or not is_everything(cidr):
        return
    everything = str(props["protocol"]) in {"-1", "all"}
    for port in parameters["ports"]:
        if everything or (at(props, "fromPort") or 0) <= port <= (at(props, "toPort") or 0):
            yield f"The network ACL allows {cidr} to connect to port {port}."


RULE = Rule(
    name="aws-network-acl-admin-ports",
    severity=Severity.HIGH,
    summary="Network ACLs block SSH and RDP from the internet.",
    remedy="Set cidr_block to the networks that need access, or exclude ports 22 and 3389.",
    resource_types=("aws:ec2/networkAclRule:NetworkAclRule",),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS AWS 3.0.0 5.1",
    ),
    parameters={"ports": [22, 3389]},
    check=check,
)
