"""Cluster workloads other than ClickHouse, and the endpoints of services."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator
from datetime import date
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field
from pydantic.alias_generators import to_camel, to_snake

from clickhouse_byoc.components.kubernetes.images import is_pinned
from clickhouse_byoc.components.kubernetes.names import LETS_ENCRYPT, Autoscaling, ImageName
from clickhouse_byoc.contract.warehouse_spec import VERSION_PATTERN
from clickhouse_byoc.infra.config.aws.private_link import PrivateLinkConfig
from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.notations import bare_version
from clickhouse_byoc.infra.config.section import (
    DnsName,
    Finding,
    Section,
    pattern_validator,
    rewrite_validator,
)

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


ReleasedVersion = Annotated[
    str,
    rewrite_validator(bare_version),
    AfterValidator(
        pattern_validator(
            VERSION_PATTERN.removeprefix("^").removesuffix("$"),
            "is not a valid version",
            'Use a version such as "26.10"',
        )
    ),
]


class PlatformConfig(Section):
    autoscaling: Autoscaling = Field(
        Autoscaling.APPLY,
        description="Upper limit for the autoscaling mode of all services: off, recommend or apply",
    )
    await_workloads: bool = Field(
        True,
        description="Wait until monitoring, Tailscale and the ingress are ready. The deployment"
        " always waits for the controller",
    )
    images: dict[str, str] = Field(
        {},
        description="Image references to use instead of the defaults, for example from a mirror."
        " Names: "
        + ", ".join(image.value for image in ImageName if image is not ImageName.TRAEFIK),
    )
    releases: dict[ReleasedVersion, date] = Field(
        {},
        description="ClickHouse versions, with their release dates, that warehouses without a"
        ' version are upgraded to, such as "26.10": 2026-10-28',
    )


HostedZoneId = Annotated[
    str,
    rewrite_validator(lambda name: name.removeprefix("/hostedzone/")),  # as the AWS CLI prints it
    AfterValidator(
        pattern_validator(
            r"Z[A-Z0-9]{1,31}", "is not a valid hosted zone ID", "Use an ID such as Z0123456789ABC"
        )
    ),
]

Email = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[^@\s]+@[^@\s]+\.[a-z]+",
            "is not a valid e-mail address",
            "Use an address such as ops@example.com",
        )
    ),
]

AcmeServer = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"https://[^\s/@]+/\S*",
            "is not an https URL with a path",
            f"Use a URL such as {LETS_ENCRYPT}",
        )
    ),
]


class LoadBalancers(StrEnum):
    """What creates the load balancers."""

    CLOUD_PROVIDER = "cloudProvider"
    CONTROLLER = "awsLoadBalancerController"


class SharedEndpointsConfig(Section):
    """Keys of every cloud."""

    domain: DnsName | None = Field(
        None,
        description="Services get the host names <service>.<domain>. If not set, no ingress is"
        " created",
    )
    tls_secret: str | None = Field(
        None,
        description="Existing Secret in the namespace byoc-ingress with tls.crt and tls.key,"
        " instead of a DNS zone and certificateEmail",
    )
    public_source_ranges: tuple[Cidr, ...] = Field(
        (),
        description="Networks that may connect from the internet. If empty, there is no public"
        " load balancer",
    )
    private: bool = Field(
        True, description="Create a load balancer inside the VPC, open to the VPC and its peers"
    )
    private_source_ranges: tuple[Cidr, ...] = Field(
        (), description="Additional networks that may connect to the private load balancer"
    )
    open_to_internet: bool = Field(
        False,
        description="Accept source ranges that admit the whole internet, such as 0.0.0.0/0. The"
        " policies also need an exemption",
    )
    mysql: bool = Field(
        False,
        description="Add port 3306 to the load balancers, so that services can turn on the MySQL"
        " interface",
    )


class CloudEndpointsConfig(SharedEndpointsConfig):
    """Keys of the clouds in which the deployment gets a certificate itself."""

    certificate_email: Email | None = Field(
        None, description="E-mail address for notices from the certificate authority"
    )
    acme_server: AcmeServer = Field(
        LETS_ENCRYPT, description="Directory URL of the ACME certificate authority"
    )


class EndpointsConfig(CloudEndpointsConfig):
    hosted_zone_id: HostedZoneId | None = Field(
        None,
        description="Public Route 53 hosted zone with the same name as the domain, for DNS records"
        " and the certificate",
    )
    load_balancers: LoadBalancers = Field(
        LoadBalancers.CLOUD_PROVIDER,
        description="What creates the load balancers: EKS itself, or an AWS Load Balancer"
        " Controller that you have installed",
    )
    private_link: PrivateLinkConfig | None = Field(
        None,
        description="Endpoint service for the private load balancer; services get the host"
        " names <service>.vpce.<domain>",
    )


def check_images(config: AnyConfig) -> Iterator[Finding]:
    known = [image.value for image in ImageName]
    for name, reference in config.platform.images.items():
        path = ("platform", "images", name)
        if name not in known:
            near = difflib.get_close_matches(name, known, n=1)
            right = f"Did you mean {near[0]}?" if near else f"Use one of {', '.join(known)}"
            yield Finding(path, "is the reference of an unknown image", right)
        elif not is_pinned(reference):
            repository = re.sub(r":[^/]*$", "", reference.partition("@")[0])  # a port stays
            yield Finding(path, "has no fixed version", f"Use {repository}:<version>")


ZONE = ("hostedZoneId", "Set it to the Route 53 zone of the domain")


def check_endpoints(config: AwsStackConfig) -> Iterator[Finding]:
    return endpoint_findings(config.endpoints, ZONE)


def entrance_findings(endpoints: SharedEndpointsConfig) -> Iterator[Finding]:
    also = (("endpoints", "domain"),)
    if endpoints.domain is None:
        for name in sorted(endpoints.model_fields_set - {"private", "domain"}):
            yield Finding(
                ("endpoints", to_camel(name)),
                "has no effect without endpoints.domain",
                "Set endpoints.domain, or remove this key",
                also,
            )
        return
    if not endpoints.private and not endpoints.public_source_ranges:
        yield Finding(
            ("endpoints", "private"),
            "is not enough to connect: publicSourceRanges is empty as well",
            "Set it to true, or add networks to publicSourceRanges",
            also=(*also, ("endpoints", "publicSourceRanges")),
        )


def endpoint_findings(endpoints: CloudEndpointsConfig, zone: tuple[str, str]) -> Iterator[Finding]:
    """`zone` is the key of the domain's DNS zone, and how to set it."""
    yield from entrance_findings(endpoints)
    if endpoints.domain is None or endpoints.tls_secret is not None:
        return
    email = ("certificateEmail", "Set it to an e-mail address for the certificate authority")
    for name, what in (zone, email):
        if getattr(endpoints, to_snake(name)):
            continue
        yield Finding(
            ("endpoints", name),
            "although endpoints.domain is set",
            f"{what}, or use an existing certificate with endpoints.tlsSecret",
            also=(("endpoints", "domain"), ("endpoints", "tlsSecret")),
        )
