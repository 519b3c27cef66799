"""What a node sees of the machine's files: nearly all, but it changes none."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from clickhouse_byoc.local.genuine_node.capacity import (
    MEMORY,
    TOPOLOGY,
    memory_text,
    write_topology,
)
from clickhouse_byoc.local.genuine_node.control_groups import OWN, ROOT, hierarchies
from clickhouse_byoc.local.genuine_node.plan import HOME, VOLUMES, NodePlan

WRITTEN_ANYWAY = (Path("/var/lib"), Path("/var/log"))
"""Kubelet and CNI write here, whatever their flags say."""
KERNEL_SETTINGS = {
    "vm/overcommit_memory": "1",
    "kernel/panic": "10",
    "kernel/panic_on_oops": "1",
}
"""What the kubelet wants of the whole machine: here it reads these values, and changes nothing."""


def arrange(plan: NodePlan) -> None:
    """Call this once, in the node's own mount namespace."""
    mount("--make-rshared", "/")
    given = {HOME: plan.folder, HOME / "logs": plan.logs, VOLUMES: plan.volumes}
    opened = {place: os.open(folder, os.O_PATH) for place, folder in given.items()}
    mount("-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")
    for place, descriptor in opened.items():
        place.mkdir(exist_ok=True)
        mount("--bind", f"/proc/self/fd/{descriptor}", str(place), keep=(descriptor,))
        os.close(descriptor)
    for path in WRITTEN_ANYWAY:
        cover(path)
    real_memory = MEMORY.read_text()
    mount("-t", "proc", "proc", "/proc")
    mount("-t", "sysfs", "sysfs", "/sys")
    mount_control_groups()
    for name, value in KERNEL_SETTINGS.items():
        show(f"{value}\n", Path("/proc/sys", name))
    show(memory_text(real_memory, plan.size), MEMORY)
    write_topology(HOME / "topology", plan.size, len(os.sched_getaffinity(0)))
    mount("--bind", str(HOME / "topology"), str(TOPOLOGY))


def cover(path: Path) -> None:
    """Let the node write over the machine's folder without changing it."""
    layers = HOME / "covered" / path.name
    for part in ("changes", "work"):
        (layers / part).mkdir(parents=True, exist_ok=True)
    options = f"lowerdir={path},upperdir={layers}/changes,workdir={layers}/work"
    mount("-t", "overlay", "-o", options, "overlay", str(path))


def mount_control_groups() -> None:
    """Remounts each hierarchy, so that its visible root is the node's own group."""
    mount("-t", "tmpfs", "-o", "mode=755", "tmpfs", str(ROOT))
    for names in hierarchies(OWN.read_text()):
        (ROOT / names).mkdir()
        wanted = "none,name=systemd" if names == "systemd" else names
        mount("-t", "cgroup", "-o", wanted, "cgroup", str(ROOT / names))
        for name in names.split(","):
            if name != names:
                (ROOT / name).symlink_to(names)


def show(text: str, at: Path) -> None:
    file = HOME / "shown" / at.name
    file.parent.mkdir(exist_ok=True)
    file.write_text(text)
    mount("--bind", str(file), str(at))


def mount(*words: str, keep: tuple[int, ...] = ()) -> None:
    subprocess.run(["mount", *words], check=True, pass_fds=keep)
