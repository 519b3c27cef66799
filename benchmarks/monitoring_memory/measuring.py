"""Runs a part of monitoring and reports its peak memory."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from typing import Any

import httpx2
import psutil
from lightkube.utils.quantity import parse_quantity

from clickhouse_byoc.local.go_tools import GoTool
from tests.components.kubernetes.baseline import (
    containers,
    found,
)
from tests.components.kubernetes.thanos import PARTS, is_ready
from tests.engine import Run
from tests.programs import program
from tests.waiting import wait_for

KINDS = PARTS | {"prometheus": "StatefulSet"}


def program_path(tool: GoTool) -> str:
    return program(tool.name)


@contextmanager
def run_container(plan: Run, name: str, argv: list[str], **env: str) -> Iterator[psutil.Popen]:
    container = container_of(plan, name)
    env |= {
        each["name"]: each["value"] for each in container["env"] if each["name"] == "GOMEMLIMIT"
    }
    process = psutil.Popen(argv, env=env, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    with ThreadPoolExecutor(1) as pool:
        watching = pool.submit(peak_bytes, process)
        try:
            yield process
        finally:
            with suppress(psutil.NoSuchProcess):
                process.kill()
            process.wait()
    limit = container["resources"]["limits"]["memory"]
    ratio = watching.result() / int(parse_quantity(limit) or 0)
    print(f"{name}: {watching.result() / 2**20:.0f} MiB; limit {limit}; ratio {ratio:.2f}")


def container_of(plan: Run, name: str) -> dict[str, Any]:
    """`name` is that of a workload, or WORKLOAD/CONTAINER for any but its first container."""
    workload, _, wanted = name.partition("/")
    described = containers(found(plan, KINDS.get(workload, "Deployment"), workload))
    return next(each for each in described if wanted in ("", each["name"]))


def peak_bytes(process: psutil.Process) -> int:
    """Excludes mapped files, which the kernel evicts before it kills a container."""
    peak = 0
    with suppress(psutil.NoSuchProcess):
        while True:
            memory = process.memory_info()
            peak = max(peak, memory.rss - memory.shared)
            time.sleep(0.05)
    return peak


def wait_until_ready(url: str) -> None:
    wait_for(lambda: is_ready(url), within_s=60, what=url)


def wait_for_series(url: str, service: str) -> None:
    def exist() -> bool:
        with suppress(httpx2.TransportError):
            return service in httpx2.get(url, trust_env=False).text
        return False

    wait_for(exist, within_s=15, what=f"series of {service} at {url}")
