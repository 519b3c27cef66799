"""The servers as a table. Each comes with an add-on, and starts when a pod first needs that."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.local import process
from clickhouse_byoc.local.azure.environment import SUBSCRIPTION
from clickhouse_byoc.local.catalog import CERT_MANAGER, TAILSCALE
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from clickhouse_byoc.local.instance import CUSTOMER_ACCOUNT, Instance, Nodes, write_atomically
from clickhouse_byoc.local.internet import acme, tailnet
from clickhouse_byoc.local.obtain import Tool
from clickhouse_byoc.local.pki import CA_FILE_VARIABLE, Authority, write_pair
from clickhouse_byoc.local.process import Launch
from clickhouse_byoc.local.programs import Kind

STOP_TIMEOUT_S = 2


@dataclass(frozen=True, kw_only=True)
class InternetServer:
    name: str
    kind: Kind
    origin: str
    tool: Tool
    program: str
    port: int
    arguments: Callable[[Instance], list[str]]
    env: Mapping[str, str] = field(default_factory=dict)


def name_server_arguments(instance: Instance) -> list[str]:
    endpoint, account = {
        Cloud.AWS: (instance.aws_url, CUSTOMER_ACCOUNT),
        Cloud.GCP: (instance.gcp_url, DEFAULT_PROJECT),
        Cloud.AZURE: (instance.azure_url, SUBSCRIPTION),
    }[instance.cloud]
    return [
        f"--listen={instance.internet_address}:{acme.NAME_SERVER_PORT}",
        f"--cloud={instance.cloud}",
        f"--endpoint={endpoint}",
        f"--account={account}",
    ]


INTERNET_SERVERS = (
    InternetServer(
        name="tailnet",
        kind=Kind.STAND_IN,
        origin="coordination server on Tailscale's packages",
        tool=TAILSCALE,
        program="coordination",
        port=tailnet.PORT,
        arguments=lambda instance: [
            f"--listen={instance.internet_address}:{tailnet.PORT}",
            f"--public-address={tailnet.PUBLIC_ADDRESS}",
            f"--certificate={instance.internet_dir / 'server.crt'}",
            f"--key={instance.internet_dir / 'server.key'}",
            f"--policy={tailnet.policy_file(instance)}",
        ],
    ),
    InternetServer(
        name="acme",
        kind=Kind.GENUINE,
        origin="Pebble, the test server of Let's Encrypt",
        tool=CERT_MANAGER,
        program="pebble",
        port=acme.PORT,
        arguments=lambda instance: [
            f"-config={acme.settings_file(instance)}",
            f"-dnsserver={instance.internet_address}:{acme.NAME_SERVER_PORT}",
        ],
        env=acme.ENVIRONMENT,
    ),
    InternetServer(
        name="name-server",
        kind=Kind.STAND_IN,
        origin="answers from the emulated DNS zones",
        tool=CERT_MANAGER,
        program="name-server",
        port=acme.NAME_SERVER_PORT,
        arguments=name_server_arguments,
    ),
)


def internet_servers(instance: Instance) -> list[InternetServer]:
    """Pods on genuine nodes cannot reach these servers."""
    return [] if instance.nodes is Nodes.GENUINE else list(INTERNET_SERVERS)


def prepare_internet(instance: Instance) -> None:
    tailnet.write_policy(instance)
    acme.write_settings(instance)
    if not instance.internet_authority.exists():
        authority = Authority.create()
        names = [instance.internet_address, tailnet.PUBLIC_ADDRESS, acme.HOST]
        write_pair(instance.internet_dir, "server", *authority.issue_server("internet", names))
        write_atomically(instance.internet_authority, authority.certificate_pem)


def start_internet(instance: Instance, tool: Tool, programs: Path) -> None:
    run_dir = instance.state_dir / "run"
    for server in internet_servers(instance):
        if server.tool != tool or process.find(server.name, run_dir):
            continue
        launch = Launch(
            name=server.name,
            argv=[str(programs / server.program), *server.arguments(instance)],
            env={**server.env, CA_FILE_VARIABLE: str(instance.trusted_file)},
            folder=instance.checkout,
        )
        process.start(launch, run_dir, instance.logs_dir)


def stop_internet(instance: Instance) -> None:
    run_dir = instance.state_dir / "run"
    for server in INTERNET_SERVERS:
        if running := process.find(server.name, run_dir):
            process.stop(running, run_dir, grace_s=STOP_TIMEOUT_S)
