"""Files of /proc and /sys that make the kubelet report a node of the wanted size."""

from __future__ import annotations

import re
from pathlib import Path

from clickhouse_byoc.local.genuine_node.plan import Size

KIB_PER_GIB = 1024**2
TOPOLOGY = Path("/sys/devices/system/node")
MEMORY = Path("/proc/meminfo")


def memory_text(real: str, size: Size) -> str:
    """Returns the machine's meminfo with MemTotal set to the node's size."""
    return re.sub(r"(?m)^(MemTotal:\s+)\d+", rf"\g<1>{size.memory_gib * KIB_PER_GIB}", real)


def write_topology(folder: Path, size: Size, online: int) -> None:
    """Only CPUs that are online count, but each counts once for every memory node that has it."""
    for first in range(0, size.cpus, online):
        node = folder / f"node{first // online}"
        for cpu in range(min(online, size.cpus - first)):
            topology = node / f"cpu{cpu}" / "topology"
            topology.mkdir(parents=True, exist_ok=True)
            (topology / "core_id").write_text(f"{first + cpu}\n")
            (topology / "physical_package_id").write_text("0\n")
        share_kib = size.memory_gib * KIB_PER_GIB * min(online, size.cpus - first) // size.cpus
        (node / "meminfo").write_text(f"Node 0 MemTotal: {share_kib} kB\n")
        (node / "distance").write_text("10\n")
