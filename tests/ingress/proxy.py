"""The genuine proxy with the product's configuration, on loopback addresses."""

from __future__ import annotations

import os
import signal
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import httpx2
import psutil
from prometheus_client import CollectorRegistry

from clickhouse_byoc.components.kubernetes.platform.proxy_config import FixedRoute, ProxyConfig
from clickhouse_byoc.contract.ingress import IngressFiles
from clickhouse_byoc.contract.ports import HTTP_PORT, INGRESS_HEALTH_PORT, TCP_PORT
from clickhouse_byoc.ingress.host_names import HostNames
from clickhouse_byoc.ingress.metrics import Metrics
from clickhouse_byoc.ingress.placeholder import write_placeholder
from clickhouse_byoc.ingress.routes import RoutedService, address_prefixes
from clickhouse_byoc.ingress.runtime_api import RuntimeApi
from clickhouse_byoc.ingress.services import Services
from clickhouse_byoc.ingress.updater import Updater
from clickhouse_byoc.local.debian import libraries_beside
from clickhouse_byoc.local.pki import Authority
from tests.programs import program

DOMAIN = "db.example.com"
LINK_DOMAIN = f"vpce.{DOMAIN}"
NAMES = HostNames(
    patterns=(
        f"{{service}}.{DOMAIN}",
        f"{{service}}-private.{DOMAIN}",
        f"{{service}}.{LINK_DOMAIN}",
    ),
    fixed={"legacy.example.org": "lake-main"},
)
AUTHORITY = Authority.create()


def free_address() -> str:
    """Of its own for each proxy, so that tests in several processes do not meet."""
    pid = os.getpid()
    return f"127.{200 + pid % 50}.{pid // 50 % 250}.{pid // 12500 % 250 + 1}"


@dataclass
class Proxy:
    address: str
    files: IngressFiles
    updater: Updater
    start: Callable[[], subprocess.Popen[bytes]]
    process: subprocess.Popen[bytes]

    def crash(self) -> None:
        """The kubelet starts it again."""
        self.process.kill()
        self.process.wait()
        self.process = self.start()

    def give(self, *services: RoutedService, addresses: dict[str, str]) -> None:
        """As if these were all services in the cluster."""
        self.updater.services.routed = {service.name: service for service in services}
        self.updater.services.addresses = addresses
        self.updater.services.changed.set()
        self.updater.one_pass()

    def renew(self, *names: str) -> None:
        chain, key = AUTHORITY.issue_server("ingress", list(names))
        (self.updater.certificates / "tls.crt").write_text(chain)
        (self.updater.certificates / "tls.key").write_text(key)
        self.updater.one_pass()

    def connect(self, name: str, port: int, header: bytes = b"") -> ssl.SSLSocket:
        """The client checks the certificate."""
        context = ssl.create_default_context(cadata=AUTHORITY.certificate_pem)
        plain = socket.create_connection((self.address, port), timeout=10)
        plain.sendall(header)
        return context.wrap_socket(plain, server_hostname=name)

    def get(self, name: str, header: bytes = b"") -> str:
        """The whole answer on the HTTPS port."""
        with self.connect(name, 8443, header) as client:
            client.sendall(f"GET / HTTP/1.1\r\nHost: {name}\r\nConnection: close\r\n\r\n".encode())
            return read_all(client)

    @property
    def is_ready(self) -> bool:
        page = f"http://{self.address}:{INGRESS_HEALTH_PORT}/ping"
        return httpx2.get(page, trust_env=False).status_code == httpx2.codes.OK

    @property
    def memory_mib(self) -> float:
        return float(psutil.Process(self.process.pid).memory_info().rss / 2**20)

    def stop_gracefully(self) -> None:
        self.process.send_signal(signal.SIGUSR1)


def read_all(client: socket.socket) -> str:
    answer = b""
    while part := client.recv(65536):
        answer += part
    return answer.decode()


@contextmanager
def running_proxy(
    folder: Path,
    proxy_protocol_from: tuple[str, ...] = (),
    metrics: FixedRoute | None = None,
    *,
    mysql: bool = False,
    name_server: str = "127.0.0.1:1",
) -> Iterator[Proxy]:
    """Started and without services: its first answer comes after `give`."""
    files = IngressFiles(config=str(folder), run=str(folder), translator=str(folder))
    config = ProxyConfig(
        files=files,
        proxy_protocol_from=proxy_protocol_from,
        metrics=metrics,
        mysql=mysql,
        private_link_domain=LINK_DOMAIN,
    )
    for path, text in config.files_by_path().items():
        Path(path).write_text(text.replace("parse-resolv-conf", f"nameserver own {name_server}"))
    if mysql:
        write_placeholder(files)
    address = free_address()
    haproxy = program("haproxy")
    env = {**os.environ, **libraries_beside(haproxy), "LISTEN_ADDRESS": address}

    def start() -> subprocess.Popen[bytes]:
        Path(files.runtime_socket).unlink(missing_ok=True)
        with (folder / "log").open("ab") as log:
            process = subprocess.Popen(
                [haproxy, "-db", "-f", files.proxy_config], env=env, stdout=log, stderr=log
            )
        wait_for(Path(files.runtime_socket), process, folder / "log")
        return process

    proxy = Proxy(
        address=address,
        files=files,
        updater=updater(files, folder),
        start=start,
        process=start(),
    )
    try:
        yield proxy
    finally:
        proxy.process.kill()
        proxy.process.wait()


def updater(files: IngressFiles, folder: Path) -> Updater:
    """Its services are given by the tests, not read from a cluster."""
    services = Services(httpx2.Client(), "clickhouse")
    for informer in services.informers:
        informer.synced.set()
    return Updater(
        services=services,
        names=NAMES,
        proxy=RuntimeApi(files),
        certificates=folder,
        metrics=Metrics(CollectorRegistry()),
    )


def wait_for(socket_file: Path, process: subprocess.Popen[bytes], log: Path) -> None:
    deadline_s = time.monotonic() + 20
    while not socket_file.exists():
        assert process.poll() is None, log.read_text()
        assert time.monotonic() < deadline_s, log.read_text()
        time.sleep(0.02)


def service(name: str, *allowlist: str, mysql: bool = False) -> RoutedService:
    admitted = tuple(begin for cidr in allowlist for begin in address_prefixes(cidr))
    return RoutedService(
        name=name, client_service=f"lake-{name}", admitted=admitted or ("",), mysql=mysql
    )


class Replica:
    """Answers on the ports of a server with its name, and keeps one query running until told."""

    def __init__(self, name: str, address: str) -> None:
        self.name = name
        self.address = address
        self.connections: set[socket.socket] = set()
        self.finish = threading.Event()
        self.running = threading.Semaphore(0)
        self.servers = [socket.create_server((address, port)) for port in (HTTP_PORT, TCP_PORT)]
        for server, answer in zip(self.servers, (self.http, self.native), strict=True):
            threading.Thread(target=self.accept, args=(server, answer), daemon=True).start()

    def accept(self, server: socket.socket, answer) -> None:  # type: ignore[no-untyped-def]
        while True:
            try:
                client, _ = server.accept()
            except OSError:
                return
            threading.Thread(target=answer, args=(client,), daemon=True).start()

    def http(self, client: socket.socket) -> None:
        """Like ClickHouse, it keeps the connection for further requests if the path is /keep."""
        body = f"http {self.name}"
        answer = f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()
        self.connections.add(client)
        with client, suppress(ConnectionError):
            while request := client.recv(65536):
                client.sendall(answer)
                if not request.startswith(b"GET /keep"):
                    break
        self.connections.remove(client)

    def native(self, client: socket.socket) -> None:
        with client, suppress(ConnectionError):  # a client of a proxy that was killed
            asked = client.recv(65536)
            if asked == b"long query":
                self.running.release()
                self.finish.wait(60)
            client.sendall(f"native {self.name}".encode())

    def close(self) -> None:
        self.finish.set()
        for server in self.servers:
            server.shutdown(socket.SHUT_RDWR)
            server.close()
