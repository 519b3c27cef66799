"""CPU that the running local cloud uses while nobody uses it, by program. Needs `make up`."""

from __future__ import annotations

import argparse
import contextlib
import time
from collections import Counter
from pathlib import Path

import psutil

from clickhouse_byoc.local import process
from clickhouse_byoc.local.instance import state_dir

GOAL_CORES = 0.15
INTERPRETERS = ("python", "sh")


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.idle", description=__doc__)
    parser.add_argument("--seconds", type=float, default=120)
    seconds = parser.parse_args().seconds
    run_dir = state_dir(Path(__file__).parents[1]) / "run"
    before = cpu_seconds(run_dir)
    if not before:
        raise SystemExit("The local cloud is not running. Start it with `make up`.")
    time.sleep(seconds)
    used = cpu_seconds(run_dir) - before
    for name, spent_s in used.most_common():
        print(f"{spent_s / seconds:6.3f}  {name}")
    cores = used.total() / seconds
    print(f"{cores:6.3f}  cores in all, against the goal of {GOAL_CORES}: {cores / GOAL_CORES:.2f}")


def cpu_seconds(run_dir: Path) -> Counter[str]:
    """Returns CPU time by program, including children that have exited, such as probes."""
    servers = (process.find(file.stem, run_dir) for file in run_dir.glob("*.json"))
    spent: Counter[str] = Counter()
    for each in (each for server in servers if server for each in server.tree()):
        with contextlib.suppress(psutil.NoSuchProcess):
            spent[program_name(each)] += sum(each.cpu_times()[:4])
    return spent


def program_name(running: psutil.Process) -> str:
    words = [word for word in running.cmdline() if not word.startswith("-")] or [running.name()]
    names = [Path(word).name for word in words]
    return names[1] if names[0].startswith(INTERPRETERS) and len(names) > 1 else names[0]


if __name__ == "__main__":
    main()
