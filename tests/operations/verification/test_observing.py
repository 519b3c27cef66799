"""What the checks see of the genuine proxy and Alertmanager, with and without faults."""

from __future__ import annotations

import re
import socket
import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import httpx2
import pytest

from clickhouse_byoc.components.kubernetes.monitoring.alertmanager import alertmanager_document
from clickhouse_byoc.operations.verification.checks import alerts
from clickhouse_byoc.operations.verification.checks.certificate import (
    Balancer,
    judge_certificate,
    shake_hands,
)
from clickhouse_byoc.operations.verification.checks.clients import Visit
from clickhouse_byoc.operations.verification.checks.resize import running_load
from clickhouse_byoc.operations.verification.endpoint import Endpoint, trust_in
from clickhouse_byoc.operations.verification.polling import Poller
from clickhouse_byoc.operations.verification.results import Status
from clickhouse_byoc.operations.verification.scratch import Answer, answer_of
from tests.genuine_prometheus import is_ready
from tests.ingress.proxy import AUTHORITY, DOMAIN, running_proxy, service
from tests.package.kind_commands import COMMANDS
from tests.programs import with_its_data
from tests.waiting import wait_for

BALANCER = Balancer(address="", is_public=True)


def test_the_certificate_and_the_refusal_of_the_proxy_are_recognized(tmp_path):
    def verdict(endpoint):
        return judge_certificate(shake_hands(endpoint, BALANCER))

    with running_proxy(tmp_path) as proxy:
        trust = ssl.create_default_context(cadata=AUTHORITY.certificate_pem)
        endpoint = Endpoint(host=f"main.{DOMAIN}", address=proxy.address, trust=trust)
        proxy.give(service("main", "192.0.2.1/32"), addresses={"lake-main": proxy.address})
        assert "shows no certificate" in verdict(endpoint).message
        proxy.renew("*.example.org")
        assert verdict(endpoint).status is Status.FAILED
        proxy.renew(f"*.{DOMAIN}")
        assert verdict(endpoint).status is Status.OK
        stranger = replace(endpoint, trust=ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
        assert "rejects the certificate" in verdict(stranger).message
        seen = Visit(
            https=answer_of(endpoint.post("SELECT 1", "default", "", 30)),
            native_problem=endpoint.native_problem("default", ""),
        )
        assert seen.is_refused
        assert seen.refused_address.startswith("127.")
    assert "Cannot connect" in verdict(endpoint).message


def test_the_load_counts_a_failed_insert_and_does_not_repeat_it():
    with running_load(lambda statement: Answer(text="no", code=statement.count("INSERT"))) as load:
        wait_for(lambda: load.requests >= 2, within_s=5, what="an insert and a query")
    assert (load.acknowledged, len(load.errors)) == ([], load.requests // 2)


@contextmanager
def fake_webhook(status: int, received: list[bytes]) -> Iterator[str]:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            received.append(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response(status)
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


@contextmanager
def alertmanager(folder, webhook: str | None) -> Iterator[httpx2.Client]:
    document = alertmanager_document(webhook).replace("group_wait: 30s", "group_wait: 0s")
    (folder / "config.yaml").write_text(document)
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    flags = ["--config.file=config.yaml", "--storage.path=data", "--cluster.listen-address="]
    argv = [*with_its_data("alertmanager"), *flags, f"--web.listen-address={address}"]
    with subprocess.Popen(argv, cwd=folder) as process:
        try:
            wait_for(lambda: is_ready(f"http://{address}"), within_s=30, what="Alertmanager")
            with httpx2.Client(base_url=f"http://{address}", trust_env=False) as client:
                yield client
        finally:
            process.kill()


@pytest.mark.parametrize(
    ("status", "expected"), [(200, Status.OK), (403, Status.FAILED), (0, Status.NOT_CHECKED)]
)
def test_a_test_alert_is_sent_and_resolved(tmp_path, monkeypatch, status, expected):
    monkeypatch.setattr(alerts, "GROUP_WAIT", timedelta(0))
    poller, received = Poller(timeout=timedelta(minutes=1), show=print, pause_s=0.1), []
    with (
        fake_webhook(status, received) as url,
        alertmanager(tmp_path, url if status else None) as client,
    ):
        assert alerts.judge_alert(alerts.alert_names(client)).status is Status.FAILED
        seen = alerts.deliver(client, "verify-abc123", poller)
        assert alerts.judge_delivery(seen).status is expected
        assert any(b"VerificationTest" in body for body in received) is bool(status)
        wait_for(lambda: not alerts.alert_names(client), within_s=5, what="the alert resolved")


def test_the_certificate_of_the_guide_for_kind_is_trusted(tmp_path):
    """Since Python 3.13, the strict flag is the default."""
    [command] = re.findall(r"openssl req .*\n.*", COMMANDS.replace("trial.localhost", DOMAIN))
    (tmp_path / ".byoc").mkdir()
    subprocess.run(["bash", "-ec", command], cwd=tmp_path, check=True, capture_output=True)
    trust = trust_in(tmp_path / ".byoc" / "tls.crt")
    trust.verify_flags |= ssl.VERIFY_X509_STRICT
    with running_proxy(tmp_path) as proxy:
        for name in ("tls.crt", "tls.key"):
            (tmp_path / ".byoc" / name).replace(proxy.updater.certificates / name)
        proxy.give(addresses={})
        endpoint = Endpoint(host=f"a-private.{DOMAIN}", address=proxy.address, trust=trust)
        assert judge_certificate(shake_hands(endpoint, BALANCER)).status is Status.OK
