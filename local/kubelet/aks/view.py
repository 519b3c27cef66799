"""Watches the emulated AKS from a thread."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from clickhouse_byoc.clouds.azure.identity import MANAGEMENT_SCOPE, Credential, CredentialError
from clickhouse_byoc.infra.azure.arm import Arm, ArmError, Document, arm_in
from clickhouse_byoc.local.kubelet.aks.load_balancers import ClusterNetwork, find_problem
from clickhouse_byoc.local.kubelet.aks.nodes import pool_of
from clickhouse_byoc.local.kubelet.aks.workload_identity import pod_cloud, service_addresses
from clickhouse_byoc.local.kubelet.cluster.client import Client
from clickhouse_byoc.local.kubelet.cluster.events import Event, Kind, Recorder, Reference
from clickhouse_byoc.local.kubelet.cluster.objects import uid_of
from clickhouse_byoc.local.kubelet.model.pod import Pod
from clickhouse_byoc.local.kubelet.network.service_table import Service
from clickhouse_byoc.local.kubelet.nodes.growth import Pool
from clickhouse_byoc.local.kubelet.pods.cloud_identity import PodCloud

log = logging.getLogger(__name__)
POLL_S = 2.0


@dataclass(frozen=True, kw_only=True)
class Aks:
    """All clusters of the subscription are the one API server."""

    pools: tuple[Pool, ...] = ()
    network: ClusterNetwork | None = None
    has_webhook: bool = False


class AksView:
    """Implements the kubelet's CloudIdentity."""

    def __init__(self, owner: Mapping[str, str], client: Client, recorder: Recorder) -> None:
        self._owner = owner
        self._client = client
        self._recorder = recorder
        self._seen = Aks()
        self._is_known = asyncio.Event()

    @property
    def pools(self) -> tuple[Pool, ...]:
        return self._seen.pools

    async def follow(self, changed: Callable[[], None]) -> None:
        logging.getLogger("httpx2").setLevel(logging.WARNING)  # or it logs every look
        login = Credential(MANAGEMENT_SCOPE, environment=self._owner)
        arm = replace(arm_in(self._owner), token=login)
        is_reached = True
        while True:
            try:
                found = await asyncio.to_thread(find_aks, arm, self._owner["ARM_SUBSCRIPTION_ID"])
            except (ArmError, CredentialError) as error:
                if is_reached:
                    log.warning("Azure: %s", error)
                is_reached = False
            else:
                is_new = found != self._seen or not self._is_known.is_set()
                self._seen, is_reached = found, True
                self._is_known.set()
                if is_new:
                    changed()
            await asyncio.sleep(POLL_S)

    async def of_pod(self, pod: Pod) -> PodCloud:
        await self._is_known.wait()
        if not self._seen.has_webhook:
            return PodCloud(env=service_addresses(self._owner))
        path = f"/api/v1/namespaces/{pod.namespace}/serviceaccounts/{pod.service_account}"
        account = await self._client.find(path) or {}
        return pod_cloud(pod, account.get("metadata", {}).get("annotations") or {}, self._owner)

    def has_balancer(self, service: Service) -> bool:
        """If there is none, an event gives the reason."""
        if self._seen.network is None:
            return False
        problem = find_problem(service.raw["metadata"].get("annotations") or {}, self._seen.network)
        if problem:
            about = Reference(
                kind="Service",
                namespace=service.namespace,
                name=service.name,
                uid=uid_of(service.raw),
            )
            reason, text = "SyncLoadBalancerFailed", f"Error syncing load balancer: {problem}"
            self._recorder.record(
                Event(about=about, kind=Kind.WARNING, reason=reason, message=text, node="")
            )
        return problem is None


def find_aks(arm: Arm, subscription: str) -> Aks:
    providers = f"/subscriptions/{subscription}/providers"
    clusters = list(arm.items(f"{providers}/Microsoft.ContainerService/managedClusters"))
    if not clusters:
        return Aks()
    pools = [(one, pool) for one in clusters for pool in arm.items(f"{one['id']}/agentPools")]
    security = clusters[0]["properties"].get("securityProfile") or {}
    return Aks(
        pools=tuple(pool_of(cluster, pool) for cluster, pool in pools),
        network=find_network(arm, providers, *pools[0]) if pools else None,
        has_webhook=bool((security.get("workloadIdentity") or {}).get("enabled")),
    )


def find_network(arm: Arm, providers: str, cluster: Document, pool: Document) -> ClusterNetwork:
    parent, _, subnet = (pool["properties"].get("vnetSubnetID") or "").rpartition("/")
    addresses = arm.items(f"{providers}/Microsoft.Network/publicIPAddresses")
    return ClusterNetwork(
        node_group=cluster["properties"]["nodeResourceGroup"],
        node_subnet=subnet,
        subnets={one["name"]: one["properties"] for one in arm.items(parent)} if parent else {},
        public_addresses=frozenset(
            f"{one['id'].split('/')[4]}/{one['name']}".lower() for one in addresses
        ),
    )
