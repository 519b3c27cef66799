"""Connections to an endpoint service require acceptance."""

from clickhouse_byoc.policies.aws_types import ENDPOINT_SERVICE
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-vpc-endpoint-service-accepts",
    severity=Severity.HIGH,
    summary="Connections to an endpoint service require acceptance.",
    remedy="Set acceptance_required=True.",
    resource_types=(ENDPOINT_SERVICE,),
    frameworks=(*NETWORK_BOUNDARY,),
    check=require_on(
        "acceptanceRequired", "Every listed account can connect without acceptance.", default=False
    ),
)
