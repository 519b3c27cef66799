"""Of two controllers one acts, against a genuine API server."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from dataclasses import dataclass

import pytest
from lightkube import Client, KubeConfig
from lightkube.core.exceptions import ApiError
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.resources.core_v1 import Namespace

from clickhouse_byoc.contract.names import SYSTEM_NAMESPACE
from clickhouse_byoc.controller.kubernetes.lease import (
    LEASE,
    LEASE_DURATION,
    NAME,
    RENEW_DEADLINE,
    Lease,
)
from tests.kube_api import KubeApi

pytestmark = pytest.mark.cluster
NUMBERS = itertools.count(1)


@dataclass
class Clock:
    now_s: float = 1000.0

    def __call__(self) -> float:
        return self.now_s


@pytest.fixture
def client(kube_api: KubeApi) -> Iterator[Client]:
    client = Client(config=KubeConfig.from_file(kube_api.kubeconfig))
    try:
        client.create(Namespace(metadata=ObjectMeta(name=SYSTEM_NAMESPACE)))
    except ApiError as error:
        assert error.status.code == 409
    yield client
    client.delete(LEASE, NAME, namespace=SYSTEM_NAMESPACE)


@pytest.fixture
def clock() -> Clock:
    return Clock()


def test_the_second_waits_until_the_first_renews_no_more(client: Client, clock: Clock) -> None:
    first, second = Lease(client, "pod-a", clock), Lease(client, "pod-b", clock)
    assert first.attempt()
    assert not second.attempt()
    clock.now_s += LEASE_DURATION.total_seconds() - 1
    assert not second.attempt()
    assert not first.is_held, "it stops before another may begin"
    clock.now_s += 1
    assert second.attempt()
    assert not first.attempt()
    assert second.is_held
    assert not first.is_held


def test_a_renewed_lease_is_never_free(client: Client, clock: Clock) -> None:
    first, second = Lease(client, "pod-a", clock), Lease(client, "pod-b", clock)
    for _ in range(4):
        assert first.attempt()
        assert not second.attempt()
        clock.now_s += RENEW_DEADLINE.total_seconds()


def test_a_released_lease_and_that_of_the_same_pod_are_taken_at_once(
    client: Client, clock: Clock
) -> None:
    first = Lease(client, "pod-a", clock)
    assert first.attempt()
    assert Lease(client, "pod-a", clock).attempt(), "its container started again"
    first.release()
    assert not first.is_held
    second = Lease(client, "pod-b", clock)
    assert second.attempt()
    found = client.get(LEASE, NAME, namespace=SYSTEM_NAMESPACE)
    assert found["spec"]["holderIdentity"] == "pod-b"
