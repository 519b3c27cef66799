"""Subnets do not assign public IP addresses."""

from clickhouse_byoc.policies.aws_types import SUBNET
from clickhouse_byoc.policies.frameworks import NETWORK_LAYERS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="aws-subnet-no-public-addresses",
    severity=Severity.HIGH,
    summary="Subnets do not assign public IP addresses.",
    remedy="Remove map_public_ip_on_launch, or set it to False.",
    resource_types=(SUBNET,),
    frameworks=(
        *NETWORK_LAYERS,
        "CIS EKS 1.5.0 5.4.3",
    ),
    check=require_off(
        "mapPublicIpOnLaunch", "Instances in the subnet get a public IP address.", default=False
    ),
)
