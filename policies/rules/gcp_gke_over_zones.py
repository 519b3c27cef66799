"""GKE node pools span three zones."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """A pool without zones uses those of its cluster: three in a regional cluster."""
    zones = as_list(at(props, "nodeLocations"))
    if zones and len(set(zones)) < parameters["zones"]:
        yield f"The nodes are only in {', '.join(zones)}."


RULE = Rule(
    name="gcp-gke-over-zones",
    severity=Severity.HIGH,
    summary="GKE node pools span three zones.",
    remedy="List three zones in node_locations.",
    resource_types=("gcp:container/nodePool:NodePool",),
    frameworks=(*AVAILABILITY,),
    parameters={"zones": 3},
    check=check,
)
