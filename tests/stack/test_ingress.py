"""Clients outside the cluster reach a service by its name, whoever created it."""

from __future__ import annotations

import asyncio
import json
import uuid
from collections.abc import Iterator
from typing import Any

import httpx2
import pytest
from lightkube.types import PatchType

from clickhouse_byoc.contract.names import SLEEP
from clickhouse_byoc.controller.kubernetes.client import RESOURCES, SERVICE
from clickhouse_byoc.local.pki import INGRESS_DOMAIN
from tests.stack.checkout import Checkout
from tests.stack.clients import Caller
from tests.stack.operating import settle, spreading
from tests.stack.sql import NAMESPACE
from tests.stack.visited_service import NAME, status, visitor
from tests.waiting import wait_for

__all__ = ["visitor"]


def patch(stack: Checkout, change: dict[str, Any]) -> None:
    stack.kube().patch(
        RESOURCES[SERVICE], NAME, change, namespace=NAMESPACE, patch_type=PatchType.MERGE
    )


def test_both_protocols_answer_by_name(visitor: Caller) -> None:
    assert visitor.name.endswith(INGRESS_DOMAIN)
    assert asyncio.run(visitor.http("SELECT 40 + 2")) == "42"
    assert asyncio.run(visitor.native()) == "pong"


@pytest.fixture
def spreading_primary(stack: Checkout) -> Iterator[None]:
    with spreading(stack, "primary"):
        yield
    settle(stack, "primary")


@pytest.mark.usefixtures("spreading_primary")
def test_sessions_keep_their_replica_and_schemas_are_translated(
    stack: Checkout, visitor: Caller
) -> None:
    """On the primary, which has two replicas."""
    name = visitor.name.replace(NAME, "primary")
    login = {"user": "default", "password": visitor.password}
    with httpx2.Client(verify=visitor.trusted, params=login, timeout=120, trust_env=False) as http:

        def ask(statement: str, session: int = 0) -> str:
            answer = http.post(
                f"https://{visitor.address}:8443",
                params={"session_id": f"session-{session}"},
                content=statement,
                extensions={"sni_hostname": name},
            )
            assert answer.is_success, answer.text
            return answer.text.strip()

        assert len({ask("SELECT displayName()", session) for session in range(24)}) == 2
        ask("CREATE DATABASE outside")
        for table in ("keys", "staged"):
            ask(f"CREATE TABLE outside.{table} (id UInt32) ENGINE = MergeTree ORDER BY id")
            ask(f"INSERT INTO outside.{table} SELECT * FROM numbers({len(table)})")
        assert {ask("EXISTS outside.staged", session) for session in range(24)} == {"1"}
        ask("DELETE FROM outside.staged WHERE id IN (SELECT id FROM outside.keys)")
        assert ask("SELECT count() FROM outside.staged") == "2"
        ask("DROP DATABASE outside SYNC")


def test_a_changed_allow_list_applies_at_once(stack: Checkout, visitor: Caller) -> None:
    def allow(*cidrs: str) -> None:
        patch(stack, {"spec": {"allowlist": [{"cidr": cidr} for cidr in cidrs]}})

    def refused() -> bool:
        try:
            asyncio.run(visitor.http("SELECT 1"))
        except ConnectionError as error:
            return "403" in str(error)
        return False

    allow("192.0.2.0/24")
    wait_for(refused, within_s=10, what="the client is refused")
    allow("127.0.0.0/8")
    wait_for(lambda: not refused(), within_s=10, what="the client is admitted again")


def test_a_sleeping_service_wakes_for_a_client(stack: Checkout, visitor: Caller) -> None:
    patch(stack, {"metadata": {"annotations": {SLEEP: uuid.uuid4().hex}}})
    wait_for(lambda: status(stack)["phase"] == "Idle", within_s=60, what="the service sleeps")
    assert asyncio.run(visitor.http("SELECT 40 + 2")) == "42"


def test_status_shows_the_ingress_as_ready(stack: Checkout) -> None:
    report = json.loads(stack.byoc("status", "--stack", stack.stack_name, "--json").ok().out)
    (ingress,) = [each for each in report["workloads"] if each["name"] == "ingress"]
    assert ingress["ready"] == ingress["wanted"] == 2
