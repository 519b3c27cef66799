"""Network policies do not allow inbound connections from everywhere."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cidrs import is_everything
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props) -> Iterator[str]:
    """An ingress rule without peers allows every source."""
    for rule in as_list(at(props, "spec.ingress")):
        peers = as_list(rule.get("from"))
        if not peers:
            yield "An ingress rule has no sources, so it allows every connection."
        for peer in peers:
            cidr = at(peer, "ipBlock.cidr")
            if cidr and is_everything(cidr):
                yield f"The network policy allows connections from {cidr}."


RULE = Rule(
    name="kubernetes-network-policy-no-open-ingress",
    severity=Severity.HIGH,
    summary="Network policies do not allow inbound connections from everywhere.",
    remedy="List pods, namespaces or networks in from.",
    resource_types=("kubernetes:networking.k8s.io/v1:NetworkPolicy",),
    frameworks=(*NETWORK_BOUNDARY,),
    check=check,
)
