"""Tailscale advertises only the Service network, and is not an exit node."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.cidrs import open_ranges
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.pods import WORKLOADS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.tailscale import per_agent


def check_agent(environment: Mapping[str, Any]) -> Iterator[str]:
    for cidr in open_ranges(filter(None, environment.get("TS_ROUTES", "").split(","))):
        yield (
            f"The Tailscale agent advertises {cidr}, which includes everything the VPC can reach."
        )
    if "--advertise-exit-node" in environment.get("TS_EXTRA_ARGS", ""):
        yield (
            "The Tailscale agent is an exit node, so the whole tailnet can reach the internet"
            " through this VPC."
        )


RULE = Rule(
    name="byoc-tailscale-routes",
    severity=Severity.HIGH,
    summary="Tailscale advertises only the Service network, and is not an exit node.",
    remedy=(
        "Set TS_ROUTES to the Service network, and remove --advertise-exit-node from TS_EXTRA_ARGS."
    ),
    resource_types=WORKLOADS,
    frameworks=(*NETWORK_BOUNDARY,),
    check=per_agent(check_agent),
)
