"""Instances have no public IP address."""

from clickhouse_byoc.policies.frameworks import NETWORK_LAYERS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="aws-instance-no-public-address",
    severity=Severity.HIGH,
    summary="Instances have no public IP address.",
    remedy="Set associate_public_ip_address=False.",
    resource_types=("aws:ec2/instance:Instance",),
    frameworks=(*NETWORK_LAYERS,),
    check=require_off(
        "associatePublicIpAddress", "The instance has a public IP address.", default=False
    ),
)
