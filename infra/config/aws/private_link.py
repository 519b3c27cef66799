"""AWS PrivateLink: offers the private load balancer to VPCs that are not peered."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.aws.identifiers import ARN
from clickhouse_byoc.infra.config.aws.regions import REGION_ZONES, nearest_regions
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

PATH = ("endpoints", "privateLink")
SUBDOMAIN = "vpce"

Principal = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            ARN + r"iam::\d{12}:(root|role/[\w+=,.@/-]+|user/[\w+=,.@/-]+)",
            "is not an account, role or user",
            "Use an ARN such as arn:aws:iam::333333333333:root",
        )
    ),
]
EndpointId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"vpce-([0-9a-f]{8}|[0-9a-f]{17})",
            "is not a valid VPC endpoint ID",
            "Use an ID such as vpce-0123456789abcdef0",
        )
    ),
]
NetworkLoadBalancerArn = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            ARN + r"elasticloadbalancing:[a-z0-9-]+:\d{12}:loadbalancer/net/[\w-]+/[0-9a-f]+",
            "is not the ARN of a network load balancer",
            "Use an ARN such as"
            " arn:aws:elasticloadbalancing:us-east-1:111111111111:loadbalancer/net/"
            "name/0123456789abcdef",
        )
    ),
]


class PrivateLinkConfig(Section):
    allowed_principals: tuple[Principal, ...] = Field(
        min_length=1,
        description="Accounts, roles or users that may request a connection",
        examples=[["arn:aws:iam::333333333333:root"]],
    )
    acceptance_required: bool = Field(True, description="Require that each connection is accepted")
    accepted_endpoints: tuple[EndpointId, ...] = Field(
        (), description="Accepted connections, by the ID of the consumer's VPC endpoint"
    )
    supported_regions: tuple[str, ...] = Field(
        (),
        description="Regions that consumers may connect from, besides the deployment's. To remove"
        " all others later, list only the deployment's region",
    )
    dns_verified: bool = Field(
        False,
        description="Set it to true after you have created the DNS record in the output"
        " privateLink. AWS then verifies the record, and consumers can use the DNS"
        " names of the services",
    )
    load_balancer_arn: NetworkLoadBalancerArn | None = Field(
        None,
        description="Network load balancer to offer instead of the private one of the ingress",
    )


def private_dns_name(config: AwsStackConfig) -> str:
    """Parent of the services' names in VPCs that connect over PrivateLink."""
    return f"{SUBDOMAIN}.{config.endpoints.domain}"


def check_private_link(config: AwsStackConfig) -> Iterator[Finding]:
    link = config.endpoints.private_link
    if link is None or config.endpoints.domain is None:
        return
    if link.load_balancer_arn is None and not config.endpoints.private:
        yield Finding(
            PATH,
            "needs a load balancer, but endpoints.private is false",
            "Set endpoints.private: true, or set loadBalancerArn to another load balancer",
            also=(("endpoints", "private"),),
        )
    if link.accepted_endpoints and not link.acceptance_required:
        yield Finding(
            (*PATH, "acceptedEndpoints"),
            "has no effect while acceptanceRequired is false",
            "Set acceptanceRequired: true, or remove this key",
            also=((*PATH, "acceptanceRequired"),),
        )
    yield from regions(link.supported_regions)
    if link.load_balancer_arn is not None:
        yield from load_balancer(config, link.load_balancer_arn)


def regions(listed: tuple[str, ...]) -> Iterator[Finding]:
    for index, region in enumerate(listed):
        path = (*PATH, "supportedRegions", index)
        if region not in REGION_ZONES:
            yield Finding(path, "is not a public AWS region", nearest_regions(region))
        elif region in listed[:index]:
            yield Finding(path, "is listed twice", "List each region once")


def load_balancer(config: AwsStackConfig, arn: str) -> Iterator[Finding]:
    _, _, _, region, account, _ = arn.split(":", 5)
    if (region, account) != (config.region, config.account):
        yield Finding(
            (*PATH, "loadBalancerArn"),
            f"belongs to account {account} in {region}",
            f"Use a load balancer of account {config.account} in {config.region}",
            also=(("account",), ("region",)),
        )
