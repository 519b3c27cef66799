"""What a genuine node is made of: its name, size, folders and programs, and the cluster's
addresses."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Network
from pathlib import Path

from pydantic import TypeAdapter

# As on EKS, nodes and pods have addresses of the VPC, and Services do not.
VPC_CIDR = "10.0.0.0/16"
API_SERVER = "10.0.0.1"
"""This is also the router between the nodes."""
AWS = "10.0.0.2"
HTTPS_PORT = 443
"""The API server and AWS both use this port: network policies let pods reach no other outside the
cluster."""
NODE_PREFIX = 24
POD_CIDR = "10.0.64.0/18"
KUBERNETES_SERVICE = "172.20.0.1"
NAME_SERVICE = "172.20.0.10"
KUBELET_PORT = 10250
HEALTH_PORT = 10248
FIRST_NODE = 11

HOME = Path("/run/node")
"""The path at which a node sees its own folder, wherever the checkout is."""
VOLUMES = Path("/run/volumes")
"""The path at which every node sees the folders of persistent volumes."""
CONTAINERD_SOCKET = "/run/containerd/containerd.sock"


@dataclass(frozen=True, kw_only=True)
class Size:
    """What the node offers to pods, whatever the machine has."""

    cpus: int
    memory_gib: int


@dataclass(frozen=True, kw_only=True)
class NodePlan:
    """`folder` holds all that the node writes."""

    name: str
    number: int
    folder: Path
    logs: Path
    volumes: Path
    packages: Path
    kubernetes: Path
    """The folder of kubelet and kube-proxy."""
    network_policies: Path
    pki: Path
    network: Path
    """The network namespace of the API server and the router."""
    size: Size
    labels: Mapping[str, str] = field(default_factory=dict)
    taints: tuple[str, ...] = ()
    archives: tuple[Path, ...] = ()
    """Images, as archives that containerd loads."""
    shared: tuple[Path, ...] = ()
    """Folders of the machine that every container sees, read-only."""

    @property
    def address(self) -> str:
        return node_address(self.number)

    @property
    def pod_cidr(self) -> str:
        networks = list(IPv4Network(POD_CIDR).subnets(new_prefix=NODE_PREFIX))
        return str(networks[self.number])

    def write(self) -> Path:
        self.folder.mkdir(parents=True, exist_ok=True)
        file = self.folder / "plan.json"
        file.write_bytes(TypeAdapter(NodePlan).dump_json(self, indent=1))
        return file


def node_address(number: int) -> str:
    return str(IPv4Network(VPC_CIDR)[FIRST_NODE + number])


def read_plan(file: Path) -> NodePlan:
    return TypeAdapter(NodePlan).validate_json(file.read_bytes())
