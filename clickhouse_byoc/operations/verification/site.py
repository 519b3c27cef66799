"""The facts of a deployment that decide what can be checked."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import (
    APP_LABEL,
    FACTS,
    MONITORING_NAMESPACE,
    POOL_LABEL,
    SYSTEM_NAMESPACE,
)
from clickhouse_byoc.operations.cloud_traits import CloudTraits
from clickhouse_byoc.operations.clouds import cloud_named
from clickhouse_byoc.operations.cluster import CONFIG_MAP, NODE, STATEFUL_SET, Cluster
from clickhouse_byoc.operations.metrics import PROMETHEUS

PROCESS_NODE = "local cloud"
"""The name of the operating system of the local cloud's own kubelet starts with this."""


class Nodes(StrEnum):
    CLOUD = "cloud"
    LOCAL_CONTAINERS = "local containers"
    LOCAL_PROCESSES = "local processes"


@dataclass(frozen=True, kw_only=True)
class Site:
    facts: Mapping[str, str]
    """The facts that the platform publishes for the controller."""
    nodes: Nodes
    has_monitoring: bool

    @property
    def name(self) -> str:
        return self.facts.get("deployment", "")

    @property
    def cloud(self) -> CloudTraits:
        return cloud_named(self.facts.get("cloud", ""))

    @property
    def is_local(self) -> bool:
        return self.nodes is not Nodes.CLOUD

    @property
    def has_endpoints(self) -> bool:
        return bool(self.facts.get("host_pattern"))

    @property
    def encrypts(self) -> bool:
        return bool(self.facts.get("tde_key_arn"))


def read_site(cluster: Cluster) -> Site:
    monitors = cluster.list(STATEFUL_SET, MONITORING_NAMESPACE, labels={APP_LABEL: PROMETHEUS})
    return Site(
        facts=cluster.get(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE).get("data") or {},
        nodes=kind_of(cluster.list(NODE)),
        has_monitoring=bool(monitors),
    )


def kind_of(nodes: Sequence[Document]) -> Nodes:
    """The API server's address proves nothing, since a real one can be behind a local tunnel."""
    systems = [((node.get("status") or {}).get("nodeInfo") or {}).get("osImage") for node in nodes]
    if any((system or "").startswith(PROCESS_NODE) for system in systems):
        return Nodes.LOCAL_PROCESSES
    # Nodes on bare metal have no provider either, but they do not have the label of our pools.
    in_pools = all(POOL_LABEL in (node.get("metadata", {}).get("labels") or {}) for node in nodes)
    if nodes and in_pools and not any((node.get("spec") or {}).get("providerID") for node in nodes):
        return Nodes.LOCAL_CONTAINERS
    return Nodes.CLOUD
