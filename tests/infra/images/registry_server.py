"""Debian's docker-registry, the reference implementation, on this machine alone."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from clickhouse_byoc.local.cache import cache_dir
from clickhouse_byoc.local.debian import fetch
from tests.waiting import wait_for


@contextlib.contextmanager
def registry(folder: Path, **more: Mapping[str, Any]) -> Iterator[str]:
    """Its address; `more` are parts of its configuration, such as auth."""
    root = fetch(["docker-registry"], cache_dir(os.environ), env=os.environ, say=print)
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    http = {"addr": f"127.0.0.1:{port}", **more.pop("http", {})}
    storage = {"filesystem": {"rootdirectory": str(folder / "storage")}}
    config = {"version": 0.1, "log": {"level": "error"}, "storage": storage, "http": http, **more}
    file = folder / "registry.yml"
    file.write_text(yaml.safe_dump(config))
    program = root / "usr" / "bin" / "docker-registry"
    with (folder / "registry.log").open("wb") as log:
        server = subprocess.Popen([program, "serve", file], stdout=log, stderr=log, env={})
    try:
        wait_for(lambda: answers(port), within_s=20, what="the registry's port")
        yield f"127.0.0.1:{port}"
    finally:
        server.terminate()
        server.wait(10)


def answers(port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0
