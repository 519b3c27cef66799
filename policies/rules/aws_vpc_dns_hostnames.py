"""VPCs assign DNS hostnames, which private endpoints require."""

from clickhouse_byoc.policies.aws_types import VPC
from clickhouse_byoc.policies.frameworks import HARDENING
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-vpc-dns-hostnames",
    severity=Severity.MEDIUM,
    summary="VPCs assign DNS hostnames, which private endpoints require.",
    remedy="Set enable_dns_hostnames=True.",
    resource_types=(VPC,),
    frameworks=(*HARDENING,),
    check=require_on(
        "enableDnsHostnames",
        "DNS hostnames are disabled, so private DNS names of endpoints do not work.",
        default=False,
    ),
)
