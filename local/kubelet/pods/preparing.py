"""Prepares what all containers of a pod need: address, names, volumes, identity."""

from __future__ import annotations

import time
from pathlib import Path

from clickhouse_byoc.local.kubelet.model.pod import Pod
from clickhouse_byoc.local.kubelet.pods.cloud_identity import IdentityToken, PodCloud
from clickhouse_byoc.local.kubelet.pods.container_jail import PodSandbox
from clickhouse_byoc.local.kubelet.pods.fields import PodFacts
from clickhouse_byoc.local.kubelet.pods.shared import WorkerContext
from clickhouse_byoc.local.kubelet.runtime.jail import Bind
from clickhouse_byoc.local.kubelet.volumes.atomic import FileContent, write_payload
from clickhouse_byoc.local.kubelet.volumes.payload import TokenSpec
from clickhouse_byoc.local.kubelet.volumes.tokens import PodTokens


class Preparer:
    """Can be called again at any time: then it brings everything up to date."""

    def __init__(self, shared: WorkerContext, pod: Pod, folder: Path) -> None:
        self._shared = shared
        self._folder = folder
        self._tokens = PodTokens(shared.client, pod)
        self._cloud: PodCloud | None = None

    @property
    def volumes_folder(self) -> Path:
        return self._folder / "volumes"

    @property
    def renew_at_s(self) -> float | None:
        return self._tokens.renew_at_s

    def facts(self, pod: Pod) -> PodFacts:
        return PodFacts(
            pod=pod,
            pod_ip=self._shared.addresses.allocate(pod.uid),
            host_ip=self._shared.nodes.address_of(pod.node),
            node_allocatable=self._shared.nodes.allocatable_of(pod.node),
        )

    def show_names(self, pod: Pod) -> Path:
        file = self._folder / "names" / "hosts"
        address = self._shared.addresses.allocate(pod.uid)
        is_local = any(map(self._shared.images.own_name_is_local, pod.containers))
        self._shared.names.register(pod, address, file, own_name_is_local=is_local)
        return file

    async def prepare(self, pod: Pod) -> PodSandbox:
        facts = self.facts(pod)
        hosts_file = self.show_names(pod)
        configs = await self._shared.configs.load(pod)
        volumes = await self._shared.mounter.make(self.volumes_folder, facts, configs, self._tokens)
        if self._cloud is None:
            self._cloud = await self._shared.identity.of_pod(pod)
        return PodSandbox(
            facts=facts,
            configs=configs,
            volumes=volumes,
            hosts_file=hosts_file,
            cloud=self._cloud,
            cloud_token=await self._mount(self._cloud.token) if self._cloud.token else None,
        )

    def must_renew(self) -> bool:
        renew_at_s = self._tokens.renew_at_s
        return renew_at_s is not None and time.time() >= renew_at_s

    async def _mount(self, wanted: IdentityToken) -> Bind:
        folder = self._folder / "identity"
        wish = TokenSpec(audience=wanted.audience, expires_after_s=wanted.lifetime_s)
        token = await self._tokens.token(wish)
        write_payload(folder, {wanted.file: FileContent(data=token.encode())})
        return Bind(source=folder, target=wanted.folder, read_only=True)
