"""The genuine proxy and the translator in front of servers with the product's configuration."""

from __future__ import annotations

import asyncio
import contextlib
import ssl
import threading
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import clickhouse_driver
import httpx2

from clickhouse_byoc.contract.ingress import MIGRATIONS, IngressFiles
from clickhouse_byoc.contract.ports import HTTPS_PORT, NATIVE_TLS_PORT
from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.translator.server import Translator
from tests.clickhouse.processes import DEFAULT_PASSWORD, QueryError, Server
from tests.clickhouse.product_warehouse import SERVICES
from tests.ingress.proxy import AUTHORITY, DOMAIN, Proxy, running_proxy, service

TRUSTED = ssl.create_default_context(cadata=AUTHORITY.certificate_pem)


@dataclass
class Connection:
    """One HTTPS connection."""

    http: httpx2.Client
    host: str

    def post(self, body=b"", headers=None, **parameters) -> httpx2.Response:
        return self.http.post(
            "/",
            content=body,
            params=parameters,
            headers=headers,
            extensions={"sni_hostname": self.host},
        )

    def __call__(self, statement: str, **parameters) -> str:
        answer = self.post(statement.encode(), **parameters)
        if not answer.is_success:
            raise QueryError(answer.text)
        return answer.text.strip()


@dataclass
class Ingress:
    proxy: Proxy
    servers: dict[str, Server]
    open: contextlib.ExitStack

    def connect(self, name="main", user="default", password=DEFAULT_PASSWORD) -> Connection:
        url = f"https://{self.proxy.address}:{HTTPS_PORT}"
        http = httpx2.Client(
            base_url=url,
            verify=TRUSTED,
            auth=(user, password),
            trust_env=False,
            timeout=120,
            limits=httpx2.Limits(keepalive_expiry=None),  # by default, it reconnects after 5 s
        )
        return Connection(self.open.enter_context(http), f"{name}.{DOMAIN}")

    def native(self, name=f"main{MIGRATIONS}", **options) -> clickhouse_driver.Client:
        client = clickhouse_driver.Client(
            self.proxy.address,
            port=NATIVE_TLS_PORT,
            secure=True,
            verify=False,
            server_hostname=f"{name}.{DOMAIN}",
            **{"password": DEFAULT_PASSWORD} | options,
        )
        self.open.callback(client.disconnect)
        return client

    def show(self, **changes: dict | None) -> None:
        """Tells the ingress of the replicas. None stands for one without a pod. The address of a
        service leads to its first replica."""
        self.proxy.updater.services.replicas = {
            rid: replace(
                Replica(
                    name=SERVICES[rid].replica_name(rid),
                    address=server.address,
                    client_service=SERVICES[rid].full_name,
                    warehouse="lake",
                    serving=True,
                ),
                **changes.get(rid, {}),
            )
            for rid, server in self.servers.items()
            if changes.get(rid, {}) is not None
        }
        addresses = {SERVICES[r].full_name: s.address for r, s in reversed(self.servers.items())}
        self.proxy.give(service("main"), service("writer"), addresses=addresses)


@contextlib.contextmanager
def running_translator(files: IngressFiles) -> Iterator[None]:
    started, stopping = threading.Event(), threading.Event()

    async def serve() -> None:
        translator = Translator(files)
        await translator.start()
        started.set()
        await asyncio.to_thread(stopping.wait)
        for server in translator.servers:
            server.close()

    thread = threading.Thread(target=asyncio.run, args=(serve(),))
    thread.start()
    try:
        assert started.wait(30)
        yield
    finally:
        stopping.set()
        thread.join()


@contextlib.contextmanager
def running_ingress(folder: Path, servers: dict[str, Server]) -> Iterator[Ingress]:
    with (
        running_proxy(folder) as proxy,
        running_translator(proxy.files),
        contextlib.ExitStack() as connections,
    ):
        proxy.renew(f"*.{DOMAIN}")
        ingress = Ingress(proxy, servers, connections)
        ingress.show()
        yield ingress
