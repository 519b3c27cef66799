"""Network policies block access to the metadata service of the node."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cidrs import is_inside
from clickhouse_byoc.policies.frameworks import ISOLATION, OUTBOUND
from clickhouse_byoc.policies.rule import Finding, Props, Severity, Stack, StackRule
from clickhouse_byoc.policies.shapes import as_list, at

METADATA = "169.254.169.254/32"
NETWORK_POLICY = "kubernetes:networking.k8s.io/v1:NetworkPolicy"
GKE = "gcp:container/cluster:Cluster"


def check(stack: Stack) -> Iterator[Finding]:
    """In GKE with workload identity, this address gives a pod its own identity, not the node's."""
    own_identity = any(
        at(cluster.props, "workloadIdentityConfig.workloadPool") for cluster in stack.all(GKE)
    )
    for policy in stack.all(NETWORK_POLICY):
        for cidr in open_ranges(policy.props):
            if not (own_identity and cidr == METADATA):
                yield policy, f"{cidr} includes the metadata service of the node ({METADATA})."


def open_ranges(props: Props) -> Iterator[str]:
    for rule in as_list(at(props, "spec.egress")):
        for peer in as_list(rule.get("to")):
            cidr = at(peer, "ipBlock.cidr")
            left_out = as_list(at(peer, "ipBlock.except"))
            if (
                cidr
                and is_inside(METADATA, cidr)
                and not any(is_inside(METADATA, e) for e in left_out)
            ):
                yield cidr


RULE = StackRule(
    name="kubernetes-network-policy-metadata",
    severity=Severity.HIGH,
    summary="Network policies block access to the metadata service of the node.",
    remedy="Add 169.254.169.254/32 to ipBlock.except.",
    resource_types=(NETWORK_POLICY,),
    frameworks=(
        *ISOLATION,
        *OUTBOUND,
    ),
    check=check,
)
