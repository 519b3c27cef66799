"""How clients reach the services in a cluster that exists already."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.kubernetes.cluster import NAME, ObjectName
from clickhouse_byoc.infra.config.platform import SharedEndpointsConfig, entrance_findings
from clickhouse_byoc.infra.config.section import Finding, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig

TlsSecret = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            f"({NAME}/)?{NAME}", "does not name a Secret", "Use NAME or NAMESPACE/NAME"
        )
    ),
]


class ServiceType(StrEnum):
    LOAD_BALANCER = "LoadBalancer"
    NODE_PORT = "NodePort"
    CLUSTER_IP = "ClusterIP"


class EndpointsConfig(SharedEndpointsConfig):
    tls_secret: TlsSecret | None = Field(
        None,
        description="Secret with tls.crt and tls.key: NAMESPACE/NAME, which each `byoc up` copies,"
        " or the name of one that you put into the namespace byoc-ingress",
    )
    cluster_issuer: ObjectName | None = Field(
        None,
        description="Instead of tlsSecret: a ClusterIssuer of cert-manager that exists already",
    )
    service_type: ServiceType = Field(
        ServiceType.LOAD_BALANCER, description="Type of the ingress's Services"
    )
    private_annotations: dict[str, str] = Field(
        {},
        description="Annotations of the private Service. On most clouds, a load balancer is public"
        " without them",
    )
    public_annotations: dict[str, str] = Field({}, description="Annotations of the public Service")

    @property
    def copies_certificate(self) -> bool:
        return "/" in (self.tls_secret or "")


def check_endpoints(config: KubernetesStackConfig) -> Iterator[Finding]:
    endpoints = config.endpoints
    yield from entrance_findings(endpoints)
    secret, issuer = ("endpoints", "tlsSecret"), ("endpoints", "clusterIssuer")
    if endpoints.tls_secret and endpoints.cluster_issuer:
        yield Finding(issuer, "cannot be combined with tlsSecret", "Use one of them", (secret,))
    if endpoints.domain and not endpoints.tls_secret and not endpoints.cluster_issuer:
        right = "Name a Secret with a certificate, or set endpoints.clusterIssuer"
        yield Finding(secret, "although endpoints.domain is set", right, (issuer,))
