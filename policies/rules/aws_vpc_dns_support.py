"""VPCs resolve DNS names, which nodes and endpoints require."""

from clickhouse_byoc.policies.aws_types import VPC
from clickhouse_byoc.policies.frameworks import HARDENING
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-vpc-dns-support",
    severity=Severity.MEDIUM,
    summary="VPCs resolve DNS names, which nodes and endpoints require.",
    remedy="Remove enable_dns_support, or set it to True.",
    resource_types=(VPC,),
    frameworks=(*HARDENING,),
    check=require_on("enableDnsSupport", "DNS resolution is disabled in the VPC.", default=True),
)
