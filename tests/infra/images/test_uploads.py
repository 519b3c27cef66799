"""Uploads to a registry that is stricter than the reference implementation, and that fails."""

from __future__ import annotations

import json
import socket
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest

from clickhouse_byoc.infra.images import copying
from clickhouse_byoc.infra.images.image import Settings
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.manifest import ImageError, digest_of
from clickhouse_byoc.infra.images.reference import parse
from clickhouse_byoc.infra.images.registry import Repository
from tests.infra.images.small_image import write_image

HANG_UP = 0


class FakeStrictRegistry(HTTPServer):
    """Wants a blob's media type, as zot does, and refuses bytes that an upload already has, as ECR
    does."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.faults: list[int] = []
        """Answers to the next uploads, after their bytes have arrived."""
        self.opened = 0
        self.used: set[str] = set()
        self.blobs: set[str] = set()


class Handler(BaseHTTPRequestHandler):
    server: FakeStrictRegistry

    def do_HEAD(self) -> None:
        self.answer(404)

    def do_POST(self) -> None:
        self.server.opened += 1
        self.answer(202, location=f"{self.path}{self.server.opened}")

    def do_PUT(self) -> None:
        content = self.rfile.read(int(self.headers["Content-Length"]))
        url = urlsplit(self.path)
        if self.headers["Content-Type"] != "application/octet-stream":
            return self.answer(415, "unsupported media type")
        if url.path in self.server.used:
            return self.answer(416, "the upload continues at another byte")
        self.server.used.add(url.path)
        if self.server.faults:
            return self.answer(self.server.faults.pop(0), "not now")
        assert parse_qs(url.query)["digest"] == [digest_of(content)]
        self.server.blobs.add(digest_of(content))
        return self.answer(201)

    def answer(self, status: int, message: str = "", location: str = "") -> None:
        if status == HANG_UP:
            self.connection.shutdown(socket.SHUT_RDWR)
            return
        body = json.dumps({"errors": [{"message": message}]}).encode() if message else b""
        self.send_response(status)
        self.send_header("Location", location)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture
def registry(monkeypatch: pytest.MonkeyPatch) -> Iterator[FakeStrictRegistry]:
    monkeypatch.setattr(copying, "PAUSES_S", (0, 0))
    with FakeStrictRegistry() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


def send(folder: Path, registry: FakeStrictRegistry) -> set[str]:
    """The digests of the blobs that were to be sent."""
    write_image(folder, folder.parent / "layout", name="some:1", settings=Settings())
    layout = Layout(folder.parent / "layout")
    image = layout.manifest("some:1")
    target = Repository(parse(f"127.0.0.1:{registry.server_port}/some"), {})
    copying.copy_blobs(layout, image, target)
    return set(copying.blobs(image))


@pytest.mark.parametrize("faults", [[], [HANG_UP], [503], [429, 401]], ids=str)
def test_a_broken_upload_starts_again_at_a_new_address(
    folder: Path, registry: FakeStrictRegistry, faults: list[int]
) -> None:
    registry.faults = [*faults]
    assert send(folder, registry) == registry.blobs
    assert registry.opened == len(registry.blobs) + len(faults)


@pytest.mark.parametrize(("status", "most_attempts"), [(403, 1), (503, 3)])
def test_an_upload_that_keeps_failing_ends_with_the_registrys_message(
    folder: Path, registry: FakeStrictRegistry, status: int, most_attempts: int
) -> None:
    registry.faults = [status] * 100
    with pytest.raises(ImageError, match="/some: not now"):
        send(folder, registry)
    assert most_attempts <= registry.opened <= 2 * most_attempts  # the image has two blobs
