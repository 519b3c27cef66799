"""What happens to the clients that connect to the activator."""

from __future__ import annotations

import asyncio
import hashlib
import ipaddress
import random
import struct
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.contract.routing import HOLD_TIMEOUT
from clickhouse_byoc.controller.activator import identification
from clickhouse_byoc.controller.activator.listening_ports import REPLICA_PORTS, PortKind
from clickhouse_byoc.controller.activator.proxy_header import SIGNATURE
from tests.controller.activator.harness import (
    HOST,
    NATIVE,
    PORT,
    QUERY,
    QUICK,
    Activator,
    client_hello,
    run,
    start_activator,
)

NATIVE_PORT = PORT + 1
MYSQL_LOGIN = b"\x00\x01\x00\x01" + bytes(256)
"""With this length, it starts like a hello of the native protocol."""


async def until(activator: Activator, outcome: str, count: int = 1) -> None:
    while activator.ended(outcome) < count:
        await asyncio.sleep(0.005)


def test_a_client_wakes_the_service_and_gets_its_answer() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            assert await activator.say(QUERY) == QUERY
            assert await activator.say(NATIVE, NATIVE_PORT) == NATIVE
            assert activator.cluster.calls == [("main", "abc")]

    run(scenario)


@pytest.mark.parametrize(
    ("data", "kind"), [(MYSQL_LOGIN, PortKind.MYSQL), (NATIVE, PortKind.NATIVE)]
)
def test_mysql_and_native_clients_share_a_port(
    data: bytes, kind: PortKind, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            for other in set(REPLICA_PORTS) - {kind}:
                monkeypatch.delitem(REPLICA_PORTS, other)
            activator.cluster.show(mysql=True)
            reader, writer = await activator.connect(NATIVE_PORT)
            for byte in data:
                writer.write(bytes([byte]))
                await asyncio.sleep(0)
            assert await reader.readexactly(len(data)) == data
            writer.close()

    run(scenario)


def test_fifty_at_once_wake_it_once() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.refusals = 2
            said = [activator.say(QUERY) for _ in range(25)]
            said += [activator.say(NATIVE, NATIVE_PORT) for _ in range(25)]
            answers = await asyncio.gather(*said)
            assert answers == [QUERY] * 25 + [NATIVE] * 25
            assert activator.cluster.calls == [("main", "abc")]

    run(scenario)


def test_a_new_sleep_is_called_anew() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            await activator.say(QUERY)
            activator.cluster.show(sleep="def")
            await activator.say(QUERY)
            assert activator.cluster.calls == [("main", "abc"), ("main", "def")]

    run(scenario)


@pytest.mark.parametrize("port", [8443, 9440])
def test_tls_clients_are_told_apart_by_the_name_they_ask_for(port: int) -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show("reports", port=PORT + 2, sleep="xyz")
            hello = client_hello(HOST.replace("main", "reports"))
            assert await activator.say(hello, port) == hello
            assert activator.cluster.calls == [("reports", "xyz")]

    run(scenario)


@pytest.mark.parametrize("name", ["db.example.com", HOST, HOST.partition(".cluster")[0]])
def test_a_service_is_known_by_its_own_names_and_those_inside_the_cluster(name: str) -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show(hosts=["db.example.com"])
            hello = client_hello(name)
            assert await activator.say(hello, 8443) == hello

    run(scenario)


def test_a_service_without_tls_is_not_held_for_those_who_speak_it() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show(
                endpoints={"http": 8123, "native": 9000}, hosts=["db.example.com"]
            )
            for name in (HOST, "db.example.com"):
                assert await activator.say(client_hello(name), 8443) == b""
            await until(activator, "unknown_name", 2)
            assert activator.cluster.calls == []

    run(scenario)


NOBODY = {
    "nothing": (b"", PORT, "silent"),
    "a ping": (b"GET /ping HTTP/1.1\r\n\r\n", PORT, "probe"),
    "replicas status": (b"GET /replicas_status HTTP/1.1\r\n\r\n", PORT, "probe"),
    "garbage": (b"\x03\x00\x00\x13\x0e\xe0", PORT, "nonsense"),
    "http at the native port": (QUERY, NATIVE_PORT, "nonsense"),
    "a MySQL client, without the interface": (MYSQL_LOGIN, NATIVE_PORT, "nonsense"),
    "an unknown name": (client_hello("lake-other.clickhouse.svc"), 8443, "unknown_name"),
    "no name": (client_hello(None), 9440, "unknown_name"),
    "http at a TLS port": (QUERY, 8443, "nonsense"),
}


@pytest.mark.parametrize(("data", "port", "outcome"), NOBODY.values(), ids=NOBODY.keys())
def test_it_is_not_woken_by(data: bytes, port: int, outcome: str) -> None:
    async def scenario() -> None:
        async with start_activator(
            replace(QUICK, identify_timeout=timedelta(seconds=0.1))
        ) as activator:
            answer = await activator.say(data, port)
            assert answer.startswith(b"HTTP/1.1 503 ") if outcome == "probe" else answer == b""
            await until(activator, outcome)
            assert activator.cluster.calls == []

    run(scenario)


def moving(ago: timedelta) -> dict:
    since = (datetime.now(UTC) - ago).isoformat()
    move = {"routing": "client", "slots": ["r1"], "since": since}
    return {"routing": "client", "slots": ["r0"], "move": move}


@pytest.mark.parametrize("data", [QUERY, b"GET /ping HTTP/1.1\r\n\r\n"])
@pytest.mark.parametrize("slot", ["moves", "is down", "is not chosen"])
def test_a_client_of_an_awake_service_waits_for_its_replica(data: bytes, slot: str) -> None:
    async def scenario() -> None:
        placement = {
            "moves": moving(timedelta(0)),
            "is down": {"routing": "client", "slots": ["gone"]},
            "is not chosen": {"routing": "client"},
        }[slot]
        async with start_activator() as activator:
            cluster = activator.cluster
            cluster.show(sleep="", replicas=[cluster.replica], placement=placement)
            answer = asyncio.create_task(activator.say(data))
            assert not (await asyncio.wait([answer], timeout=0.3))[0]
            placed = {"routing": "client", "slots": ["r0"]}
            cluster.show(sleep="", replicas=[cluster.replica], placement=placed)
            assert (await answer, cluster.calls) == (data, [])

    run(scenario)


def test_a_move_that_the_controller_has_left_holds_no_client() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            cluster = activator.cluster
            cluster.show(sleep="", replicas=[cluster.replica], placement=moving(HOLD_TIMEOUT))
            assert await activator.say(QUERY) == QUERY

    run(scenario)


def test_a_port_scan_does_not_wake_it() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            for port in (PORT, NATIVE_PORT, 8443, 9440):
                _, writer = await activator.connect(port)
                writer.close()
            await until(activator, "silent", 4)
            assert activator.cluster.calls == []

    run(scenario)


def test_whoever_is_not_allowed_wakes_nobody() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show(allow=["127.251.250.0/24"])
            assert await activator.say(QUERY, source="127.251.249.1") == b""
            assert await activator.say(client_hello(HOST), 8443, source="127.251.249.1") == b""
            assert (activator.cluster.calls, activator.ended("not_allowed")) == ([], 2)
            assert await activator.say(QUERY, source="127.251.250.7") == QUERY

    run(scenario)


INGRESS, STRANGER = "127.251.248.9", "127.251.248.10"


@pytest.mark.parametrize("words", [QUERY, NATIVE], ids=["HTTP", "native"])
def test_the_ingress_has_looked_at_the_list_already(words: bytes) -> None:
    """What it passes on bears its own address, which the list does not know."""

    async def scenario() -> None:
        async with start_activator() as activator:
            activator.handler.directory.ingress = frozenset({INGRESS})
            activator.cluster.show(allow=["10.0.0.4/32"])
            port = PORT if words is QUERY else NATIVE_PORT
            assert await activator.say(words, port, source=STRANGER) == b""
            assert (activator.cluster.calls, activator.ended("not_allowed")) == ([], 1)
            activator.cluster.wakes = False
            held = asyncio.create_task(activator.say(words, port, source=INGRESS))
            while not activator.cluster.calls:
                await asyncio.sleep(0.005)
            activator.cluster.show(
                allow=["10.0.0.4/32"], sleep="", replicas=[activator.cluster.replica]
            )
            assert await held == words

    run(scenario)


def test_whoever_may_forward_ports_is_not_held_to_the_list(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show(allow=["10.0.0.4/32"])
            assert await activator.say(QUERY) == b""
            assert activator.ended("not_allowed") == 1
            # A forwarded connection arrives at the pod's localhost.
            monkeypatch.setattr(identification, "LOCALHOST", (activator.address,))
            activator.cluster.wakes = False
            held = asyncio.create_task(activator.say(QUERY))
            while not activator.cluster.calls:
                await asyncio.sleep(0.005)
            activator.cluster.show(
                allow=["10.0.0.4/32"], sleep="", replicas=[activator.cluster.replica]
            )
            assert await held == QUERY

    run(scenario)


def test_the_ingress_ends_tls_so_that_tls_is_not_from_its_clients() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.handler.directory.ingress = frozenset({INGRESS})
            activator.cluster.show(allow=["10.0.0.4/32"])
            assert await activator.say(client_hello(HOST), 8443, source=INGRESS) == b""
            assert (activator.cluster.calls, activator.ended("not_allowed")) == ([], 1)

    run(scenario)


def header(last: int) -> bytes:
    """A balancer's word that the client is 10.0.0.`last`."""
    addresses = bytes([10, 0, 0, last, 10, 9, 9, 9]) + b"\0" * 4
    return SIGNATURE + b"\x21\x11" + struct.pack(">H", 12) + addresses


LISTED = ["10.0.0.4/32"]
BALANCERS = (ipaddress.ip_network("127.251.250.0/24"),)
BALANCER, OTHER = "127.251.250.7", "127.251.249.1"
FORWARDED = QUERY.replace(b"Host: x", b"Host: x\r\nX-Forwarded-For: 10.0.0.4")
# (who connects, what it says, whose outcome)
SPOOFED = {
    "a header of somebody who is no balancer": (OTHER, header(4) + QUERY, PORT, "not_allowed"),
    "the same before TLS": (OTHER, header(4) + client_hello(HOST), 8443, "nonsense"),
    "a client's own header behind the balancer's": (
        BALANCER,
        header(5) + header(4) + QUERY,
        PORT,
        "not_allowed",
    ),
    "the same before TLS, by one who is listed": (
        BALANCER,
        header(4) + header(4) + client_hello(HOST),
        8443,
        "nonsense",
    ),
    "a balancer that says nothing": (BALANCER, QUERY, PORT, "nonsense"),
    "X-Forwarded-For from anywhere": (OTHER, FORWARDED, PORT, "not_allowed"),
    "X-Forwarded-For behind a balancer": (BALANCER, header(5) + FORWARDED, PORT, "not_allowed"),
    "a balancer itself, though it is listed": (BALANCER, header(5) + QUERY, PORT, "not_allowed"),
}


@pytest.mark.parametrize(
    ("source", "data", "port", "outcome"), SPOOFED.values(), ids=SPOOFED.keys()
)
def test_nobody_lends_himself_an_address(source: str, data: bytes, port: int, outcome: str) -> None:
    async def scenario() -> None:
        async with start_activator(balancers=BALANCERS) as activator:
            activator.cluster.show(allow=[*LISTED, f"{BALANCER}/32"])
            assert await activator.say(data, port, source=source) == b""
            await until(activator, outcome)
            assert (activator.cluster.calls, activator.requests) == ([], [])

    run(scenario)


@pytest.mark.parametrize(
    ("data", "port"), [(QUERY, PORT), (client_hello(HOST), 8443)], ids=["HTTP", "TLS"]
)
def test_a_balancers_client_who_is_listed_is_served(data: bytes, port: int) -> None:
    async def scenario() -> None:
        async with start_activator(balancers=BALANCERS) as activator:
            activator.cluster.show(allow=LISTED)
            assert await activator.say(header(4) + data, port, source=BALANCER) == data
            assert activator.requests == [data]

    run(scenario)


def test_behind_a_balancer_the_clients_own_address_counts() -> None:
    async def scenario() -> None:
        balancer = (ipaddress.ip_network("127.0.0.0/8"),)
        async with start_activator(balancers=balancer) as activator:
            activator.cluster.show(allow=["10.0.0.4/32"])
            assert await activator.say(header(5) + QUERY) == b""
            assert await activator.say(SIGNATURE + b"\x20\x00\x00\x00") == b""
            assert await activator.say(QUERY) == b""
            assert activator.cluster.calls == []
            assert await activator.say(header(4) + QUERY) == QUERY

    run(scenario)


def test_a_service_stopped_by_hand_refuses_at_once() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show(desired="Stopped")
            assert (await activator.say(QUERY)).startswith(b"HTTP/1.1 503 ")
            assert await activator.say(NATIVE, NATIVE_PORT) == b""
            assert activator.cluster.calls == []

    run(scenario)


def test_a_stop_by_hand_lets_held_clients_go() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.wakes = False
            held = asyncio.create_task(activator.say(NATIVE, NATIVE_PORT))
            while not activator.cluster.calls:
                await asyncio.sleep(0.005)
            activator.cluster.show(desired="Stopped")
            assert await held == b""

    run(scenario)


def test_a_wait_that_is_too_long_ends() -> None:
    async def scenario() -> None:
        async with start_activator(
            replace(QUICK, hold_timeout=timedelta(seconds=0.2))
        ) as activator:
            activator.cluster.wakes = False
            answer = await activator.say(QUERY)
            assert b"503 Service Unavailable" in answer
            assert b"Retry-After: 10\r\n" in answer
            assert await activator.say(client_hello(HOST), 8443) == b""
            assert activator.ended("timed_out") == 2

    run(scenario)


def test_no_more_are_held_than_allowed() -> None:
    async def scenario() -> None:
        async with start_activator(replace(QUICK, max_held=3)) as activator:
            activator.cluster.wakes = False
            held = [asyncio.create_task(activator.say(QUERY)) for _ in range(3)]
            while activator.handler.held < 3:
                await asyncio.sleep(0.005)
            assert (await activator.say(QUERY)).startswith(b"HTTP/1.1 503 ")
            activator.cluster.serve()
            assert await asyncio.gather(*held) == [QUERY] * 3

    run(scenario)


def test_of_a_held_client_only_so_much_is_read() -> None:
    async def scenario() -> None:
        limits = replace(QUICK, max_head_bytes=1000)
        async with start_activator(limits) as activator:
            activator.cluster.wakes = False
            body = random.Random(1).randbytes(3_000_000)
            reader, writer = await activator.connect()
            writer.write(QUERY + body)
            while not activator.cluster.calls:
                await asyncio.sleep(0.005)
            activator.cluster.serve()
            echoed = await reader.readexactly(len(QUERY + body))
            assert echoed == QUERY + body
            writer.close()

    run(scenario)


def test_a_client_that_left_asks_for_nothing() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.wakes = False
            _, writer = await activator.connect()
            writer.write(QUERY)
            while not activator.cluster.calls:
                await asyncio.sleep(0.005)
            writer.close()
            await until(activator, "client_left")
            activator.cluster.serve()
            assert await activator.say(NATIVE, NATIVE_PORT) == NATIVE
            assert activator.requests == [NATIVE]

    run(scenario)


def test_each_side_may_end_its_own_half() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            reader, writer = await activator.connect()
            writer.write(QUERY)
            assert await reader.readexactly(len(QUERY)) == QUERY
            writer.write(b"last words")
            writer.write_eof()
            assert await reader.read() == b"last words<end>"
            writer.close()

    run(scenario)


def test_many_bytes_keep_their_order_both_ways() -> None:
    async def scenario() -> None:
        data = random.Random(2).randbytes(8_000_000)
        async with start_activator() as activator:
            reader, writer = await activator.connect(NATIVE_PORT)
            writer.write(NATIVE + data)
            seen = hashlib.sha256()
            left = len(NATIVE) + len(data)
            while left:
                chunk = await reader.read(min(left, 100_000))
                seen.update(chunk)
                left -= len(chunk)
            assert seen.digest() == hashlib.sha256(NATIVE + data).digest()
            writer.close()

    run(scenario)


def test_a_replica_that_does_not_answer_is_passed_over() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show(
                sleep="", replicas=["127.251.255.254", activator.cluster.replica]
            )
            assert await activator.say(QUERY) == QUERY

    run(scenario)


def test_a_port_that_two_services_claim_leads_nowhere() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            activator.cluster.show("reports", sleep="xyz")
            assert await activator.say(QUERY) == b""
            assert activator.cluster.calls == []

    run(scenario)


def test_ports_follow_the_services() -> None:
    async def scenario() -> None:
        async with start_activator() as activator:
            assert activator.listeners.ports == {8443, 9440, PORT, NATIVE_PORT}
            for key in list(activator.handler.directory.targets):
                activator.handler.directory.drop(key)
            assert activator.listeners.ports == {8443, 9440}

    run(scenario)
