"""What genuine nodes need of the machine, found out before anything starts."""

from __future__ import annotations

import os
import platform
import shutil
from collections.abc import Iterator, Mapping
from pathlib import Path

from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.genuine_node import control_groups

COMMANDS = {
    "ip": "iproute2",
    "mount": "mount",
    "nsenter": "util-linux",
    "setpriv": "util-linux",
    "unshare": "util-linux",
}
"""Maps each command to its Debian package."""
CAPABILITIES = {12: "CAP_NET_ADMIN", 21: "CAP_SYS_ADMIN"}
QUEUE = Path("/proc/net/netfilter/nfnetlink_queue")
FILESYSTEMS = Path("/proc/filesystems")
STATUS = Path("/proc/self/status")


def require_genuine_nodes(env: Mapping[str, str]) -> None:
    """Raises LocalError with all that is missing."""
    if missing := list(missing_parts(env)):
        raise LocalError(
            f"Genuine nodes cannot run here: {'; '.join(missing)}.",
            "Run `byoc local up` without `--nodes genuine`: the process kubelet needs nothing of "
            "this.",
        )


def missing_parts(env: Mapping[str, str]) -> Iterator[str]:
    if platform.system() != "Linux":
        yield "they need Linux"
        return
    if os.geteuid() != 0:
        yield "they need root"
    else:
        held = effective_capabilities(STATUS.read_text())
        for bit, name in CAPABILITIES.items():
            if not held >> bit & 1:
                yield f"root lacks the capability {name}"
    if groups := control_groups.missing_controllers(control_groups.OWN.read_text()):
        yield f"the kernel offers no control groups of version 1 for {', '.join(groups)}"
    if "overlay" not in FILESYSTEMS.read_text().split():
        yield "the kernel has no overlay file system"
    if not QUEUE.exists():
        yield "the kernel has no netfilter queue (nfnetlink_queue), by which policies are enforced"
    for command, package in COMMANDS.items():
        if shutil.which(command, path=env.get("PATH")) is None:
            yield f"there is no `{command}` on PATH (Debian's package {package})"


def effective_capabilities(status: str) -> int:
    (line,) = [line for line in status.splitlines() if line.startswith("CapEff:")]
    return int(line.split()[1], 16)
