"""Private Service Connect: offers the private load balancer to networks that are not peered."""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import IPv4Network
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.cidr import Cidr, private_network
from clickhouse_byoc.infra.config.gcp.identifiers import ProjectId, ResourceName
from clickhouse_byoc.infra.config.section import Finding, Section, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

PATH = ("endpoints", "privateServiceConnect")
SUBDOMAIN = "psc"
MAX_PREFIX_LENGTH = 29


def _large_enough(network: IPv4Network) -> IPv4Network:
    if network.prefixlen > MAX_PREFIX_LENGTH:
        raise wrong(f"is a /{network.prefixlen}", f"Use a /{MAX_PREFIX_LENGTH} or larger")
    return network


NatCidr = Annotated[Cidr, AfterValidator(private_network), AfterValidator(_large_enough)]


class PrivateServiceConnectConfig(Section):
    accepted_projects: tuple[ProjectId, ...] = Field(
        min_length=1,
        description="Projects that may connect. Removing one also ends its connections",
        examples=[["acme-applications"]],
    )
    connection_limit: int = Field(
        10, ge=1, le=1000, description="Number of endpoints that each of these projects may create"
    )
    cidr: NatCidr = Field(
        description="Source addresses of connections in the deployment's network, /29 or larger."
        " Each endpoint takes one",
        examples=["10.0.8.0/28"],
    )
    subnetwork: ResourceName | None = Field(
        None,
        description="Existing subnetwork with these addresses and the purpose"
        " PRIVATE_SERVICE_CONNECT. Required with network.vpc; otherwise created if not set",
    )


def private_dns_name(config: GcpStackConfig) -> str:
    """Parent of the services' names in networks that connect over Private Service Connect."""
    return f"{SUBDOMAIN}.{config.endpoints.domain}"


def check_private_service_connect(config: GcpStackConfig) -> Iterator[Finding]:
    offered, network = config.endpoints.private_service_connect, config.network
    if offered is None:
        return
    if config.endpoints.domain is None or not config.endpoints.private:
        yield Finding(
            PATH,
            "needs the private load balancer of the ingress",
            "Set endpoints.domain, and endpoints.private: true",
            also=(("endpoints", "private"), ("endpoints", "domain")),
        )
    if network.vpc is not None and offered.subnetwork is None:
        yield Finding(
            (*PATH, "subnetwork"),
            "although network.vpc is set, and the deployment does not change your network",
            "Create a subnetwork with the purpose PRIVATE_SERVICE_CONNECT, and set its name",
            also=(("network", "vpc"),),
        )
    for index, project in enumerate(offered.accepted_projects):
        if project in offered.accepted_projects[:index]:
            path = (*PATH, "acceptedProjects", index)
            yield Finding(path, "is listed twice", "List each project once")
