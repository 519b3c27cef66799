"""One checkout's local cloud: a state folder and a block of loopback addresses."""

from __future__ import annotations

import ipaddress
import json
import os
import socket
import zlib
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.local.errors import LocalError

PROJECT = "clickhouse-byoc"
CUSTOMER_ACCOUNT = "111111111111"
OPERATOR_ACCOUNT = "222222222222"
BLOCKS = range(16, 200)
CLAIM_PORT = 6442
claim = ExitStack()
KUBERNETES_PORT = 6443
AWS_PORT = 5000
GCP_PORT = 5001
GCP_STORAGE_PORT = 5002
AZURE_PORT = 5003
AZURE_STORAGE_PORT = 5004
KUBELET_PORT = 10250
CONTROL_PLANE_PORT = 8080
FIRST_CREDENTIALS_PORT = 18000
GENUINE_SERVICES = "172.20.0.0/16"
STACKS = {
    Cloud.AWS: "local",
    Cloud.GCP: "local-gcp",
    Cloud.AZURE: "local-azure",
    Cloud.KUBERNETES: "local-kubernetes",
}


class Nodes(StrEnum):
    """What runs the pods."""

    PROCESS = "process"
    GENUINE = "genuine"


class ClickHouse(StrEnum):
    """What runs in ClickHouse's pods."""

    AUTO = "auto"
    """The embedded engine where it can run, and otherwise the genuine server."""
    GENUINE = "genuine"


@dataclass(frozen=True, kw_only=True)
class Instance:
    """One local cloud. All its servers listen in 127.<block>.0.0/16, on the ports that they have on
    a real cluster."""

    checkout: Path
    block: int
    nodes: Nodes = Nodes.PROCESS
    cloud: Cloud = Cloud.AWS
    clickhouse: ClickHouse = ClickHouse.AUTO

    @property
    def stack(self) -> str:
        return STACKS[self.cloud]

    @property
    def state_dir(self) -> Path:
        return state_dir(self.checkout)

    @property
    def logs_dir(self) -> Path:
        return self.state_dir / "logs"

    @property
    def bin_dir(self) -> Path:
        return self.state_dir / "bin"

    @property
    def programs_dir(self) -> Path:
        """A folder of links for each program, to wherever it was found."""
        return self.state_dir / "programs"

    @property
    def pulumi_home(self) -> Path:
        return self.state_dir / "pulumi"

    @property
    def pki_dir(self) -> Path:
        return self.state_dir / "pki"

    @property
    def secrets_dir(self) -> Path:
        return self.state_dir / "secrets"

    @property
    def passphrase_file(self) -> Path:
        return self.secrets_dir / "passphrase"

    @property
    def env_file(self) -> Path:
        return self.state_dir / "env.json"

    @property
    def stack_state_file(self) -> Path:
        return self.state_dir / "state" / ".pulumi" / "stacks" / PROJECT / f"{self.stack}.json"

    @property
    def admin_kubeconfig(self) -> Path:
        return self.pki_dir / "admin.kubeconfig"

    @property
    def images_file(self) -> Path:
        return self.state_dir / "images.json"

    @property
    def kubernetes_address(self) -> str:
        return f"127.{self.block}.0.1"

    @property
    def kubernetes_url(self) -> str:
        return f"https://{self.kubernetes_address}:{KUBERNETES_PORT}"

    @property
    def aws_address(self) -> str:
        return f"127.{self.block}.0.2"

    @property
    def aws_url(self) -> str:
        return f"http://{self.aws_address}:{AWS_PORT}"

    @property
    def gcp_address(self) -> str:
        return self.aws_address

    @property
    def gcp_url(self) -> str:
        return f"http://{self.gcp_address}:{GCP_PORT}"

    @property
    def gcp_storage_url(self) -> str:
        return f"http://{self.gcp_address}:{GCP_STORAGE_PORT}"

    @property
    def azure_address(self) -> str:
        return self.aws_address

    @property
    def azure_url(self) -> str:
        return f"https://{self.azure_address}:{AZURE_PORT}"

    @property
    def azure_storage_url(self) -> str:
        return f"https://{self.azure_address}:{AZURE_STORAGE_PORT}"

    @property
    def azure_owner_file(self) -> Path:
        """The variables of the subscription's owner, for the kubelet."""
        return self.secrets_dir / "azure-owner.json"

    @property
    def nodes_file(self) -> Path:
        """Lists the process kubelet's nodes if no cloud has node groups. The kubelet watches it."""
        return self.state_dir / "nodes.json"

    @property
    def trusted_file(self) -> Path:
        """The certificates that the machine trusts, and those of the local authorities."""
        return self.pki_dir / "trusted.pem"

    @property
    def kubelet_address(self) -> str:
        return f"127.{self.block}.0.3"

    @property
    def kubelet_url(self) -> str:
        return f"https://{self.kubelet_address}:{KUBELET_PORT}"

    @property
    def control_plane_address(self) -> str:
        return f"127.{self.block}.0.4"

    @property
    def control_plane_url(self) -> str:
        return f"http://{self.control_plane_address}:{CONTROL_PLANE_PORT}"

    @property
    def internet_address(self) -> str:
        """Returns the address of the servers that a real deployment finds on the internet."""
        return f"127.{self.block}.0.5"

    @property
    def server_addresses(self) -> tuple[str, ...]:
        return (
            *(self.kubernetes_address, self.aws_address, self.kubelet_address),
            *(self.control_plane_address, self.internet_address),
        )

    @property
    def internet_dir(self) -> Path:
        return self.state_dir / "internet"

    @property
    def internet_authority(self) -> Path:
        """Signs the TLS certificate of those servers."""
        return self.internet_dir / "ca.crt"

    @property
    def administrator_password_file(self) -> Path:
        return self.secrets_dir / "administrator-password"

    @property
    def api_key_file(self) -> Path:
        """Lines for a shell, with the address of the API."""
        return self.secrets_dir / "api-key.sh"

    @property
    def node_cidr(self) -> str:
        return f"127.{self.block}.1.0/24"

    @property
    def kubelet_names(self) -> tuple[str, ...]:
        """Returns the addresses on which kubelets listen; each node has its own."""
        nodes = ipaddress.ip_network(self.node_cidr).hosts()
        return (self.kubelet_address, *(str(address) for address in nodes))

    @property
    def credentials_endpoint(self) -> str:
        """The only loopback address to which the AWS SDKs send a pod's token is 127.0.0.1."""
        return f"127.0.0.1:{FIRST_CREDENTIALS_PORT + self.block}"

    @property
    def pod_cidr(self) -> str:
        return f"127.{self.block}.64.0/18"

    @property
    def service_cidr(self) -> str:
        """Genuine nodes have a network of their own, and the addresses that EKS would give."""
        return GENUINE_SERVICES if self.nodes is Nodes.GENUINE else f"127.{self.block}.32.0/19"


def state_dir(checkout: Path) -> Path:
    return checkout / ".byoc" / "local"


def find_instance(checkout: Path) -> Instance | None:
    """The instance that an earlier `up` of this checkout recorded."""
    try:
        recorded = json.loads(instance_file(checkout).read_text())
        return Instance(
            checkout=checkout,
            block=int(recorded["block"]),
            nodes=Nodes(recorded.get("nodes", Nodes.PROCESS)),
            cloud=Cloud(recorded.get("cloud", Cloud.AWS)),
            clickhouse=ClickHouse(recorded.get("clickhouse", ClickHouse.AUTO)),
        )
    except FileNotFoundError, ValueError, KeyError:
        return None


def create_instance(
    checkout: Path,
    nodes: Nodes | None = None,
    cloud: Cloud | None = None,
    clickhouse: ClickHouse | None = None,
) -> Instance:
    """Return the recorded instance, or claim a free block of addresses and record it.

    Raises LocalError where the recorded instance is of another kind than asked for.
    """
    if found := find_instance(checkout):
        if nodes not in (None, found.nodes):
            raise LocalError(
                f"The local cloud of this checkout has {found.nodes} nodes, not {nodes} ones.",
                f"`byoc local reset --nodes {nodes}` starts over with an empty cloud.",
            )
        if cloud not in (None, found.cloud):
            raise LocalError(
                f"The local cloud of this checkout is {found.cloud}, not {cloud}.",
                f"`byoc local reset --cloud {cloud}` starts over with an empty cloud.",
            )
        if clickhouse is ClickHouse.GENUINE and found.clickhouse is not clickhouse:
            raise LocalError(
                "The local cloud of this checkout has the embedded ClickHouse engine.",
                f"`byoc local reset --clickhouse {clickhouse}` starts over with an empty cloud.",
            )
        return found
    claim.close()
    for block in candidate_blocks(checkout):
        if block_is_free(block) and claim_block(block):
            break
    else:
        raise LocalError(
            "Every block from 127.16.0.0/16 to 127.199.0.0/16 has a listener on the API "
            "server's port 6443.",
            "Stop other local clouds (`byoc local down` in their checkouts), or whatever "
            "listens on 0.0.0.0:6443.",
        )
    made = Instance(
        checkout=checkout,
        block=block,
        nodes=nodes or Nodes.PROCESS,
        cloud=cloud or Cloud.AWS,
        clickhouse=clickhouse or ClickHouse.AUTO,
    )
    record_instance(made)
    return made


def record_instance(instance: Instance) -> None:
    record = {name: value for name, value in vars(instance).items() if name != "checkout"}
    write_atomically(instance_file(instance.checkout), json.dumps(record))


def candidate_blocks(checkout: Path) -> Iterator[int]:
    """Start at a block that follows from the path, so that a checkout keeps its addresses."""
    start = zlib.crc32(str(checkout).encode()) % len(BLOCKS)
    for step in range(len(BLOCKS)):
        yield BLOCKS[(start + step) % len(BLOCKS)]


def claim_block(block: int) -> bool:
    """Keeps others from choosing the block until this process ends. Its servers may start only
    minutes later, after the downloads."""
    try:
        claim.enter_context(socket.create_server((f"127.{block}.0.1", CLAIM_PORT)))
    except OSError:
        return False
    return True


def block_is_free(block: int) -> bool:
    return all(
        port_is_free(f"127.{block}.0.{host}", port)
        for host, port in ((1, KUBERNETES_PORT), (2, AWS_PORT), (3, KUBELET_PORT))
    ) and port_is_free("127.0.0.1", FIRST_CREDENTIALS_PORT + block)


def port_is_free(address: str, port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((address, port))
        except OSError:
            return False
        return True


def instance_file(checkout: Path) -> Path:
    return state_dir(checkout) / "instance.json"


def write_atomically(file: Path, text: str, mode: int = 0o644) -> None:
    """Replaces `file` atomically, so that neither a reader nor a crash sees half of it."""
    file.parent.mkdir(parents=True, exist_ok=True)
    draft = file.with_name(f".{file.name}.{os.getpid()}")
    draft.touch(mode=mode)
    draft.chmod(mode)
    draft.write_text(text)
    draft.replace(file)
