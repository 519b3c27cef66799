"""Pools of connections read their own rows, while the replicas of their service change."""

from __future__ import annotations

import ssl
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field

import clickhouse_driver
import httpx2
import pytest

from clickhouse_byoc.contract.ingress import MIGRATIONS
from tests.stack.checkout import Checkout
from tests.stack.clients import resolved
from tests.stack.operating import edit_service, rids, service, settle
from tests.stack.sql import password, service_address
from tests.waiting import wait_for

pytestmark = pytest.mark.timeout(1800)

NAME = "routed"
CONNECTIONS, ROWS = 8, 1000


@dataclass
class Pool:
    connections: list[Callable[[str], str]]
    rows: int = 0
    missed: list[int] = field(default_factory=list)
    replicas: set[str] = field(default_factory=set)
    slowest_s: float = 0

    def work(self, table: str, done: threading.Event) -> None:
        """Inserts on one connection, and counts all rows at once on the next."""
        while not done.is_set():
            writer, reader = (self.connections[(self.rows + n) % CONNECTIONS] for n in (0, 1))
            begun_s = time.monotonic()
            writer(f"INSERT INTO {table} VALUES ({self.rows})")
            answer = reader(f"SELECT concat(count(), ' ', getMacro('replica')) FROM {table}")
            count, replica = answer.split()
            self.slowest_s = max(self.slowest_s, time.monotonic() - begun_s)
            self.rows += 1
            self.replicas.add(replica)
            if int(count) != self.rows:
                self.missed.append(self.rows)


@contextmanager
def working_pools(stack: Checkout, rows: int) -> Iterator[dict[str, Pool]]:
    endpoints = service(stack, NAME)["status"]["endpoints"]
    (host,) = {each["host"] for each in endpoints if each["name"] == "ingress-https"}
    address, secret = resolved(host, stack.instance.kubelet_address), password(stack, NAME)
    inside = service_address(stack, NAME, NAME)
    authority = str(stack.state_dir / "pki" / "ca.crt")

    def https() -> Callable[[str], str]:
        trusted = ssl.create_default_context(cafile=authority)
        http = httpx2.Client(verify=trusted, auth=("default", secret), timeout=120, trust_env=False)
        opened.enter_context(http)

        def ask(statement: str) -> str:
            url, named = f"https://{address}:8443", {"sni_hostname": host}
            answer = http.post(url, content=statement, extensions=named)
            assert answer.is_success, answer.text
            return answer.text

        return ask

    def native(suffix: str = "") -> Callable[[str], str]:
        name = host.replace(".", f"{suffix}.", 1)
        return connection(address, secure=True, server_hostname=name, ca_certs=authority)

    def connection(to: str, **tls: object) -> Callable[[str], str]:
        client = clickhouse_driver.Client(to, password=secret, connect_timeout=30, **tls)
        opened.callback(client.disconnect)

        def ask(statement: str) -> str:
            try:
                answer = client.execute(statement)
            except EOFError, ConnectionError:  # closed between the driver's ping and the query
                answer = client.execute(statement)
            return "".join(row[0] for row in answer)

        return ask

    def http_inside() -> Callable[[str], str]:
        url, login = f"http://{inside}:8123", ("default", secret)
        http = httpx2.Client(base_url=url, auth=login, timeout=120, trust_env=False)
        opened.enter_context(http)

        def ask(statement: str) -> str:
            try:
                answer = http.post("/", content=statement)
            except httpx2.ReadError, httpx2.RemoteProtocolError:  # closed by the old replica
                answer = http.post("/", content=statement)
            if answer.status_code == httpx2.codes.SERVICE_UNAVAILABLE:  # the same, a moment later
                answer = http.post("/", content=statement)
            assert answer.is_success, answer.text
            return answer.text

        return ask

    with ExitStack() as opened, ThreadPoolExecutor(5) as threads:
        pools = {
            "https": Pool([https() for _ in range(CONNECTIONS)]),
            "native": Pool([native() for _ in range(CONNECTIONS)]),
            "migrations": Pool([native(MIGRATIONS) for _ in range(CONNECTIONS)]),
            "http_inside": Pool([http_inside() for _ in range(CONNECTIONS)]),
            "native_inside": Pool([connection(inside) for _ in range(CONNECTIONS)]),
        }
        for table in pools:
            pools["https"].connections[0](
                f"CREATE OR REPLACE TABLE {table} (id UInt32) ORDER BY id"
            )
        done = threading.Event()
        work = [threads.submit(pool.work, table, done) for table, pool in pools.items()]
        try:
            yield pools
            wait_for(
                lambda: any(w.done() for w in work) or all(p.rows >= rows for p in pools.values()),
                within_s=900,
                what="all rows are inserted",
            )
        finally:
            done.set()
        for each in work:
            each.result()


@pytest.fixture
def routed(stack: Checkout) -> Iterator[None]:
    """The warehouse is its own, so that no replica copies what other tests have left."""
    stack.byoc("warehouse", "create", NAME, "--delete-data", "--keeper", "1").ok()
    stack.byoc("service", "create", NAME, "--warehouse", NAME, "--replicas=2", "--memory=8").ok()
    yield
    stack.byoc("service", "delete", NAME, "--yes").ok()
    stack.byoc("warehouse", "delete", NAME, "--yes").ok()


@pytest.mark.usefixtures("routed")
def test_a_pool_misses_none_of_its_rows_through_a_resize(stack: Checkout) -> None:
    before = rids(stack, NAME)
    with working_pools(stack, ROWS) as pools:
        for routing in ("single", "client"):
            stack.byoc("service", "routing", NAME, routing).ok()
        assert rids(stack, NAME) == before
        edit_service(stack, NAME, memory={"gib": 12, "minGib": 12, "maxGib": 12})
        settle(stack, NAME, within_s=900)
    assert {name: pool.missed for name, pool in pools.items() if pool.missed} == {}
    assert all(pool.replicas & before and pool.replicas - before for pool in pools.values())
    assert pools["https"].replicas == pools["native"].replicas
    assert pools["http_inside"].replicas == pools["migrations"].replicas
