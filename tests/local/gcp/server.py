"""A local Google Cloud for tests: a process of its own on a free port."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.local.process import without_cloud_settings

ADDRESS = "127.203.0.2"
READY_WITHIN_S = 240


@dataclass(frozen=True, kw_only=True)
class LocalGcp:
    url: str
    log: Path


@contextlib.contextmanager
def started_local_gcp(folder: Path, *options: str) -> Iterator[LocalGcp]:
    with socket.socket() as probe:
        probe.bind((ADDRESS, 0))
        port = int(probe.getsockname()[1])
    log = folder / "gcp.log"
    argv = [
        sys.executable,
        "-m",
        "clickhouse_byoc.local.gcp.server",
        f"--address={ADDRESS}",
        f"--port={port}",
    ]
    with log.open("wb") as output:
        process = subprocess.Popen(
            [*argv, *options],
            stdout=output,
            stderr=output,
            env=without_cloud_settings(os.environ),
        )
    gcp = LocalGcp(url=f"http://{ADDRESS}:{port}", log=log)
    try:
        wait_until_healthy(gcp, process)
        yield gcp
    finally:
        process.terminate()
        process.wait(30)


def wait_until_healthy(gcp: LocalGcp, process: subprocess.Popen[bytes]) -> None:
    deadline_s = time.monotonic() + READY_WITHIN_S
    while time.monotonic() < deadline_s:
        if process.poll() is not None:
            raise RuntimeError(f"the local Google Cloud ended: {gcp.log.read_text()[-2000:]}")
        try:
            with urllib.request.urlopen(f"{gcp.url}/local/healthz", timeout=2):
                return
        except urllib.error.URLError, OSError:
            time.sleep(0.05)
    raise RuntimeError(f"no local Google Cloud at {gcp.url} after {READY_WITHIN_S} s")
