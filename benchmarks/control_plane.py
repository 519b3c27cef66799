"""Requests a second and p99 of the API over HTTP with 1,000 services, against an endpoint that
returns the same bytes, and the memory of its server."""

from __future__ import annotations

import http.client
import json
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from benchmarks.stack_env import ROOT
from clickhouse_byoc.local.process import proportional_memory_bytes
from tests.waiting import wait_for

PORT, BARE_PORT = 18480, 18481
CLIENTS = 4
SECONDS = 10.0


def main() -> None:
    with tempfile.TemporaryDirectory() as name, server(PORT, name) as process:
        folder = Path(name)
        wait_for(lambda: read(PORT, "/health/ready", {}), within_s=120, what="the control plane")
        request = json.loads((folder / "request.json").read_text())
        headers = {"Authorization": f"Basic {request['key']}"}
        services = request["services"]
        print(f"memory after the start: {proportional_memory_bytes(process.pid) / 1e6:.0f} MB")
        compare("1,000 services", services, headers, folder / "list")
        compare("one service", f"{services}/{request['service']}", headers, folder / "one")
        print(f"memory at the end: {proportional_memory_bytes(process.pid) / 1e6:.0f} MB")


@contextmanager
def server(port: int, place: str) -> Iterator[subprocess.Popen[bytes]]:
    process = subprocess.Popen(
        [sys.executable, "-m", "benchmarks.control_plane_server", str(port), place],
        cwd=ROOT,
        stderr=subprocess.DEVNULL,
    )
    try:
        yield process
    finally:
        process.terminate()
        process.wait()


def compare(what: str, path: str, headers: Mapping[str, str], file: Path) -> None:
    """Alternates between the two servers, so that background load affects both equally."""
    file.write_bytes(read(PORT, path, headers))
    with server(BARE_PORT, str(file)):
        wait_for(lambda: read(BARE_PORT, "/", {}), within_s=120, what="the bare endpoint")
        for _ in range(2):
            own, bare = load(PORT, path, headers), load(BARE_PORT, "/", {})
    for name, times_s in (("control plane", own), ("bare endpoint", bare)):
        p99_ms = statistics.quantiles(times_s, n=100)[98] * 1000
        print(f"{what}, {name}: {len(times_s) / SECONDS:.0f} a second, p99 {p99_ms:.1f} ms")


def load(port: int, path: str, headers: Mapping[str, str]) -> list[float]:
    """Returns the duration of each request in seconds."""
    until_s = time.perf_counter() + SECONDS

    def client(_: int) -> list[float]:
        connection, times_s = http.client.HTTPConnection("127.0.0.1", port), []
        while (started_s := time.perf_counter()) < until_s:
            connection.request("GET", path, headers=dict(headers))
            answer = connection.getresponse()
            answer.read()
            assert answer.status == 200, answer.status
            times_s.append(time.perf_counter() - started_s)
        return times_s

    with ThreadPoolExecutor(CLIENTS) as pool:
        return [each for times_s in pool.map(client, range(CLIENTS)) for each in times_s]


def read(port: int, path: str, headers: Mapping[str, str]) -> bytes:
    try:
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
        connection.request("GET", path, headers=dict(headers))
        return connection.getresponse().read()
    except OSError:
        return b""


if __name__ == "__main__":
    main()
