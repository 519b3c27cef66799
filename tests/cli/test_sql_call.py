"""`byoc sql` as a process: what it imports, and how it ends."""

from __future__ import annotations

import base64
import json
import os
import signal
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import pytest
from typer.testing import CliRunner

from clickhouse_byoc.cli.root import app
from clickhouse_byoc.cli.sql import command
from clickhouse_byoc.contract.names import GROUP, VERSION
from tests.cli.fake_clickhouse import serving
from tests.cli.kubeconfigs import kubeconfig

PROGRAM = """
import json, sys
before = set(sys.modules)
from clickhouse_byoc.cli.main import main
try:
    main()
finally:
    loaded = [name for name, module in sys.modules.items() if module and name not in before]
    print(json.dumps(loaded), file=sys.stderr)
"""
SLOW = (
    *("boto3", "lightkube", "numpy", "pulumi", "clickhouse_byoc.contract.model"),
    *("clickhouse_byoc.controller", "clickhouse_byoc.infra.config", "clickhouse_byoc.warehouses"),
)


def objects(port: int) -> dict[str, object]:
    ours, core = f"/apis/{GROUP}/{VERSION}/namespaces/clickhouse", "/api/v1/namespaces/clickhouse"
    memory = {"minGib": 8, "maxGib": 8}
    endpoint = {"name": "http", "host": "main-primary.clickhouse.svc", "port": port}
    return {
        f"{ours}/services/primary": {
            "metadata": {"name": "primary", "namespace": "clickhouse"},
            "spec": {"warehouse": "main", "role": "primary", "replicas": 2, "memory": memory},
            "status": {"phase": "Running", "readyReplicas": 2, "endpoints": [endpoint]},
        },
        f"{ours}/warehouses/main": {
            "metadata": {"name": "main", "namespace": "clickhouse"},
            "spec": {"version": "26.9"},
            "status": {"credentialsSecret": "main-credentials"},
        },
        f"{core}/services/main-primary": {"spec": {"clusterIP": "127.0.0.1"}},
        f"{core}/secrets/main-credentials": {
            "data": {"default_password": base64.b64encode(b"password").decode()}
        },
    }


@contextmanager
def fake_deployment(folder: Path) -> Iterator[dict[str, str]]:
    """The variables that lead to it."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]

    class FakeApiServer(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(objects(port)[self.path]).encode())

        def log_message(self, *_: object) -> None:
            pass

    with (
        serving("127.0.0.1", port, "password"),
        ThreadingHTTPServer(("127.0.0.1", 0), FakeApiServer) as api,
    ):
        Thread(target=api.serve_forever, args=(0.01,), daemon=True).start()
        (folder / "kubeconfig").write_text(kubeconfig(f"http://127.0.0.1:{api.server_port}"))
        yield {"KUBECONFIG": str(folder / "kubeconfig"), "NO_PROXY": "127.0.0.1"}
        api.shutdown()


def start(folder: Path, query: str, stdout: int = subprocess.PIPE) -> tuple[int, str, list[str]]:
    """Exit code, output and error lines. The last of these lists the imported modules."""
    with fake_deployment(folder) as variables:
        done = subprocess.run(
            [sys.executable, "-c", PROGRAM, "sql", "primary", query],
            env=os.environ | variables,
            stdout=stdout,
            stderr=subprocess.PIPE,
            text=True,
            check=False,
        )
    return done.returncode, done.stdout, done.stderr.splitlines()


def test_a_query_imports_nothing_heavy(folder: Path) -> None:
    code, rows, errors = start(folder, "SELECT 1")
    assert (code, rows[:6]) == (0, "1\tone\n"), errors
    loaded = json.loads(errors[-1])
    assert "httpx2" in loaded
    assert [name for name in loaded if name.startswith(SLOW)] == []


def test_errors_end_the_command_without_a_traceback(folder: Path) -> None:
    code, _, errors = start(folder, "SELECT buffered")
    assert (code, len(errors), errors[0][:16]) == (1, 2, "error: Code: 395")
    code, _, errors = start(folder, ";")
    assert (code, errors[0]) == (2, "error: There is no SQL to run.")


def test_a_closed_pipe_ends_the_command_silently(folder: Path) -> None:
    reading, writing = os.pipe()
    os.close(reading)
    code, _, errors = start(folder, "SELECT 1", writing)
    os.close(writing)
    assert (code, errors[:-1]) == (1, [])


def test_an_interruption_ends_with_130(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(command, "connect", lambda _: signal.raise_signal(signal.SIGINT))
    assert CliRunner().invoke(app, ["sql", "primary", "SELECT 1"]).exit_code == 130
