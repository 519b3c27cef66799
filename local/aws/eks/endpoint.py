"""Whether anybody is admitted to a cluster's API server from outside of its nodes and pods.

On AWS a connection that no security group admits times out. Here it is refused: every cluster is
the same API server on this machine, which counts as a part of each VPC.
"""

from __future__ import annotations

from collections.abc import Iterable
from ipaddress import IPv4Network
from typing import Any

from clickhouse_byoc.local.aws.eks.cluster import LocalCluster
from clickhouse_byoc.local.aws.eks.errors import invalid

API_PORT = 443
PRIVATE = tuple(map(IPv4Network, ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")))


def is_reachable(ec2: Any, cluster: LocalCluster) -> bool:
    config = cluster.resources_vpc_config
    if config["endpointPublicAccess"]:
        return True
    ids = [config["clusterSecurityGroupId"], *config.get("securityGroupIds", ())]
    groups = [group for id_ in ids if (group := ec2.get_security_group_from_id(id_))]
    return any(opens_api_port(rule, group.id) for group in groups for rule in group.ingress_rules)


def opens_api_port(rule: Any, group_id: str) -> bool:
    """A rule for the members of the group itself admits nodes and pods only."""
    if rule.ip_protocol not in ("tcp", "-1"):
        return False
    if rule.ip_protocol == "tcp" and not rule.from_port <= API_PORT <= rule.to_port:
        return False
    other = rule.source_group.get("GroupId") not in (None, group_id)
    return bool(rule.ip_range.get("CidrIp")) or other


def require_public_networks(cidrs: Iterable[str]) -> None:
    """The message is that of EKS, which also refuses networks reserved for documentation."""
    private = [c for c in cidrs if any(IPv4Network(c).subnet_of(each) for each in PRIVATE)]
    if private:
        raise invalid(
            f"The following CIDRs are not allowed in publicAccessCidrs: [{', '.join(private)}]"
        )
