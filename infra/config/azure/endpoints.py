"""How clients reach the services of a deployment on Azure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import Field

from clickhouse_byoc.infra.config.azure.identifiers import (
    EXAMPLE_GUID,
    DnsZoneId,
    Guid,
    ResourceId,
    SubnetId,
)
from clickhouse_byoc.infra.config.azure.network import Egress, prefix_between
from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.platform import CloudEndpointsConfig, endpoint_findings
from clickhouse_byoc.infra.config.section import Finding, Section

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

ZONE = ("dnsZone", "Set it to the resource ID of the domain's zone in Azure DNS")
LINK = ("endpoints", "privateLink")
LINK_SUBDOMAIN = "privatelink"


class PrivateLinkConfig(Section):
    allowed_subscriptions: tuple[Guid, ...] = Field(
        min_length=1,
        max_length=100,
        description="Subscriptions whose private endpoints are approved. Removing one does not end"
        " its connections",
        examples=[[EXAMPLE_GUID]],
    )
    cidr: Annotated[Cidr, prefix_between(24, 28)] = Field(
        description="Source addresses of connections in the deployment's network, /24 to /28."
        " Cannot change while the link exists",
        examples=["10.0.4.16/28"],
    )
    subnet: SubnetId | None = Field(
        None,
        description="Resource ID of the subnet with these addresses, whose network policies for"
        " Private Link services are disabled. Only with network.vpc, and required there",
    )


class EndpointsConfig(CloudEndpointsConfig):
    dns_zone: DnsZoneId | None = Field(
        None,
        description="Resource ID of the domain's public zone in Azure DNS, for DNS records and the"
        " certificate",
    )
    private_link: PrivateLinkConfig | None = Field(
        None,
        description="Private Link service for the private load balancer; services get the host"
        f" names <service>.{LINK_SUBDOMAIN}.<domain>",
    )


def check_endpoints(config: AzureStackConfig) -> Iterator[Finding]:
    endpoints, own = config.endpoints, config.network.vpc
    yield from endpoint_findings(endpoints, ZONE)
    if endpoints.domain is not None and endpoints.dns_zone is not None:
        zone = ResourceId.parse(endpoints.dns_zone).names[0].lower()
        if not f".{endpoints.domain}".endswith(f".{zone}"):
            yield Finding(
                ("endpoints", "domain"),
                f"is not in the zone {zone}",
                f"Use {zone} or a name below it, or another endpoints.dnsZone",
                also=(("endpoints", "dnsZone"),),
            )
    if endpoints.public_source_ranges and own is not None and own.egress is Egress.ROUTE_TABLE:
        yield Finding(
            ("endpoints", "publicSourceRanges"),
            "cannot work with a route table: answers would leave through your firewall",
            "Remove it, and forward from the firewall to the private load balancer",
            also=(("network", "vpc"),),
        )


def check_private_link(config: AzureStackConfig) -> Iterator[Finding]:
    link, also = config.endpoints.private_link, (("network", "vpc"),)
    if link is None:
        return
    if not config.endpoints.private:
        yield Finding(
            LINK,
            "needs the private load balancer of the ingress",
            "Set endpoints.private: true",
            also=(("endpoints", "private"),),
        )
    if config.network.vpc is not None and link.subnet is None:
        yield Finding(
            (*LINK, "subnet"),
            "although network.vpc is set, and the deployment does not change your network",
            "Create a subnet for the Private Link service, and set its resource ID",
            also,
        )
    if config.network.vpc is None and link.subnet is not None:
        yield Finding((*LINK, "subnet"), "has no effect without network.vpc", "Remove it", also)
