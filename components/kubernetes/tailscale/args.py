"""Arguments of the Tailscale layer."""

import re
from dataclasses import dataclass

import pulumi

from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.deployment import Deployment, require_cidr
from clickhouse_byoc.components.kubernetes.images import IMAGES, is_unpublished
from clickhouse_byoc.components.kubernetes.names import LOGIN_SERVER, ImageName


@dataclass(frozen=True, kw_only=True)
class SubnetRouterArgs:
    deployment: Deployment
    """The `ClusterDescription` of your cluster."""
    routes: tuple[str, ...]
    """Networks that the tailnet can reach through the router, such as the service CIDR or the
    VPC."""
    auth_key: pulumi.Input[str] | None = None
    """A secret: an ephemeral, tagged auth key, or an OAuth client secret."""
    existing_secret: str | None = None
    """Secret in byoc-tailscale with the key authkey, instead of `auth_key`."""
    tags: tuple[str, ...] = ("tag:clickhouse-byoc",)
    """Empty only with `login_server`, for a server that takes the tags from the key."""
    hostname: str | None = None
    """Host name in the tailnet; <deployment>-router by default."""
    login_server: str | None = None
    """URL of the coordination server; Tailscale's by default."""
    flow_logs: bool = False
    """Whether the router sends logs to Tailscale, which a tailnet with flow logs requires."""
    await_workloads: bool = True
    """Whether the update waits until the router is ready."""
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that must exist first, among them a `Foundation`."""

    def __post_init__(self) -> None:
        if (self.auth_key is None) == (self.existing_secret is None):
            raise ConfigError("auth_key", "set exactly one of auth_key and existing_secret")
        # A whole deployment checks its images before the update.
        uses_default = (
            not self.deployment.has_platform and ImageName.CONTROL not in self.deployment.images
        )
        if uses_default and is_unpublished(IMAGES[ImageName.CONTROL].reference):
            raise ConfigError(
                "deployment.images",
                "the router signs in with the control image, which no registry has; run `byoc image"
                ' build` and `byoc image push REGISTRY`, and set images={"control": REFERENCE}',
            )
        if not self.routes:
            raise ConfigError("routes", "is empty; list the networks that the tailnet can reach")
        for cidr in self.routes:
            require_cidr("routes", cidr)
        for tag in self.tags:
            if not re.fullmatch(r"tag:[a-zA-Z][a-zA-Z0-9-]*", tag):
                raise ConfigError("tags", f"{tag!r} is not a tag such as tag:clickhouse-byoc")
        if self.login_server is not None and not re.fullmatch(LOGIN_SERVER, self.login_server):
            raise ConfigError(
                "login_server", f"{self.login_server!r} is not an https URL on port 443"
            )
        if not self.tags and self.login_server is None:
            raise ConfigError(
                "tags", "is empty; the router needs a tag, so that it does not belong to a person"
            )
