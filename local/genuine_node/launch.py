"""Turns itself into a node: joins its control groups, then begins its namespaces."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from clickhouse_byoc.local.genuine_node import control_groups

NAMESPACES = ("--cgroup", "--mount", "--pid", "--net", "--uts", "--ipc")


def launch_argv(plan_file: Path, group: str) -> list[str]:
    return [
        sys.executable,
        "-m",
        "clickhouse_byoc.local.genuine_node.launch",
        group,
        str(plan_file),
    ]


def main() -> None:
    group, plan_file = sys.argv[1:]
    control_groups.join(control_groups.node_groups(group, control_groups.OWN.read_text()))
    boot = [sys.executable, "-m", "clickhouse_byoc.local.genuine_node.boot", plan_file]
    # The node's processes end with this one: it is enough to kill it.
    os.execvp("unshare", ["unshare", *NAMESPACES, "--fork", "--kill-child", "--", *boot])  # noqa: S606


if __name__ == "__main__":
    main()
