"""An update replaces at most a third of a node group at a time."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import NODE_GROUP
from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """By default, EKS replaces one node at a time."""
    percentage = at(props, "updateConfig.maxUnavailablePercentage") or 0
    nodes = at(props, "updateConfig.maxUnavailable") or 0
    if percentage > parameters["percentage"]:
        yield f"An update can replace {percentage:g}% of the nodes at once."
    if nodes > parameters["nodes"]:
        yield f"An update can replace {nodes:g} nodes at once."


RULE = Rule(
    name="byoc-node-groups-roll-slowly",
    severity=Severity.MEDIUM,
    summary="An update replaces at most a third of a node group at a time.",
    remedy=('Set update_config={"max_unavailable_percentage": 33} or {"max_unavailable": 1}.'),
    resource_types=(NODE_GROUP,),
    frameworks=(*AVAILABILITY,),
    parameters={"percentage": 34, "nodes": 1},
    check=check,
)
