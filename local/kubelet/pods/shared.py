"""What the workers of all pods share."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Protocol

from clickhouse_byoc.local.kubelet.cluster.client import Client
from clickhouse_byoc.local.kubelet.cluster.events import Event, Kind, Recorder
from clickhouse_byoc.local.kubelet.model.container import Container
from clickhouse_byoc.local.kubelet.model.pod import Pod
from clickhouse_byoc.local.kubelet.network.names_service import Names
from clickhouse_byoc.local.kubelet.pods.addresses import Addresses
from clickhouse_byoc.local.kubelet.pods.cloud_identity import CloudIdentity
from clickhouse_byoc.local.kubelet.pods.configs import ConfigStore
from clickhouse_byoc.local.kubelet.probes.checks import Checker
from clickhouse_byoc.local.kubelet.runtime.images import ImageMap
from clickhouse_byoc.local.kubelet.runtime.jail import Isolation
from clickhouse_byoc.local.kubelet.settings import Settings
from clickhouse_byoc.local.kubelet.volumes.mounter import Mounter


class Nodes(Protocol):
    """What a pod may ask about the node it is on."""

    def address_of(self, node: str) -> str: ...

    def allocatable_of(self, node: str) -> Mapping[str, str]: ...


@dataclass(frozen=True, kw_only=True)
class WorkerContext:
    settings: Settings
    client: Client
    recorder: Recorder
    checker: Checker
    images: ImageMap
    isolation: Isolation
    configs: ConfigStore
    mounter: Mounter
    addresses: Addresses
    names: Names
    nodes: Nodes
    identity: CloudIdentity

    def record_event(
        self,
        pod: Pod,
        kind: Kind,
        reason: str,
        message: str,
        container: Container | None = None,
    ) -> None:
        """Record an event about the pod, or about one container of it."""
        about = pod.reference(container)
        self.recorder.record(
            Event(about=about, kind=kind, reason=reason, message=message, node=pod.node)
        )
