"""Egress from the VPC, and what each option requires."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.aws.identifiers import ARN, RoleArn
from clickhouse_byoc.infra.config.aws.interface_endpoints import required_endpoints
from clickhouse_byoc.infra.config.aws.own_vpc import OWN_EGRESS
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


class Egress(StrEnum):
    NAT_PER_ZONE = "natPerZone"
    SINGLE_NAT = "singleNat"
    HUB = "hub"
    NONE = "none"
    OWN = OWN_EGRESS


NAT_EGRESS = frozenset({Egress.NAT_PER_ZONE, Egress.SINGLE_NAT})


class HubSubnets(StrEnum):
    """Subnets for the network interfaces of the transit gateway attachment."""

    DEDICATED = "dedicated"
    PRIVATE = "private"


TransitGatewayId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"tgw-[0-9a-f]{17}",
            "is not a valid transit gateway ID",
            "Use an ID such as tgw-0123456789abcdef0",
        )
    ),
]
ResourceShareArn = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            ARN + r"ram:[a-z0-9-]+:\d{12}:resource-share/[0-9a-f-]{36}",
            "is not a valid resource share ARN",
            "Use an ARN such as"
            " arn:aws:ram:us-east-1:444444444444:resource-share/"
            "01234567-89ab-cdef-0123-456789abcdef",
        )
    ),
]


class HubConfig(Section):
    """A transit gateway for all egress, in this account or shared with it."""

    transit_gateway_id: TransitGatewayId = Field(
        description="ID of the transit gateway", examples=["tgw-0123456789abcdef0"]
    )
    subnets: HubSubnets = Field(
        HubSubnets.DEDICATED,
        description="Subnets of the attachment: dedicated (a /28 in each zone, with its own"
        " route table) or private (the subnets of nodes and pods)",
    )
    accept_share_arn: ResourceShareArn | None = Field(
        None,
        description="RAM resource share to accept, if another organization shares the transit"
        " gateway. Within one organization no acceptance is needed",
    )
    accepter_role_arn: RoleArn | None = Field(
        None,
        description="Role in the transit gateway's account that accepts the attachment, assumed"
        " with the caller's own credentials. If not set, the transit gateway must"
        " accept attachments automatically",
    )


def needs_public_subnets(config: AwsStackConfig) -> bool:
    """Only NAT gateways and public load balancers use public subnets."""
    return config.network.egress in NAT_EGRESS or bool(config.endpoints.public_source_ranges)


def check_egress(config: AwsStackConfig) -> Iterator[Finding]:
    if config.network.egress is not Egress.NONE:
        return
    also = (("network", "egress"),)
    needed, listed = required_endpoints(config), config.network.interface_endpoints
    missing = sorted(set(needed) - set(listed))
    if missing:
        yield Finding(
            ("network", "interfaceEndpoints"),
            "does not list every service that nodes need while egress is none"
            if listed
            else "although nodes need private access to AWS services while egress is none",
            f"Add {', '.join(missing)}",
            also,
        )
    if config.tailscale.enabled:
        yield Finding(
            ("network", "egress"),
            "blocks Tailscale, which needs outbound connections",
            "Use natPerZone, singleNat or hub, or set tailscale.enabled: false",
            also=(("tailscale", "enabled"),),
        )
    if config.endpoints.hosted_zone_id is not None:
        yield Finding(
            ("endpoints", "hostedZoneId"),
            "needs internet access to Route 53 and the certificate authority, but"
            " network.egress is none",
            "Use endpoints.tlsSecret and your own DNS records, or another egress",
            also,
        )


def check_hub(config: AwsStackConfig) -> Iterator[Finding]:
    network, hub = config.network, config.network.hub
    if network.egress is Egress.HUB and hub is None:
        yield Finding(
            ("network", "hub"),
            "although egress is hub",
            "Set transitGatewayId and how to attach it",
            also=(("network", "egress"),),
        )
    if hub is None:
        return
    if network.egress is not Egress.HUB:
        yield Finding(
            ("network", "hub"),
            f"has no effect while egress is {network.egress}",
            "Set egress: hub, or remove this key",
            also=(("network", "egress"),),
        )
    if hub.accept_share_arn is not None:
        yield from check_share(config, hub.accept_share_arn)
    role = hub.accepter_role_arn
    if role is not None and role.split(":")[4] == config.account:
        yield Finding(
            ("network", "hub", "accepterRoleArn"),
            f"is a role in the deployment's own account, {config.account}",
            "Remove it: a transit gateway in the same account accepts the attachment automatically",
            also=(("account",),),
        )


def check_share(config: AwsStackConfig, arn: str) -> Iterator[Finding]:
    path = ("network", "hub", "acceptShareArn")
    _, _, _, region, owner, _ = arn.split(":", 5)
    if owner == config.account:
        yield Finding(
            path,
            f"is a share of the deployment's own account, {owner}",
            "Remove it: shares of the same account need no acceptance",
            also=(("account",),),
        )
    if region != config.region:
        yield Finding(
            path,
            f"is a share in {region}",
            f"Use a share in {config.region}, because a transit gateway only serves VPCs"
            " in its own region",
            also=(("region",),),
        )
