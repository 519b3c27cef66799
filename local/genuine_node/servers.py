"""The servers of a local cloud that has genuine nodes, and what is written before they start."""

from __future__ import annotations

import json
import sys
from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from clickhouse_byoc.components.kubernetes.images import IMAGES
from clickhouse_byoc.local import process
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.existing_cluster import STORE_IMAGE
from clickhouse_byoc.local.genuine_node import control_groups, images
from clickhouse_byoc.local.genuine_node.launch import launch_argv
from clickhouse_byoc.local.genuine_node.plan import (
    API_SERVER,
    AWS,
    HEALTH_PORT,
    HTTPS_PORT,
    KUBERNETES_SERVICE,
    NodePlan,
    Size,
    node_address,
)
from clickhouse_byoc.local.genuine_node.programs import NodePrograms
from clickhouse_byoc.local.instance import AWS_PORT, KUBERNETES_PORT, Instance, Nodes
from clickhouse_byoc.local.pki import PROXY, ensure_pki, node_identity
from clickhouse_byoc.local.servers import KUBELET, KUBERNETES, Server, kubernetes_argv

POOL = "byoc.clickhouse.dev/pool"
ZONE = "us-east-1a"
SIZE = Size(cpus=32, memory_gib=128)
"""Enough for the requests of a whole deployment: what it uses is far less."""


@dataclass(frozen=True, kw_only=True)
class Node:
    """A node that every local cloud with genuine nodes has."""

    name: str
    number: int
    pool: str
    taints: tuple[str, ...] = ()

    def server(self) -> Server:
        return Server(
            name=self.name,
            argv=lambda instance: launch_argv(plan_file(instance, self), group(instance, self)),
            health_url=lambda instance: f"http://{health_address(instance, self)}/healthz",
            address=lambda instance: (node_host(instance, self), HEALTH_PORT),
            ready_within_s=90,
            stops_within_s=0,  # it has no orderly shutdown: its state is discarded
            relayed=True,
        )


NODES = (
    Node(name="system-0", number=0, pool="system"),
    Node(name="workload-0", number=1, pool="workload", taints=(f"{POOL}=workload:NoSchedule",)),
)


def control_plane_argv(instance: Instance) -> list[str]:
    api = f"{instance.kubernetes_address}:{KUBERNETES_PORT}={API_SERVER}:{HTTPS_PORT}"
    aws = f"{instance.aws_address}:{AWS_PORT}"
    health = [
        f"{health_address(instance, node)}={node_address(node.number)}:{HEALTH_PORT}"
        for node in NODES
    ]
    return [
        *(sys.executable, "-m", "clickhouse_byoc.local.genuine_node.control_plane"),
        *("--kubeconfig", str(instance.admin_kubeconfig)),
        *("--volumes", str(volumes_folder(instance))),
        *("--images", str(instance.images_file)),
        *(f"--inwards={words}" for words in (api, *health)),
        f"--within={api}",  # for the other parts of the control plane
        # The API server verifies tokens at the first address; pods use the second.
        *(f"--outwards={at}={aws}" for at in (aws, f"{AWS}:{HTTPS_PORT}")),
        "--",
        *kubernetes_argv(instance),
        # These flags are repeated; the last occurrence wins.
        *(f"--bind-address={API_SERVER}", f"--secure-port={HTTPS_PORT}", "--genuine-nodes"),
    ]


CONTROL_PLANE = replace(KUBERNETES, argv=control_plane_argv)
NODE_SERVERS = tuple(node.server() for node in NODES)


def servers_behind_aws(instance: Instance) -> tuple[Server, ...]:
    """The control plane of either kind of local cloud, then what runs its pods."""
    if instance.nodes is Nodes.PROCESS:
        return (KUBERNETES, KUBELET)
    return (CONTROL_PLANE, *NODE_SERVERS)


def prepare_files(instance: Instance) -> None:
    volumes_folder(instance).mkdir(exist_ok=True)
    ensure_pki(
        instance.pki_dir,
        server=instance.kubernetes_url,
        service_address=KUBERNETES_SERVICE,
        kubelet_names=[node_address(node.number) for node in NODES],
        other_names=[API_SERVER],
        others=[PROXY, *(node_identity(node.name) for node in NODES)],
    )


def write_plans(instance: Instance, programs: NodePrograms, key: Mapping[str, str] | None) -> None:
    """Call this once the control plane runs: the nodes join its network."""
    running = process.find(CONTROL_PLANE.name, instance.state_dir / "run")
    if running is None:
        raise LocalError("The control plane has ended.", "See `byoc local logs kubernetes`.")
    entries = json.loads(instance.images_file.read_text())
    archives = (*programs.archives, *emulated_images(instance, entries, key))
    for node in NODES:
        NodePlan(
            name=node.name,
            number=node.number,
            folder=plan_file(instance, node).parent,
            logs=instance.logs_dir,
            volumes=volumes_folder(instance),
            packages=programs.packages,
            kubernetes=instance.programs_dir / "kubernetes",
            network_policies=programs.network_policies,
            pki=instance.pki_dir,
            network=Path(f"/proc/{running.pid}/ns/net"),
            size=SIZE,
            labels={POOL: node.pool, "topology.kubernetes.io/zone": ZONE},
            taints=node.taints,
            archives=archives,
            shared=tuple(images.shared_folders(entries.values())),
        ).write()


def emulated_images(
    instance: Instance, entries: Mapping[str, Mapping[str, object]], key: Mapping[str, str] | None
) -> list[Path]:
    """Pods reach the emulated AWS with the engineer's key, because no agent gives them credentials
    of their own role."""
    folder = instance.state_dir / "node-images"
    folder.mkdir(exist_ok=True)
    env = {
        "AWS_ENDPOINT_URL": f"http://{AWS}:{HTTPS_PORT}",
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_REGION": "us-east-1",
    }
    env = {} if key is None else {**key, **env}
    pinned = {image.repository: image.reference for image in (*IMAGES.values(), STORE_IMAGE)}
    return [
        images.emulated_image_archive(entry, pinned[name], env, folder)
        for name, entry in entries.items()
        if name in pinned and not entry.get("why_not")
    ]


def remove_groups(instance: Instance) -> None:
    """Call this once the nodes have stopped."""
    own = control_groups.OWN.read_text()
    for node in NODES:
        control_groups.remove(control_groups.node_groups(group(instance, node), own))


def group(instance: Instance, node: Node) -> str:
    return f"byoc-{instance.block}-{node.name}"


def plan_file(instance: Instance, node: Node) -> Path:
    return instance.state_dir / "nodes" / node.name / "plan.json"


def volumes_folder(instance: Instance) -> Path:
    return instance.state_dir / "volumes"


def node_host(instance: Instance, node: Node) -> str:
    return f"127.{instance.block}.1.{node.number + 1}"


def health_address(instance: Instance, node: Node) -> str:
    return f"{node_host(instance, node)}:{HEALTH_PORT}"
