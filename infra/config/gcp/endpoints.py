"""How clients reach the services of a deployment on Google Cloud."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pydantic import Field

from clickhouse_byoc.infra.config.gcp.identifiers import ResourceName
from clickhouse_byoc.infra.config.gcp.private_service_connect import PrivateServiceConnectConfig
from clickhouse_byoc.infra.config.platform import CloudEndpointsConfig, endpoint_findings
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

ZONE = ("dnsZone", "Set it to the name of the domain's zone in Cloud DNS")


class EndpointsConfig(CloudEndpointsConfig):
    dns_zone: ResourceName | None = Field(
        None,
        description="Name of the domain's zone in Cloud DNS, in the deployment's project, for DNS"
        " records and the certificate",
    )
    private_service_connect: PrivateServiceConnectConfig | None = Field(
        None,
        description="Offer the private load balancer to other projects, over Private Service"
        " Connect",
    )


def check_endpoints(config: GcpStackConfig) -> Iterator[Finding]:
    yield from endpoint_findings(config.endpoints, ZONE)
    endpoints, access = config.endpoints, config.access
    by_operator = access.service_account is not None and not access.iam_write
    if by_operator and endpoints.domain is not None and endpoints.tls_secret is None:
        yield Finding(
            ("endpoints", "tlsSecret"),
            "is not set, and the operator cannot let cert-manager change the DNS zone while"
            " access.iamWrite is false",
            "Set it to a Secret with your certificate, or access.iamWrite to true",
            also=(("access", "iamWrite"), ("access", "serviceAccount")),
        )
