"""Nodes have no public IP address."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.aws_types import LAUNCH_TEMPLATE
from clickhouse_byoc.policies.frameworks import NETWORK_LAYERS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import each, is_on


def check_interface(interface: Mapping[str, Any]) -> Iterator[str]:
    if is_on(interface.get("associatePublicIpAddress")):
        yield "Nodes get a public IP address."


RULE = Rule(
    name="aws-launch-template-no-public-address",
    severity=Severity.HIGH,
    summary="Nodes have no public IP address.",
    remedy="Remove associate_public_ip_address from network_interfaces.",
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(
        *NETWORK_LAYERS,
        "CIS EKS 1.5.0 5.4.3",
    ),
    check=each("networkInterfaces", check_interface),
)
