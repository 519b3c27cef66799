"""Every VPC has a gateway endpoint for S3."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import VPC, VPC_ENDPOINT
from clickhouse_byoc.policies.frameworks import OUTBOUND
from clickhouse_byoc.policies.rule import Finding, Props, Severity, Stack, StackRule
from clickhouse_byoc.policies.shapes import at


def check(stack: Stack) -> Iterator[Finding]:
    for vpc in stack.all(VPC):
        if not any(is_s3_gateway(e.props) for e in stack.referrers_of(vpc, "vpcId", VPC_ENDPOINT)):
            yield (
                vpc,
                (
                    "The VPC has no gateway endpoint for S3, so data and backups pass through NAT"
                    " gateways."
                ),
            )


def is_s3_gateway(props: Props) -> bool:
    kind = at(props, "vpcEndpointType") or "Gateway"
    return kind == "Gateway" and str(at(props, "serviceName")).endswith(".s3")


RULE = StackRule(
    name="byoc-s3-gateway-endpoint",
    severity=Severity.HIGH,
    summary="Every VPC has a gateway endpoint for S3.",
    remedy=(
        'Add ec2.VpcEndpoint with service_name="com.amazonaws.<region>.s3",'
        ' vpc_endpoint_type="Gateway" and route_table_ids.'
    ),
    resource_types=(VPC,),
    frameworks=(*OUTBOUND,),
    check=check,
)
