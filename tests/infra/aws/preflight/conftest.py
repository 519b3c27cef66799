"""moto in this process: every test has an account of its own, and runs in the VPC's peer."""

from collections.abc import Iterator
from ipaddress import IPv4Address

import pytest

from tests.moto_account import moto_account

PEER = IPv4Address("192.168.0.9")


@pytest.fixture(autouse=True)
def aws(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setattr("clickhouse_byoc.infra.aws.preflight.cluster.own_addresses", lambda: [PEER])
    with moto_account():
        yield


@pytest.fixture(autouse=True)
def registries(monkeypatch: pytest.MonkeyPatch) -> None:
    """None is asked here: tests/infra/images has one of its own."""
    monkeypatch.setattr("clickhouse_byoc.infra.aws.support.is_emulated", lambda environment: True)
