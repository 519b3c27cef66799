"""A source outside the list of destinations is refused with the key."""

import socket
from ipaddress import IPv4Address, IPv4Network

import pytest

from clickhouse_byoc.contract.destinations import (
    FACT,
    KEY,
    Address,
    Destination,
    DestinationError,
    PortRange,
    check_advertised,
    check_source,
    destinations_fact,
)
from clickhouse_byoc.contract.objects import deployment_from
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.controller.host_names import find_addresses
from clickhouse_byoc.errors import InvalidRequestError

LISTED = (
    Destination(
        name="kafka", networks=(IPv4Network("10.8.0.0/24"),), ports=(PortRange(9092, 9094),)
    ),
    Destination(
        name="orders", networks=(IPv4Network("10.9.0.7/32"),), ports=(PortRange(5432, 5432),)
    ),
)
NAMES = {"b1.corp": ["10.8.0.1"], "b2.corp": ["10.8.0.2", "10.8.1.2"], "typo.corp": []}


def resolve(host: str) -> list[IPv4Address] | None:
    return list(map(IPv4Address, NAMES[host])) if host in NAMES else None


@pytest.mark.parametrize(
    "source",
    [
        "10.8.0.0:9092",
        "10.8.0.255:9094",
        "10.9.0.7:5432",
        "b1.corp:9093",
        "dns-is-down.corp:9092",
        "https://bucket.example.com/events/*.csv",
        "198.51.100.7:443",
    ],
)
def test_a_listed_source_is_accepted(source: str) -> None:
    check_source(LISTED, Address.parse(source), resolve)


@pytest.mark.parametrize(
    ("source", "words"),
    [
        ("10.8.0.1:9091", "has port 9091"),
        ("10.8.0.1:9095", "cidrs: [10.8.0.1/32], ports: [9095]"),
        ("10.8.1.0:9092", "only in 10.8.0.0/24"),
        ("10.8.0.1:5432", "only in 10.9.0.7/32"),
        ("http://b1.corp/file", "has port 80"),
        ("b2.corp:9092", "it is at 10.8.1.2"),
        ("typo.corp:9092", "private DNS zone"),
        ("[2001:db8::1]:443", "no IPv6"),
        ("169.254.169.254:443", "metadata service"),
    ],
)
def test_another_source_is_refused_with_the_key(source: str, words: str) -> None:
    with pytest.raises(DestinationError) as refused:
        check_source(LISTED, Address.parse(source), resolve)
    message = f"{refused.value.problem} {refused.value.remedy}"
    assert words in message
    assert KEY in message


def test_outside_the_cluster_only_the_port_of_a_name_counts() -> None:
    check_source(LISTED, Address("typo.corp", 9092))
    with pytest.raises(DestinationError, match="has port 3306"):
        check_source(LISTED, Address("b1.corp", 3306))


def test_an_advertised_broker_outside_the_list_is_refused() -> None:
    inside = "[thrd:b1.corp:9092/bootstrap]: b1.corp:9092/1: Disconnected at 12:30:45 (kafka.c:12)"
    outside = "sasl_ssl://b2.corp:9093/2: Connection setup timed out in state CONNECT"
    check_advertised(LISTED, inside, resolve)
    with pytest.raises(DestinationError, match=r"b2\.corp:9093") as refused:
        check_advertised(LISTED, f"{inside}\n{outside}", resolve)
    assert "advertised.listeners" in refused.value.remedy


@pytest.mark.parametrize(
    "text", ["", "db", ":5432", "db:0", "db:70000", "a b:1", "a:1,b:2", "pg://u:hunter2@db:x/y"]
)
def test_a_malformed_address_is_refused_without_its_text(text: str) -> None:
    with pytest.raises(InvalidRequestError) as refused:
        Address.parse(text)
    assert "hunter2" not in f"{refused.value.problem} {refused.value.remedy}"


def test_the_controller_reads_the_list_that_the_platform_wrote() -> None:
    assert deployment_from({FACT: destinations_fact(LISTED)}, ServerCloud()).destinations == LISTED
    assert deployment_from({}, ServerCloud()).destinations == ()


@pytest.mark.parametrize(("code", "expected"), [(socket.EAI_NONAME, ()), (socket.EAI_AGAIN, None)])
def test_a_failure_of_dns_is_not_taken_for_an_unknown_name(
    monkeypatch: pytest.MonkeyPatch, code: int, expected: object
) -> None:
    def fail(*_: object) -> None:
        raise socket.gaierror(code, "no answer")

    assert find_addresses("127.0.0.1") == (IPv4Address("127.0.0.1"),)
    monkeypatch.setattr(socket, "getaddrinfo", fail)
    assert find_addresses("b1.corp") == expected
