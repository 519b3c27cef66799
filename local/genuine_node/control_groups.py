"""The control groups of a node: one below the caller's own in each hierarchy of version 1."""

from __future__ import annotations

import errno
import os
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")
OWN = Path("/proc/self/cgroup")
REQUIRED_CONTROLLERS = (
    "blkio",
    "cpu",
    "cpuacct",
    "cpuset",
    "devices",
    "freezer",
    "memory",
    "pids",
    "systemd",
)
"""The kubelet does not start without `systemd`, a hierarchy that limits nothing."""

EMPTY_TIMEOUT_S = 10
POLL_S = 0.05


def hierarchies(text: str) -> dict[str, str]:
    """The caller's own group by the folder of its hierarchy, from /proc/self/cgroup."""
    rows = [line.split(":", 2) for line in text.splitlines()]
    return {names.removeprefix("name="): group for _, names, group in rows if names}


def missing_controllers(text: str) -> list[str]:
    known = {name for names in hierarchies(text) for name in names.split(",")}
    return [name for name in REQUIRED_CONTROLLERS if name not in known]


def node_groups(name: str, text: str, root: Path = ROOT) -> list[Path]:
    return [root / names / group.strip("/") / name for names, group in hierarchies(text).items()]


def join(groups: list[Path]) -> None:
    """Make the groups and move this process into them."""
    for group in groups:
        group.mkdir(exist_ok=True)
        for setting in ("cpuset.cpus", "cpuset.mems"):
            if (group / setting).exists():
                (group / setting).write_text((group.parent / setting).read_text())
        (group / "cgroup.procs").write_text(str(os.getpid()))


def remove(groups: Iterable[Path]) -> None:
    """Remove groups whose processes have been killed, with those below them."""
    for group in groups:
        for below in deepest_first(group):
            remove_when_empty(below)


def remove_when_empty(group: Path) -> None:
    """The kernel takes a short time to forget the last process."""
    deadline_s = time.monotonic() + EMPTY_TIMEOUT_S
    while group.exists():
        try:
            group.rmdir()
        except OSError as error:
            if error.errno != errno.EBUSY or time.monotonic() > deadline_s:
                raise
            time.sleep(POLL_S)


def deepest_first(group: Path) -> Iterator[Path]:
    for folder, _, _ in os.walk(group, topdown=False):
        yield Path(folder)
