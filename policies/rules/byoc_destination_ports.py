"""Servers cannot connect to the ports that administer machines."""

from collections.abc import Iterator

from clickhouse_byoc.policies.destinations import outbound_networks
from clickhouse_byoc.policies.frameworks import OUTBOUND
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """Users' SQL can connect to every destination. A named port is one of a pod."""
    for cidr, entries in outbound_networks(props):
        numbered = [each for each in entries if isinstance(each.get("port"), int | float)]
        for port in parameters["ports"]:
            if any(each["port"] <= port <= each.get("endPort", each["port"]) for each in numbered):
                yield f"Servers can connect to port {port:g} in {cidr}."


RULE = Rule(
    name="byoc-destination-ports",
    severity=Severity.MEDIUM,
    summary="Servers cannot connect to SSH, Docker, etcd, RDP or kubelets.",
    remedy="List only the ports of the source in byoc:destinations, or remove the port from this"
    " rule's parameters.",
    resource_types=("kubernetes:networking.k8s.io/v1:NetworkPolicy",),
    frameworks=(*OUTBOUND,),
    parameters={"ports": [22, 2375, 2379, 3389, 10250]},
    check=check,
)
