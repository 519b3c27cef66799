"""The usage of claimed volumes, as in the volume metrics of a kubelet's /metrics."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from aiohttp import web

from clickhouse_byoc.common.quantity import whole_bytes
from clickhouse_byoc.local.kubelet.errors import MountError
from clickhouse_byoc.local.kubelet.model.pod import Pod
from clickhouse_byoc.local.kubelet.pods.manager import PodManager
from clickhouse_byoc.local.kubelet.volumes.claims import Claims
from clickhouse_byoc.local.kubelet.volumes.mounter import claim_name, used_bytes

FAMILIES = ("capacity", "used", "available")
REST = 100
"""Volumes hold up to a few hundred thousand files. After a walk, its result is reused for this many
times the walk's duration."""


@dataclass(frozen=True, kw_only=True)
class ClaimedVolume:
    namespace: str
    claim: str
    folder: Path
    capacity_bytes: int


@dataclass(frozen=True, kw_only=True)
class VolumeUsage:
    volume: ClaimedVolume
    used_bytes: int

    def figure(self, family: str) -> int:
        capacity = self.volume.capacity_bytes
        figures = {
            "capacity": capacity,
            "used": self.used_bytes,
            "available": max(0, capacity - self.used_bytes),
        }
        return figures[family]


class VolumeMetrics:
    def __init__(self, pods: PodManager, claims: Claims) -> None:
        self._pods = pods
        self._claims = claims
        self._thread = ThreadPoolExecutor(max_workers=1, thread_name_prefix="volumes")
        """A dedicated thread keeps the pods' work from waiting behind a directory walk."""
        self._measuring: asyncio.Task[list[VolumeUsage]] | None = None
        self._known: list[VolumeUsage] | None = None
        self._rest_until_s = 0.0

    async def serve(self, request: web.Request) -> web.Response:
        del request
        fills = await self._fills()
        return web.Response(text="".join(metric_lines(fills)), content_type="text/plain")

    async def _fills(self) -> list[VolumeUsage]:
        """Returns the last known values during a refresh; the caller that starts one waits for
        it."""
        if self._measuring is None and time.monotonic() >= self._rest_until_s:
            self._measuring = asyncio.create_task(self._measure())
        elif self._known is not None:
            return self._known
        assert self._measuring is not None, "nothing known, so a walk is under way"
        return await asyncio.shield(self._measuring)

    async def _measure(self) -> list[VolumeUsage]:
        began_s = time.monotonic()
        try:
            volumes = list(self._volumes())
            loop = asyncio.get_running_loop()
            fills = await loop.run_in_executor(self._thread, measure_volumes, volumes)
        finally:
            self._measuring = None
        ended_s = time.monotonic()
        self._known, self._rest_until_s = fills, ended_s + REST * (ended_s - began_s)
        return fills

    def _volumes(self) -> Iterator[ClaimedVolume]:
        """Yields the volumes of running pods; a volume that several pods share is yielded once."""
        seen = set()
        for worker in self._pods.workers:
            for claim in claims_of(worker.pod):
                key = (worker.pod.namespace, claim)
                if key not in seen and (volume := self._volume(*key)):
                    seen.add(key)
                    yield volume

    def _volume(self, namespace: str, name: str) -> ClaimedVolume | None:
        claim = self._claims.claims.get(f"{namespace}/{name}")
        capacity = ((claim or {}).get("status") or {}).get("capacity") or {}
        try:
            folder = self._claims.folder_of(namespace, name)
        except MountError:
            return None
        return ClaimedVolume(
            namespace=namespace,
            claim=name,
            folder=folder,
            capacity_bytes=whole_bytes(capacity.get("storage", "0")),
        )


def claims_of(pod: Pod) -> Iterator[str]:
    for raw in pod.volumes:
        if name := claim_name(pod, raw):
            yield name


def measure_volumes(volumes: Iterable[ClaimedVolume]) -> list[VolumeUsage]:
    return [VolumeUsage(volume=volume, used_bytes=used_bytes(volume.folder)) for volume in volumes]


def metric_lines(fills: Iterable[VolumeUsage]) -> Iterator[str]:
    listed = list(fills)
    for family in FAMILIES:
        name = f"kubelet_volume_stats_{family}_bytes"
        yield f"# TYPE {name} gauge\n"
        for fill in listed:
            volume = fill.volume
            labels = f'namespace="{volume.namespace}",persistentvolumeclaim="{volume.claim}"'
            yield f"{name}{{{labels}}} {fill.figure(family)}\n"
