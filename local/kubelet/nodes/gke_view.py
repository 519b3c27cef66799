"""Watches the emulated GKE: its node pools become nodes."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Iterator
from typing import Any

import aiohttp

from clickhouse_byoc.local.gcp.access.identity import OWNER, new_token
from clickhouse_byoc.local.kubelet.cluster.objects import Json
from clickhouse_byoc.local.kubelet.nodes.machine_types import machine_type
from clickhouse_byoc.local.kubelet.nodes.node_spec import NodeSpec, Taint
from clickhouse_byoc.local.kubelet.settings import GoogleSettings

log = logging.getLogger(__name__)

POLL_S = 2.0
TIMEOUT = aiohttp.ClientTimeout(total=20)
EFFECTS = {
    "NO_SCHEDULE": "NoSchedule",
    "NO_EXECUTE": "NoExecute",
    "PREFER_NO_SCHEDULE": "PreferNoSchedule",
}
ARM_TAINT = Taint(key="kubernetes.io/arch", value="arm64", effect="NoSchedule")


async def follow_pools(
    settings: GoogleSettings, want: Callable[[tuple[NodeSpec, ...]], None]
) -> None:
    headers = {"Authorization": f"Bearer {new_token(OWNER, float('inf'))}"}
    seen: Json | None = None
    is_reached = True
    async with aiohttp.ClientSession(
        settings.endpoint, headers=headers, timeout=TIMEOUT, raise_for_status=True
    ) as session:
        while True:
            try:
                found = await read(
                    session, f"container/v1/projects/{settings.project}/locations/-/clusters"
                )
                if found != seen:
                    want(tuple(await nodes_in(session, found)))
                seen, is_reached = found, True
            except (aiohttp.ClientError, TimeoutError) as error:
                if is_reached:
                    log.warning("Google Cloud at %s: %s", settings.endpoint, error)
                is_reached = False
            await asyncio.sleep(POLL_S)


async def read(session: aiohttp.ClientSession, path: str) -> Json:
    async with session.get(f"/{path}") as answer:
        found: Json = await answer.json()
        return found


async def nodes_in(session: aiohttp.ClientSession, answer: Json) -> list[NodeSpec]:
    """The instance groups, one in each zone, know the number of nodes."""
    nodes: list[NodeSpec] = []
    for cluster in answer.get("clusters") or ():
        for pool in cluster.get("nodePools") or ():
            for url in pool["instanceGroupUrls"] if pool["status"] != "STOPPING" else ():
                group = await read(session, f"compute/v1/{url.partition('/compute/v1/')[2]}")
                nodes += nodes_of(pool, group)
    return nodes


def nodes_of(pool: Json, group: Json) -> Iterator[NodeSpec]:
    config: dict[str, Any] = pool["config"]
    kind = machine_type(config["machineType"])
    zone = group["zone"].rpartition("/")[2]
    region = zone.rpartition("-")[0]
    taints = tuple(
        Taint(key=one["key"], value=one.get("value") or "", effect=EFFECTS[one["effect"]])
        for one in config.get("taints") or ()
    )
    behaviour = (config.get("taintConfig") or {}).get("architectureTaintBehavior")
    if kind.architecture == "arm64" and behaviour != "NONE":
        taints += (ARM_TAINT,)
    for index in range(group["targetSize"]):
        name = f"{group['baseInstanceName']}-{zone[-1]}{index:03}"
        yield NodeSpec(
            name=name,
            labels={
                "kubernetes.io/arch": kind.architecture,
                "node.kubernetes.io/instance-type": kind.name,
                "topology.kubernetes.io/region": region,
                "topology.kubernetes.io/zone": zone,
                "topology.gke.io/zone": zone,
                "cloud.google.com/gke-nodepool": pool["name"],
                "cloud.google.com/machine-family": kind.name.partition("-")[0],
                "iam.gke.io/gke-metadata-server-enabled": "true",
                **(config.get("labels") or {}),
            },
            taints=taints,
            cpu=str(kind.cpus),
            memory=str(kind.memory_bytes),
            allocatable_cpu=f"{kind.allocatable_millicpus}m",
            allocatable_memory=str(kind.allocatable_bytes),
            provider_id=f"gce://{group['selfLink'].split('/projects/')[1].partition('/')[0]}"
            f"/{zone}/{name}",
            region=region,
        )
