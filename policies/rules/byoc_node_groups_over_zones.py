"""Every node pool spans three zones, with one node group or several."""

import json
from collections.abc import Iterator
from functools import cache

from clickhouse_byoc.policies.aws_types import NODE_GROUP, SUBNET
from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import (
    Finding,
    Parameters,
    Props,
    Resource,
    Severity,
    Stack,
    StackRule,
)
from clickhouse_byoc.policies.searching import Groups
from clickhouse_byoc.policies.shapes import as_list, at


def check(stack: Stack, parameters: Parameters) -> Iterator[Finding]:
    """The zones of a customer's own subnets are unknown: each subnet counts as one zone."""
    pools = Groups(stack.all(NODE_GROUP), lambda group: kind(group.props))
    zones_of = cache(lambda pool: len(set().union(*(zones(stack, g) for g in pools.find(pool)))))
    for group in stack.all(NODE_GROUP):
        count = zones_of(kind(group.props))
        if count < parameters["zones"]:
            yield group, f"The node pool spans {count} zones instead of {parameters['zones']}."


def zones(stack: Stack, group: Resource) -> set[str]:
    subnets = stack.targets_of(group, "subnetIds", SUBNET)
    named = {at(subnet.props, "availabilityZone") for subnet in subnets}
    return named or set(group.props["subnetIds"])


def kind(props: Props) -> str:
    """Groups with equal labels and instance types form one pool for pods and the autoscaler."""
    labels = dict(props.get("labels") or {})
    return json.dumps([labels, as_list(props.get("instanceTypes"))], sort_keys=True)


RULE = StackRule(
    name="byoc-node-groups-over-zones",
    severity=Severity.HIGH,
    summary="Every node pool spans three zones, with one node group or several.",
    remedy=(
        "Pass the private subnets of three zones as subnet_ids, or create one node group per zone."
    ),
    resource_types=(NODE_GROUP,),
    frameworks=(*AVAILABILITY,),
    parameters={"zones": 3},
    check=check,
)
