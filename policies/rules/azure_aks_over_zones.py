"""AKS node pools span three zones."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """By default, AKS does not place nodes in specific zones."""
    for pool in as_list(at(props, "agentPoolProfiles")):
        zones = set(as_list(pool.get("availabilityZones")))
        if len(zones) < parameters["zones"]:
            yield f"The node pool {pool['name']} spans {len(zones)} zones."


RULE = Rule(
    name="azure-aks-over-zones",
    severity=Severity.HIGH,
    summary="AKS node pools span three zones.",
    remedy='Set availability_zones=["1", "2", "3"] for every pool.',
    resource_types=("azure-native:containerservice:ManagedCluster",),
    frameworks=(*AVAILABILITY,),
    parameters={"zones": 3},
    check=check,
)
