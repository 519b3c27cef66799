"""What the local kubelet tells pods about Google Cloud: where their metadata server is, and whose
tokens it gives them."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Protocol

from clickhouse_byoc.clouds.cloud import VARIABLE
from clickhouse_byoc.local.gcp.access.identity import new_token
from clickhouse_byoc.local.gcp.metadata.accounts import RemoteAccounts
from clickhouse_byoc.local.gcp.metadata.identity import PodAccount, Project
from clickhouse_byoc.local.gcp.metadata.identity_tokens import IdentityTokens
from clickhouse_byoc.local.gcp.metadata.server import PORT, Metadata, MetadataServer
from clickhouse_byoc.local.gcp.projects import number_of
from clickhouse_byoc.local.kubelet.errors import ConfigurationError
from clickhouse_byoc.local.kubelet.model.pod import Pod
from clickhouse_byoc.local.kubelet.pods.cloud_identity import PodCloud
from clickhouse_byoc.local.kubelet.settings import GoogleSettings

ANNOTATION = "iam.gke.io/gcp-service-account"
CLOUD = "gcp"
SERVICES = ("cloudkms", "dns", "iamcredentials", "pubsub")
"""The services that pods call, besides Cloud Storage."""


class Kubernetes(Protocol):
    async def find(self, path: str) -> dict[str, Any] | None: ...


@dataclass(frozen=True, kw_only=True)
class GooglePods:
    """Implements the kubelet's CloudIdentity."""

    kubernetes: Kubernetes
    address_of: Callable[[str], str]
    """The address of a pod, by its uid. It is also that of its metadata server."""
    server: MetadataServer
    pods: dict[str, PodAccount]
    """What the server knows, by address."""
    env: Mapping[str, str]

    async def of_pod(self, pod: Pod) -> PodCloud:
        path = f"/api/v1/namespaces/{pod.namespace}/serviceaccounts/{pod.service_account}"
        found = await self.kubernetes.find(path) or {}
        annotations = (found.get("metadata") or {}).get("annotations") or {}
        address = self.address_of(pod.uid)
        self.pods[address] = PodAccount(
            namespace=pod.namespace,
            name=pod.service_account,
            google_account=annotations.get(ANNOTATION, ""),
        )
        try:
            await self.server.listen(address)
        except OSError as error:
            raise ConfigurationError(
                f"the metadata server cannot listen on {address}:{PORT}: {error.strerror}. Start"
                f" the local cloud as root, or set net.ipv4.ip_unprivileged_port_start={PORT}"
            ) from error
        places = dict.fromkeys(("GCE_METADATA_HOST", "GCE_METADATA_IP"), address)
        return PodCloud(env={**self.env, **places})


def google_pods(
    settings: GoogleSettings, kubernetes: Kubernetes, address_of: Callable[[str], str]
) -> GooglePods:
    pods: dict[str, PodAccount] = {}
    metadata = Metadata(
        project=Project(id=settings.project, number=number_of(settings.project)),
        pods=pods,
        accounts=RemoteAccounts(settings.endpoint),
        new_token=new_token,
        identity_tokens=IdentityTokens(),
    )
    return GooglePods(
        kubernetes=kubernetes,
        address_of=address_of,
        server=MetadataServer(metadata),
        pods=pods,
        env=environment(settings),
    )


def environment(settings: GoogleSettings) -> dict[str, str]:
    return {
        VARIABLE: CLOUD,
        "STORAGE_EMULATOR_HOST": settings.storage,
        **{
            f"CLOUDSDK_API_ENDPOINT_OVERRIDES_{name.upper()}": f"{settings.endpoint}/{name}"
            for name in SERVICES
        },
        "AWS_EC2_METADATA_DISABLED": "true",  # ClickHouse's client for storage is Amazon's
    }
