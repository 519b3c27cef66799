"""The status of each part of the local cloud: whether it is genuine, its health and its memory."""

from __future__ import annotations

import json
import ssl
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.local import add_ons, process
from clickhouse_byoc.local.direct_http import open_directly
from clickhouse_byoc.local.genuine_node.servers import servers_behind_aws
from clickhouse_byoc.local.instance import Instance
from clickhouse_byoc.local.internet.servers import InternetServer, internet_servers
from clickhouse_byoc.local.obtain import Tool, find
from clickhouse_byoc.local.plugin_scripts import PLUGINS, official
from clickhouse_byoc.local.programs import Kind
from clickhouse_byoc.local.servers import (
    AWS,
    AZURE,
    CONTROL_PLANE,
    GCP,
    KUBELET,
    KUBERNETES,
    Server,
    emulators,
    is_healthy,
)


@dataclass(frozen=True, kw_only=True)
class PartStatus:
    """One row; `health` is ready, running, stopped, dead, found, unused, building or missing."""

    part: str
    kind: Kind
    version: str
    origin: str
    address: str
    health: str
    memory_bytes: int


SERVER_KINDS = {
    AWS.name: (Kind.EMULATOR, "moto, extended"),
    GCP.name: (Kind.EMULATOR, "own, with moto's S3 behind Cloud Storage"),
    AZURE.name: (Kind.EMULATOR, "own, with Azurite behind Blob Storage"),
    KUBERNETES.name: (Kind.GENUINE, "etcd, API server, controller manager, scheduler"),
    KUBELET.name: (Kind.STAND_IN, "process kubelet"),
    CONTROL_PLANE.name: (Kind.GENUINE, "byoc server"),
}
GENUINE_NODE = (Kind.GENUINE, "kubelet, containerd, kube-proxy, policy engine")


def collect(instance: Instance, env: Mapping[str, str]) -> list[PartStatus]:
    servers = (*emulators(instance), *servers_behind_aws(instance), CONTROL_PLANE)
    rows = [server_status(server, instance) for server in servers]
    rows += [internet_row(each, instance) for each in internet_servers(instance)]
    rows += pod_rows(instance)
    rows += program_rows(instance)
    rows += [add_on_row(each.tool, instance, env) for each in add_ons.ADD_ONS]
    rows += plugin_rows(instance, env)
    return rows


def server_status(server: Server, instance: Instance) -> PartStatus:
    run_dir = instance.state_dir / "run"
    running = process.find(server.name, run_dir)
    kind, origin = SERVER_KINDS.get(server.name, GENUINE_NODE)
    if running:
        health = "ready" if is_healthy(server, instance) else "running"
    else:
        health = "dead" if process.was_started(server.name, run_dir) else "stopped"
    own_bytes = memory_bytes(server, running) if running else 0
    address, port = server.address(instance)
    return PartStatus(
        part=server.name,
        kind=kind,
        version="",
        origin=origin,
        address=f"{address}:{port}",
        health=health,
        memory_bytes=own_bytes,
    )


def memory_bytes(server: Server, running: process.RunningProcess) -> int:
    """Pods have rows of their own."""
    if server.name == KUBERNETES.name:
        return running.memory_bytes
    return process.proportional_memory_bytes(running.pid)


def internet_row(server: InternetServer, instance: Instance) -> PartStatus:
    run_dir = instance.state_dir / "run"
    running = process.find(server.name, run_dir)
    if running:
        health = "ready"
    else:
        health = "dead" if process.was_started(server.name, run_dir) else "unused"
    return PartStatus(
        part=server.name,
        kind=server.kind,
        version="",
        origin=server.origin,
        address=f"{instance.internet_address}:{server.port}",
        health=health,
        memory_bytes=running.memory_bytes if running else 0,
    )


def pod_rows(instance: Instance) -> list[PartStatus]:
    """Each pod that the kubelet runs, as it reports them."""
    rows = []
    for pod in kubelet_report(instance).get("pods", []):
        rows.append(
            PartStatus(
                part=f"pod {pod['namespace']}/{pod['name']}",
                kind=Kind.STAND_IN,
                version="",
                origin="processes of the kubelet",
                address=pod.get("ip") or "",
                health="ready" if pod.get("ready") else "running",
                memory_bytes=int(pod.get("memory_bytes") or 0),
            )
        )
    return rows


def kubelet_report(instance: Instance) -> dict[str, Any]:
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    try:
        with open_directly(
            f"{instance.kubelet_url}/status", timeout_s=3, context=context
        ) as answer:
            report: dict[str, Any] = json.load(answer)
            return report
    except OSError, ValueError:
        return {}


def program_rows(instance: Instance) -> list[PartStatus]:
    file = instance.state_dir / "programs.json"
    records = json.loads(file.read_text()) if file.exists() else []
    return [
        PartStatus(
            part=record["name"],
            kind=Kind(record["kind"]),
            version=record["version"],
            origin=record["origin"],
            address=record["path"] or "",
            health="found" if record["path"] else "missing",
            memory_bytes=0,
        )
        for record in records
    ]


def add_on_row(tool: Tool, instance: Instance, env: Mapping[str, str]) -> PartStatus:
    failure = add_ons.failure_file(tool, instance)
    found = find(tool, env, lambda _: None)
    if found:
        health = "found" if add_ons.installed_path(tool, instance).exists() else "unused"
        origin = found.origin
    elif add_ons.is_being_installed(tool, instance):
        health, origin = "building", f"`byoc local logs {add_ons.LOG}`"
    elif failure.exists():
        health, origin = "missing", " ".join(failure.read_text().split())
    else:
        health, origin = "unused", "fetched when a pod needs it"
    return PartStatus(
        part=tool.name,
        kind=Kind.GENUINE,
        version=found.version if found else "",
        origin=origin,
        address=str(found.path) if found else "",
        health=health,
        memory_bytes=0,
    )


def plugin_rows(instance: Instance, env: Mapping[str, str]) -> list[PartStatus]:
    rows = []
    for plugin in PLUGINS:
        found = official(plugin, instance.bin_dir, env)
        script = plugin.script(instance.bin_dir, instance.pulumi_home)
        rows.append(
            PartStatus(
                part=plugin.what,
                kind=Kind.GENUINE if found else Kind.STAND_IN,
                version="",
                origin="on PATH" if found else plugin.module,
                address=str(found or script),
                health="found" if found or script.exists() else "missing",
                memory_bytes=0,
            )
        )
    return rows
