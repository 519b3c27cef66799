"""What pods are told about the cloud: its endpoint and region, and their own role in it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Protocol

from clickhouse_byoc.local.kubelet.model.pod import Pod


@dataclass(frozen=True, kw_only=True)
class IdentityToken:
    """A token of the pod's service account, which the cloud's webhook mounts."""

    folder: str
    file: str
    audience: str
    lifetime_s: int

    @property
    def path(self) -> str:
        return f"{self.folder}/{self.file}"


EKS_TOKEN = IdentityToken(
    folder="/var/run/secrets/pods.eks.amazonaws.com/serviceaccount",
    file="eks-pod-identity-token",
    audience="pods.eks.amazonaws.com",
    lifetime_s=24 * 3600,
)


@dataclass(frozen=True, kw_only=True)
class PodCloud:
    """Variables to set where the container does not, and the files that they name."""

    env: Mapping[str, str] = field(default_factory=dict)
    token: IdentityToken | None = None
    files: tuple[Path, ...] = ()
    """Files of this machine that the pod sees at the same paths."""
    skipped: Mapping[str, PodCloud] = field(default_factory=dict)
    """The settings for containers that the webhook skips, keyed by container name."""


class CloudIdentity(Protocol):
    async def of_pod(self, pod: Pod) -> PodCloud: ...


class NoCloud:
    async def of_pod(self, pod: Pod) -> PodCloud:
        del pod
        return PodCloud()


@dataclass(frozen=True, kw_only=True)
class Association:
    """An EKS pod identity association."""

    cluster: str
    region: str
    id: str
    namespace: str
    service_account: str


def pod_cloud(
    association: Association | None, endpoint: str, region: str, credentials_url: str | None
) -> PodCloud:
    """Builds the environment as EKS's webhook does; the endpoint replaces AWS's host names."""
    env = {
        "AWS_ENDPOINT_URL": endpoint,
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_REGION": association.region if association else region,
    }
    if association is None or credentials_url is None:
        return PodCloud(env=env)
    env["AWS_DEFAULT_REGION"] = association.region
    env["AWS_STS_REGIONAL_ENDPOINTS"] = "regional"
    env["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = credentials_url
    env["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] = EKS_TOKEN.path
    return PodCloud(env=env, token=EKS_TOKEN)
