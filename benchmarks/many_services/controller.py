"""The controller as a process, and what it has used so far."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import psutil

from benchmarks.simulated_cluster import process
from benchmarks.simulated_controller import QUERY_S
from benchmarks.watched import WatchCache
from tests.kube_api import KubeApi

QUERY_DURATION_S = 0.01


@dataclass(frozen=True, kw_only=True)
class Usage:
    reads: int
    writes: int
    passes: int
    """The total for all services."""
    cpu_s: float
    memory_mib: float


@dataclass(frozen=True)
class ControllerProcess:
    child: subprocess.Popen[str]

    def usage(self) -> Usage:
        assert self.child.stdin is not None
        assert self.child.stdout is not None
        self.child.stdin.write("\n")
        self.child.stdin.flush()
        counts = json.loads(self.child.stdout.readline())
        seen = psutil.Process(self.child.pid)
        cpu = seen.cpu_times()
        return Usage(
            **counts, cpu_s=cpu.user + cpu.system, memory_mib=seen.memory_info().rss / 2**20
        )


@contextmanager
def run_controller(api: KubeApi) -> Iterator[ControllerProcess]:
    with process("benchmarks.simulated_controller", api, {QUERY_S: str(QUERY_DURATION_S)}) as child:
        yield ControllerProcess(child)


def are_all_running(services: WatchCache, count: int) -> bool:
    phases = [(one.get("status") or {}).get("phase") for one in services.select({})]
    return phases.count("Running") == count
