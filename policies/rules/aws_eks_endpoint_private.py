"""Nodes reach the API server inside the VPC."""

from clickhouse_byoc.policies.aws_types import CLUSTER
from clickhouse_byoc.policies.frameworks import NETWORK_LAYERS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-eks-endpoint-private",
    severity=Severity.HIGH,
    summary="Nodes reach the API server inside the VPC.",
    remedy='Set vpc_config["endpoint_private_access"] to True.',
    resource_types=(CLUSTER,),
    frameworks=(
        *NETWORK_LAYERS,
        "CIS EKS 1.5.0 5.4.2",
    ),
    check=require_on(
        "vpcConfig.endpointPrivateAccess",
        "Nodes connect to the API server over the internet.",
        default=False,
    ),
)
