"""The storage gateway and Azurite without the rest of the local Azure. A fake gate has the accounts
and roles, and a fake Entra ID exchanges any assertion for a token of the client that is named."""

from __future__ import annotations

import asyncio
import base64
import os
import socket
import ssl
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import httpx2
from aiohttp import web

from clickhouse_byoc.clouds.azure import endpoints
from clickhouse_byoc.local import catalog
from clickhouse_byoc.local.azure.storage.gate import InvalidTokenError, Need
from clickhouse_byoc.local.azure.storage.gateway import serve_storage
from clickhouse_byoc.local.obtain import obtain
from clickhouse_byoc.local.pki import Authority

OWNER = "owner"
"""A client that may do everything."""
KEY = base64.b64encode(b"k" * 64).decode()
VERSION = "2025-01-05"


@dataclass
class FakeGate:
    children: dict[tuple[str, str], str] = field(default_factory=dict)
    with_keys: set[str] = field(default_factory=set)
    """Accounts that accept KEY."""
    with_soft_delete: set[str] = field(default_factory=set)
    grants: dict[tuple[str, str, str], Callable[[Need], bool]] = field(default_factory=dict)
    asked: list[tuple[str, Need, bool]] = field(default_factory=list)

    def create(self, bucket: str, kind: str = "blobServices/default/containers") -> None:
        account, name = bucket.split(".")
        self.children[account, f"{kind}/{name}"] = os.urandom(4).hex()

    def create_queue(self, queue: str) -> None:
        self.create(queue, "queueServices/default/queues")

    def grant(self, client: str, bucket: str, only: Callable[[Need], bool] = bool) -> None:
        account, name = bucket.split(".")
        self.grants[client, account, name] = only

    def grant_signing(self, client: str, *buckets: str) -> None:
        """The roles of a server."""
        for bucket in buckets:
            self.grant(client, bucket)
            self.grant(client, f"{bucket.partition('.')[0]}.default")

    def keeps_deleted(self, account: str) -> bool:
        return account in self.with_soft_delete

    def has_account(self, account: str) -> bool:
        return any(name == account for name, _ in self.children)

    def creation_of(self, account: str, child: str) -> str | None:
        return self.children.get((account, child))

    def key_of(self, account: str) -> str | None:
        return KEY if account in self.with_keys else None

    def allows(self, token: str, need: Need) -> bool:
        if not token.startswith("of-"):
            raise InvalidTokenError("Signature validation failed.")
        client = token.removeprefix("of-")
        only = self.grants.get((client, need.account, need.child.rpartition("/")[2]))
        allowed = client == OWNER or (only is not None and only(need))
        self.asked.append((client, need, allowed))
        return allowed


@dataclass(frozen=True, kw_only=True)
class Storage:
    gate: FakeGate
    url: str
    authority: str
    folder: Path

    @property
    def ca_file(self) -> Path:
        return self.folder / "ca.crt"

    def pod_environment(self, client: str) -> dict[str, str]:
        return {
            endpoints.BLOB: f"{self.url}/{{name}}",
            endpoints.QUEUE: f"{self.url}/{{name}}-queue",
            endpoints.AUTHORITY: f"{self.authority}/",
            "AZURE_CLIENT_ID": client,
            "AZURE_TENANT_ID": "11111111-1111-1111-1111-111111111111",
            "AZURE_FEDERATED_TOKEN_FILE": str(self.folder / "token"),
            "SSL_CERT_FILE": str(self.ca_file),
        }

    def http(self, client: str | None = OWNER) -> httpx2.Client:
        bearer = {} if client is None else {"Authorization": f"Bearer of-{client}"}
        return httpx2.Client(
            base_url=self.url,
            headers={"x-ms-version": VERSION, **bearer},
            verify=ssl.create_default_context(cafile=self.ca_file),
            trust_env=False,
            timeout=60,
        )


async def issue_fake_token(request: web.Request) -> web.Response:
    client = (await request.post())["client_id"]
    return web.json_response(
        {"token_type": "Bearer", "expires_in": 3600, "access_token": f"of-{client}"}
    )


@contextmanager
def storage(folder: Path, address: str = "127.0.0.1") -> Iterator[Storage]:
    tls, gate = write_certificates(folder, address), FakeGate()
    (folder / "token").write_text("assertion")
    azurite = obtain(catalog.AZURITE, os.environ, print).path
    port, entra_port = free_port(address), free_port(address)
    started: Future[None] = Future()
    stop = threading.Event()

    async def serve() -> None:
        entra = web.Application()
        entra.router.add_post("/{tenant}/oauth2/v2.0/token", issue_fake_token)
        runner = web.AppRunner(entra, shutdown_timeout=1)
        await runner.setup()
        try:
            await web.TCPSite(runner, address, entra_port, ssl_context=tls).start()
            async with serve_storage(
                gate, address=address, port=port, tls=tls, azurite=azurite, folder=folder
            ):
                started.set_result(None)
                await asyncio.to_thread(stop.wait)
        except Exception as error:
            started.set_exception(error)
        finally:
            await runner.cleanup()

    thread = threading.Thread(target=lambda: asyncio.run(serve()), daemon=True)
    thread.start()
    try:
        started.result(300)
        url, authority = (f"https://{address}:{each}" for each in (port, entra_port))
        yield Storage(gate=gate, url=url, authority=authority, folder=folder)
    finally:
        stop.set()
        thread.join(30)


def write_certificates(folder: Path, address: str) -> ssl.SSLContext:
    folder.mkdir(parents=True, exist_ok=True)
    authority = Authority.create()
    (folder / "ca.crt").write_text(authority.certificate_pem)
    (folder / "server.pem").write_text("".join(authority.issue_server("storage", [address])))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "server.pem")
    return tls


def free_port(address: str) -> int:
    with socket.socket() as probe:
        probe.bind((address, 0))
        return probe.getsockname()[1]
