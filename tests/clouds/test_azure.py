"""What is particular to Azure and needs no Azurite; tests/local/azure has the rest."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl

import pytest

from clickhouse_byoc.clouds.azure import endpoints, identity
from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.azure.identity import Credential, CredentialError, access_token
from clickhouse_byoc.clouds.azure.rest import Api, AzureCallError
from clickhouse_byoc.clouds.azure.servers import SERVERS
from clickhouse_byoc.clouds.data_bucket import ListedObject
from clickhouse_byoc.collector.comparison import Comparison, Rules
from clickhouse_byoc.collector.layout import Layout
from clickhouse_byoc.collector.manifests import collector_pod
from clickhouse_byoc.collector.plan import ListOrder, Volume
from clickhouse_byoc.components.kubernetes.monitoring.alerts import ALERTS
from clickhouse_byoc.contract.server_cloud import StorageType
from clickhouse_byoc.contract.storage_events import translate_events
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.controller.collection.observation import WarehouseObjects, without_earlier
from clickhouse_byoc.panels.boards import BOARDS
from clickhouse_byoc.warehouses.admission import Refusal, admit
from clickhouse_byoc.warehouses.manifests.replica import replica_manifests
from clickhouse_byoc.warehouses.manifests.seed import SourcePod, packer
from clickhouse_byoc.warehouses.pipes.failures import is_fault_of_file
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN

AZURE = replace(
    DEPLOYMENT, data_bucket="acmedata.data", backup_bucket="acmebkup.backup", server_cloud=SERVERS
)
IN_BUCKET = replace(LAKE, disk=Disk.OBJECT_STORAGE)
TOKEN = (200, json.dumps({"access_token": "token", "expires_in": 3600}))


@dataclass
class FakeService:
    """Gives the prepared answers in their order."""

    url: str = ""
    answers: list[tuple[int, str]] = field(default_factory=list)
    requests: list[tuple[str, str]] = field(default_factory=list)


@pytest.fixture
def service(monkeypatch: pytest.MonkeyPatch) -> Iterator[FakeService]:
    fake = FakeService()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            fake.requests.append((self.path, body.decode()))
            status, text = fake.answers.pop(0)
            self.send_response(status)
            self.end_headers()
            self.wfile.write(text.encode())

        do_POST = do_GET  # noqa: N815 - the name is the library's

        def log_message(self, *arguments: object) -> None: ...

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        fake.url = f"http://127.0.0.1:{server.server_port}"
        monkeypatch.setenv(endpoints.BLOB, f"{fake.url}/{{name}}")
        monkeypatch.setattr(identity, "PAUSES_S", (0,))
        yield fake
        server.shutdown()


def login(service: FakeService, **more: str) -> dict[str, str]:
    names = {"AZURE_TENANT_ID": "acme", "AZURE_CLIENT_ID": "pod"}
    return {endpoints.AUTHORITY: service.url, **names, **more}


def test_a_token_is_renewed_with_the_current_file(service: FakeService, tmp_path: Path) -> None:
    file, moments = tmp_path / "token", [datetime.now(UTC)]
    environment = login(service, AZURE_FEDERATED_TOKEN_FILE=str(file))
    token = Credential("scope", "opener", environment=environment, clock=lambda: moments[-1])
    service.answers += [(503, ""), TOKEN, TOKEN]
    for minutes in (0, 50, 57):
        file.write_text(f"assertion-{minutes}")
        moments.append(moments[0] + timedelta(minutes=minutes))
        assert token() == "token"
    forms = [dict(parse_qsl(body)) for _, body in service.requests[1:]]
    sent = [(form["client_id"], form["client_assertion"]) for form in forms]
    assert sent == [("opener", "assertion-0"), ("opener", "assertion-57")]


def test_github_is_asked_for_a_token_for_entra_id(service: FakeService) -> None:
    service.answers += [(200, '{"value": "of-github"}'), TOKEN]
    github = {"ACTIONS_ID_TOKEN_REQUEST_URL": f"{service.url}/id?v=2"}
    access_token("scope", login(service, **github, ACTIONS_ID_TOKEN_REQUEST_TOKEN="job"))
    (asked, _), (_, form) = service.requests
    assert asked == "/id?v=2&audience=api%3A%2F%2FAzureADTokenExchange"
    assert "client_assertion=of-github" in form


def test_a_refusal_has_the_reason_and_no_secret(service: FakeService) -> None:
    service.answers.append((401, json.dumps({"error_description": "AADSTS7000215: No.\r\nTrace"})))
    with pytest.raises(CredentialError, match=r"401 AADSTS7000215: No\.$") as refusal:
        access_token("scope", login(service, ARM_CLIENT_SECRET="hunter2"))
    assert "hunter2" not in str(refusal.value)


def test_az_is_the_last_source(tmp_path: Path) -> None:
    fake_az = tmp_path / "az"
    fake_az.write_text('#!/bin/sh\necho "{\\"accessToken\\": \\"$4 $5\\", \\"expires_on\\": 60}"\n')
    fake_az.chmod(0o755)
    found = access_token("s", {"PATH": str(tmp_path)}, tenant="acme")
    assert found == ("--scope=s --tenant=acme", datetime.fromtimestamp(60, UTC))
    with pytest.raises(CredentialError, match="no credentials"):
        access_token("s", {"PATH": str(tmp_path), "ARM_USE_CLI": "false"})


CONTAINER = Container("acme.data", Api(token=lambda: "token", pauses_s=(0, 0)))


def page(marker: str, *names: str) -> tuple[int, str]:
    modified = "<Last-Modified>Tue, 29 Dec 2026 12:00:00 GMT</Last-Modified>"
    properties = f"<Properties><Content-Length>1</Content-Length>{modified}</Properties>"
    blobs = "".join(f"<Blob><Name>{name}</Name>{properties}</Blob>" for name in names)
    content = f"<Blobs>{blobs}</Blobs><NextMarker>{marker}</NextMarker>"
    return 200, f"<EnumerationResults>{content}</EnumerationResults>"


def test_a_listing_goes_on_after_throttling_and_an_empty_page(service: FakeService) -> None:
    service.answers += [page("1", "a"), (503, ""), (500, ""), page("2"), (429, ""), page("", "b")]
    assert [each.key for each in CONTAINER.listing("")] == ["a", "b"]
    service.answers.append((200, "<html/>"))
    with pytest.raises(AzureCallError, match="not EnumerationResults"):
        list(CONTAINER.listing(""))


def batch(*statuses: int) -> tuple[int, str]:
    parts = (f"Content-ID: {n}\r\n\r\nHTTP/1.1 {each} Text\r\n" for n, each in enumerate(statuses))
    return 202, "".join(parts)


def test_only_the_throttled_deletions_of_a_batch_are_repeated(service: FakeService) -> None:
    service.answers += [batch(202, 503, 404), batch(202)]
    CONTAINER.delete(["a", "b", "c"])
    assert [body.count("DELETE /acme/data/") for _, body in service.requests] == [3, 1]
    assert "/b HTTP" in service.requests[1][1]
    for answers, status in (([batch(403)], "403"), ([batch()] * 3, "no answer")):
        service.answers += answers
        with pytest.raises(AzureCallError, match=f"a: .*{status}"):
            CONTAINER.delete(["a"])


def test_every_pod_has_the_identity_but_no_server_has() -> None:
    replica: Any = replica_manifests(AZURE, IN_BUCKET, MAIN, "a")[-1]["spec"]["template"]
    source = SourcePod(rid="a", name="a", node="node", address="192.0.2.1")
    volume = Volume(claim="data-a-0", uid="1", replica="a", node="", rest="")
    others = (
        packer(AZURE, IN_BUCKET, MAIN, "b", source),
        collector_pod(AZURE, IN_BUCKET, ListOrder(volume=volume, name="a")),
    )
    for pod in (replica, *others):
        assert pod["metadata"]["labels"]["azure.workload.identity/use"] == "true"
    [server] = replica["spec"]["containers"]
    skipped = replica["metadata"]["annotations"]["azure.workload.identity/skip-containers"]
    assert skipped == server["name"]


@pytest.mark.parametrize("bucket", ["acme-data", "acme.1data", "acme.data.more"])
def test_a_bucket_with_which_no_server_would_start_is_refused(bucket: str) -> None:
    verdict = admit(MAIN, replace(IN_BUCKET, data_bucket=bucket), AZURE, [])
    assert verdict.refusal is Refusal.INVALID_BUCKET


def test_dots_in_a_path_and_old_releases_are_refused() -> None:
    assert SERVERS.storage.why_invalid("acme.backups", "a/../b/")
    assert not SERVERS.storage.why_invalid("acme.backups", "a.b/c/")
    images = (f"clickhouse/clickhouse-server:{version}" for version in ("26.7.1.1", "26.8.1.1"))
    verdicts = (admit(MAIN, IN_BUCKET, replace(AZURE, image_server=each), []) for each in images)
    assert [each.refusal for each in verdicts] == [Refusal.NO_ENGINE, None]


def test_no_alert_or_panel_reads_a_counter_of_s3() -> None:
    lines = (line for board in BOARDS for panel in board.panels for line in panel.lines)
    text = " ".join(each.expression for each in (*ALERTS, *lines))
    assert "S3" in text
    assert "S3" not in translate_events(text, StorageType.BLOB)


def test_a_pipe_gives_up_no_file_because_blob_storage_failed() -> None:
    error = "Azure::Storage::StorageException: 503 Busy (in file/uri a.csv). (STD_EXCEPTION)"
    assert not is_fault_of_file(error)
    assert is_fault_of_file("Bad row: (in file/uri a.csv). (INCORRECT_DATA)")


def test_an_object_of_an_unknown_writer_stays_for_a_week() -> None:
    layout, now = Layout(prefix="lake", relative_keys=True), datetime.now(UTC)
    comparison = Comparison(layout=layout, rules=Rules(), replicas=["a"], started_at=now, now=now)
    ages = {"a" * 32: 6, "b" * 32: 8, "notes.txt": 8}
    listing = [
        ListedObject(key=layout.data + name, size_bytes=1, written_at=now - timedelta(days=days))
        for name, days in ages.items()
    ]
    last = [(each.key, "unreferenced", (now - timedelta(days=2)).isoformat()) for each in listing]
    due = [each.key for each in comparison.findings(listing, [], last) if each.due]
    assert due == [layout.data + "b" * 32]


def test_only_an_unused_volume_of_an_earlier_warehouse_is_ignored() -> None:
    days = {"earlier": (1, ""), "used": (1, "a"), "retained": (2, "")}
    volumes = [
        Volume(claim=name, uid=name, replica=rid, node="", rest="")
        for name, (_, rid) in days.items()
    ]
    claims = {
        name: {"metadata": {"creationTimestamp": f"2026-12-0{day}T00:00:00Z"}}
        for name, (day, _) in days.items()
    }
    objects = WarehouseObjects(services={}, sets={}, pods={}, claims=claims)
    kept = without_earlier(volumes, objects, datetime(2026, 12, 2, tzinfo=UTC))
    assert [each.claim for each in kept] == ["used", "retained"]
