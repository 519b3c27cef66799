"""The networks that servers and pipes may connect to, as their network policies have them."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.policies.cidrs import is_inside
from clickhouse_byoc.policies.rule import Props
from clickhouse_byoc.policies.shapes import as_list, at

LOOPBACK = "127.0.0.0/8"
"""Traffic to this range does not leave the pod."""


def outbound_networks(props: Props) -> Iterator[tuple[str, list[Mapping[str, Any]]]]:
    """Each network of a policy in the servers' namespace, with its ports."""
    if at(props, "metadata.namespace") != NAMESPACE:
        return
    for rule in as_list(at(props, "spec.egress")):
        for peer in as_list(rule.get("to")):
            cidr = at(peer, "ipBlock.cidr")
            if cidr and not is_inside(cidr, LOOPBACK):
                yield cidr, as_list(rule.get("ports"))
