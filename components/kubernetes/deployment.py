"""Properties of the deployment that all layers in the cluster use."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from clickhouse_byoc.components.earlier_arguments import earlier_name
from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.cloud import Cloud
from clickhouse_byoc.components.kubernetes.names import (
    WITH_PODS,
    Feature,
    ImageName,
    Namespace,
    ServiceAccount,
)
from clickhouse_byoc.contract.destinations import Destination
from clickhouse_byoc.contract.server_cloud import StorageType

if TYPE_CHECKING:
    import pulumi


@dataclass(frozen=True, kw_only=True)
class Addresses:
    """Address ranges for network policies, for targets that are not pods."""

    vpc_cidrs: tuple[str, ...]
    """The deployment's VPC, which includes nodes and the API server's network interfaces."""
    service_cidr: str | None
    """Address range of Services; the API server has the first address. None if it is only known to
    be inside `vpc_cidrs`."""
    api_server_port: int = 443
    """The API server's own port. Port 443 is always allowed."""
    pod_cidr: str | None = None
    """Address range of pods, if they have their own."""

    def __post_init__(self) -> None:
        for cidr in self.vpc_cidrs:
            require_cidr("vpc_cidrs", cidr)
        if self.service_cidr is not None:
            require_cidr("service_cidr", self.service_cidr)
        if self.pod_cidr is not None:
            require_cidr("pod_cidr", self.pod_cidr)

    @property
    def service_cidrs(self) -> tuple[str, ...]:
        return (self.service_cidr,) if self.service_cidr else self.vpc_cidrs


@dataclass(frozen=True, kw_only=True)
class Deployment:
    """A deployment, as seen by the components in its cluster."""

    name: str
    """A name for the labels of objects and metrics."""
    cloud: Cloud
    """The result of `aws_cloud` or `gcp_cloud`."""
    region: str
    """The region of the cluster."""
    account: str
    """The ID of the cluster's account or project."""
    addresses: Addresses
    """The cluster's address ranges, for network policies."""
    features: frozenset[Feature] = frozenset({Feature.MONITORING})
    """Installed parts, so that network policies allow connections between them."""
    images: Mapping[str, str] = field(default_factory=dict)
    """Image references that replace those in `images.py`, by name, for a mirror or another
    version."""
    largest_replica_gib: int | None = None
    """Memory of the largest replica that fits on a node; None if it is not known."""
    destinations: tuple[Destination, ...] = ()
    """What servers and pipes may connect to, besides port 443."""

    @property
    def has_platform(self) -> bool:
        """Whether the cluster has the controller and its custom resources."""
        return True

    @property
    def monitored_namespaces(self) -> tuple[Namespace, ...]:
        return WITH_PODS

    @property
    def storage_class_name(self) -> str:
        guest = self.cloud.guest
        return guest.hosting.storage_class if guest else self.cloud.storage_class.name

    @property
    def unmatched_pod_cidr(self) -> str | None:
        """The range of pods, if network policies do not match pods by their address."""
        return None if self.cloud.pod_network.matches_by_address else self.addresses.pod_cidr

    def identity_annotations(self, account: ServiceAccount) -> Mapping[str, pulumi.Input[str]]:
        return self.cloud.pod_identity.annotations.get(account, {})

    def identity_labels(self, account: ServiceAccount) -> dict[str, str]:
        return dict(self.cloud.pod_identity.labels) if self.identity_annotations(account) else {}

    @property
    def pull_secrets(self) -> list[dict[str, str]] | None:
        """Returns the pull secrets for service accounts. The API server adds them to each account's
        pods."""
        return (self.cloud.guest and self.cloud.guest.pull_secrets) or None

    def __post_init__(self) -> None:
        if isinstance(self.cloud, str):  # from a program for an earlier release
            object.__setattr__(self, "cloud", earlier_name("cloud_named")(self.cloud, self.name))
        if self.cloud.storage_type is StorageType.BLOB:
            object.__setattr__(
                self, "features", self.features | {Feature.SIGNER, Feature.SIGNATURES}
            )
        if self.cloud.guest and self.cloud.guest.hosting.has_bucket_keys:
            object.__setattr__(
                self, "features", self.features | {Feature.SIGNER, Feature.BUCKET_KEYS}
            )
        for name in self.images:
            if name not in set(ImageName):
                known = ", ".join(ImageName)
                raise ConfigError("images", f"{name!r} is not a known image; use one of {known}")


def require_cidr(field_name: str, cidr: str) -> None:
    try:
        ipaddress.ip_network(cidr)
    except ValueError as error:
        raise ConfigError(field_name, f"{cidr!r} is not a network: {error}") from error
