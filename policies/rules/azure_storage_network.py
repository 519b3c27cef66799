"""Storage accounts accept only listed networks."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """By default, Azure allows every network."""
    closed = at(props, "publicNetworkAccess") == "Disabled"
    if not closed and at(props, "networkRuleSet.defaultAction") != "Deny":
        yield "The storage account accepts connections from every network."


RULE = Rule(
    name="azure-storage-network",
    severity=Severity.HIGH,
    summary="Storage accounts accept only listed networks.",
    remedy=(
        'Set network_rule_set={"default_action": "Deny", ...} or public_network_access="Disabled".'
    ),
    resource_types=("azure-native:storage:StorageAccount",),
    frameworks=(*NETWORK_BOUNDARY,),
    check=check,
)
