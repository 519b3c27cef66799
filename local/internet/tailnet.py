"""The local tailnet: its policy, and how Tailscale's programs run in it."""

from __future__ import annotations

import ipaddress
import json
from pathlib import Path
from typing import Any

from clickhouse_byoc.contract.ports import HTTP_PORT, MONITORING_PORTS, TCP_PORT
from clickhouse_byoc.local.instance import KUBERNETES_PORT, Instance, write_atomically

PORT = 8443
PUBLIC_ADDRESS = "192.0.2.1"
SERVICES = ipaddress.ip_network("172.20.0.0/16")
"""The range in which nodes see the coordination server and the cluster's Services, as in
Pulumi.local.yaml."""
SERVICE_PORTS = (443, HTTP_PORT, TCP_PORT, *MONITORING_PORTS.values())
ROUTER, ENGINEER = "tag:clickhouse-byoc", "tag:engineer"
KEY_FILES = {ROUTER: "tailscale-auth-key", ENGINEER: "tailscale-engineer-key"}


def policy_file(instance: Instance) -> Path:
    return instance.secrets_dir / "tailnet-policy.json"


def write_policy(instance: Instance) -> None:
    """The same rules as docs/tailscale.md recommends."""
    keys = {(instance.secrets_dir / file).read_text(): [tag] for tag, file in KEY_FILES.items()}
    policy = {
        "keys": keys,
        "routes": {str(SERVICES): [ROUTER]},
        "grants": [{"tag": ENGINEER, "network": str(SERVICES), "ports": SERVICE_PORTS}],
    }
    write_atomically(policy_file(instance), json.dumps(policy), mode=0o600)


def in_tailnet(service_address: str) -> str:
    """Tailscale does not route to loopback addresses, so 127.B.x.y appears as 172.20.x.y."""
    return str(SERVICES[int(ipaddress.ip_address(service_address)) & int(SERVICES.hostmask)])


def router_image(instance: Instance, programs: Path) -> dict[str, Any]:
    """The image's own entry point, in a network that leads only to the local cloud."""
    api = instance.kubernetes_address
    routes = [f"{SERVICES}:{port}=127.{instance.block}.0.0:{port}" for port in SERVICE_PORTS]
    routes.append(f"{api}/32:{KUBERNETES_PORT}={api}:{KUBERNETES_PORT}")
    return {
        "entrypoint": [
            *isolation_prefix(instance, programs, "$TS_LOCAL_ADDR_PORT", *routes),
            "containerboot",
        ],
        "env": node_environment(instance, programs)
        | {"TS_KUBERNETES_READ_API_SERVER_ADDRESS_FROM_ENV": "true"},
    }


def isolation_prefix(instance: Instance, programs: Path, listener: str, *routes: str) -> list[str]:
    """The start of a node's command line. See tools/tailscale/isolate."""
    coordination = f"{PUBLIC_ADDRESS}/32:443={instance.internet_address}:{PORT}"
    outbound = [f"--out={route}" for route in (coordination, *routes)]
    return [str(programs / "isolate"), f"--in={listener}", *outbound, "--"]


def node_environment(instance: Instance, programs: Path) -> dict[str, str]:
    return {
        "PATH": str(programs),
        "SSL_CERT_FILE": str(instance.internet_authority),
        "TS_NO_LOGS_NO_SUPPORT": "true",
        # The isolated network has only a loopback interface. Without a way out for UDP, nodes use
        # the relay. With TS_DEBUG_ALWAYS_USE_DERP, tailscaled would hang when it stops.
        "TS_ASSUME_NETWORK_UP_FOR_TEST": "true",
    }
