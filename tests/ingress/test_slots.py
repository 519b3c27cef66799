"""The genuine proxy follows the controller's choice of replicas, on both ports."""

import socket
import ssl
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.contract.routing import HOLD_TIMEOUT, Move, Placement, Routing
from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.slots import FAILOVER_TIMEOUT
from tests.ingress.proxied_replicas import (
    addresses,
    proxy,  # noqa: F401 - a fixture
    replicas,  # noqa: F401 - a fixture
)
from tests.ingress.proxy import AUTHORITY, DOMAIN, Proxy, read_all, service
from tests.waiting import wait_for

A, B = "main", "reports"
"""Here they are two replicas of one service, whose cluster address leads to the first."""
PORTS = (8443, 9440)
CLIENTS = [f"127.0.0.{number}" for number in range(1, 13)]
ON_A, ON_B = (Placement(routing=Routing.SINGLE, slots=(rid,)) for rid in (A, B))
MOVING = replace(
    ON_A, move=Move(routing=Routing.SINGLE, slots=(B,), since=datetime(2026, 1, 1, tzinfo=UTC))
)


@pytest.fixture
def place(proxy, replicas):  # noqa: F811
    def give(placement: Placement, serving=(A, B), *, read_only=False) -> Proxy:
        proxy.updater.services.replicas = {
            rid: Replica(
                name=f"lake-main-{rid}",
                address=each.address,
                client_service="lake-main",
                warehouse="lake",
                serving=rid in serving,
            )
            for rid, each in replicas.items()
        }
        routed = replace(service("main"), placement=placement, read_only=read_only)
        proxy.give(routed, addresses=addresses(replicas))
        return proxy

    return give


def reached(ingress: Proxy, port: int, client: str = CLIENTS[0], name: str = "main") -> str:
    context = ssl.create_default_context(cadata=AUTHORITY.certificate_pem)
    plain = socket.create_connection((ingress.address, port), 20, (client, 0))
    with context.wrap_socket(plain, server_hostname=f"{name}.{DOMAIN}") as secure:
        session = secure.getsockname()[1]
        secure.sendall(
            b"GET /?session_id=%d HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n" % session
        )
        return read_all(secure).split()[-1]


def test_a_client_has_one_replica_on_both_ports_and_on_a_new_proxy(place) -> None:
    ingress = place(Placement(routing=Routing.CLIENT, slots=(A, B)))
    first = [reached(ingress, PORTS[0], client) for client in CLIENTS]
    assert set(first) == {A, B}
    ingress.crash()
    ingress.updater.one_pass()
    for port in PORTS:
        assert [reached(ingress, port, client) for client in CLIENTS] == first


def test_all_addresses_of_a_private_link_are_one_client(place) -> None:
    ingress = place(Placement(routing=Routing.CLIENT, slots=(A, B)))
    found = {reached(ingress, port, each, "main.vpce") for port in PORTS for each in CLIENTS}
    assert len(found) == 1


@pytest.mark.parametrize("query", ["", "?send_progress_in_http_headers=1"])
def test_an_idle_client_holds_no_connection_to_a_replica(place, replicas, query) -> None:  # noqa: F811
    """A replica that is going to sleep would wait for it, and so would the next query."""

    def ask() -> bytes:
        client.sendall(f"GET /keep{query} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
        answer = b""
        while b"http " not in answer:
            answer += client.recv(65536) or pytest.fail("The client's connection was closed.")
        return answer.split()[-1]

    with place(ON_A).connect(f"main.{DOMAIN}", PORTS[0]) as client:
        assert [ask(), ask()] == [A.encode()] * 2
        wait_for(lambda: not replicas[A].connections, within_s=20, what="the proxy to close it")
        assert ask() == A.encode()
        place(ON_B)
        assert ask() == B.encode()


@pytest.mark.parametrize("routing", Routing)
def test_migrations_use_the_first_slot_and_direct_the_cluster_address(place, routing) -> None:
    ingress = place(Placement(routing=routing, slots=(B, A)))
    assert {reached(ingress, PORTS[0], each, "main-migrations") for each in CLIENTS} == {B}
    assert {reached(ingress, port, each, "main-direct") for port in PORTS for each in CLIENTS} == {
        A
    }


def test_sessions_of_one_client_can_be_spread(place) -> None:
    ingress = place(replace(ON_B, routing=Routing.SPREAD))
    assert {reached(ingress, PORTS[0]) for _ in range(30)} == {A, B}


def test_clients_wait_for_the_end_of_a_move(place) -> None:
    ingress = place(MOVING)
    with ThreadPoolExecutor() as threads:
        held = [threads.submit(reached, ingress, port) for port in PORTS]
        assert not wait(held, timeout=0.5).done
        place(ON_B)
        assert [each.result() for each in held] == [B, B]


def let_pass(ingress: Proxy, timeout: timedelta) -> None:
    later_s = ingress.updater.slots.computed_s + timeout.seconds
    ingress.updater.slots.seconds = lambda: later_s
    ingress.updater.one_pass()


@pytest.mark.parametrize(
    ("placement", "serving", "read_only", "timeout", "expected"),
    [(MOVING, (A, B), False, HOLD_TIMEOUT, A), (ON_A, (B,), True, FAILOVER_TIMEOUT, B)],
)
def test_a_hold_ends_without_the_controller_where_that_is_safe(
    place, placement, serving, read_only, timeout, expected
) -> None:
    ingress = place(placement, serving, read_only=read_only)
    let_pass(ingress, timeout)
    assert {reached(ingress, port) for port in PORTS} == {expected}


def test_clients_that_can_write_are_refused_rather_than_sent_to_any_replica(place) -> None:
    def answer(port: int) -> bytes:
        with ingress.connect(f"main.{DOMAIN}", port) as client, suppress(OSError):
            client.settimeout(60)
            client.sendall(b"GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
            return client.recv(12)
        return b""

    ingress = place(ON_A, (B,))
    let_pass(ingress, HOLD_TIMEOUT)
    with ThreadPoolExecutor() as threads:
        assert list(threads.map(answer, PORTS)) == [b"HTTP/1.1 503", b""]
