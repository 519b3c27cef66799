"""Google Cloud networks contain only subnets that the program creates."""

from clickhouse_byoc.policies.frameworks import ADDRESSES, NETWORK_LAYERS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="gcp-network-no-auto-subnets",
    severity=Severity.MEDIUM,
    summary="Google Cloud networks contain only subnets that the program creates.",
    remedy="Set auto_create_subnetworks=False.",
    resource_types=("gcp:compute/network:Network",),
    frameworks=(
        *ADDRESSES,
        *NETWORK_LAYERS,
    ),
    check=require_off(
        "autoCreateSubnetworks",
        "The network has a subnet in every region, whose ranges overlap those of peers.",
        default=True,
    ),
)
