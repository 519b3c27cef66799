"""Interface endpoints use private DNS."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import VPC_ENDPOINT
from clickhouse_byoc.policies.frameworks import OUTBOUND
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    if at(props, "vpcEndpointType") == "Interface" and not is_on(at(props, "privateDnsEnabled")):
        yield (
            "Private DNS is disabled, so clients still connect to the public address of the"
            " service."
        )


RULE = Rule(
    name="aws-vpc-endpoint-private-dns",
    severity=Severity.MEDIUM,
    summary="Interface endpoints use private DNS.",
    remedy="Set private_dns_enabled=True.",
    resource_types=(VPC_ENDPOINT,),
    frameworks=(*OUTBOUND,),
    check=check,
)
