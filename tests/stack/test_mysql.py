"""The switch of the MySQL interface, from the command to a client of the load balancer."""

from __future__ import annotations

import json
import socket
import ssl
from collections.abc import Iterator

import pymysql
import pytest

from clickhouse_byoc.contract.ports import MYSQL_TLS_PORT
from clickhouse_byoc.controller.kubernetes.client import RESOURCES, SERVICE
from clickhouse_byoc.local.clickhouse.engine import Engine, EngineKind
from clickhouse_byoc.local.pki import INGRESS_DOMAIN
from tests.ingress.mysql_client import ask
from tests.stack.checkout import Checkout
from tests.stack.clients import resolved
from tests.stack.sql import NAMESPACE, WAREHOUSE, password
from tests.waiting import wait_for

NAME = "tableau"
HOST = f"{NAME}-private.{INGRESS_DOMAIN}"


@pytest.fixture
def service(stack: Checkout) -> Iterator[None]:
    small = ("--read-only", "--replicas", "1", "--memory", "8", "--idle-after", "1440")
    stack.byoc("service", "create", NAME, "--warehouse", WAREHOUSE, *small).ok()
    yield
    stack.byoc("service", "delete", NAME, "--yes").ok()


def status(stack: Checkout) -> dict:
    return dict(stack.kube().get(RESOURCES[SERVICE], NAME, namespace=NAMESPACE)["status"])


def answer(stack: Checkout) -> str:
    """The user as the server knows it, or the error."""
    trusted = ssl.create_default_context(cafile=stack.state_dir / "pki" / "ca.crt")
    login = {"user": f"mysql4{NAME}", "password": password(stack), "ssl": trusted}
    client = pymysql.connect(host=HOST, read_timeout=3, defer_connect=True, **login)
    address = resolved(HOST, stack.instance.kubelet_address)
    try:
        client.connect(socket.create_connection((address, MYSQL_TLS_PORT), timeout=10))
        with client:
            return ask(client, "SELECT currentUser()")
    except pymysql.OperationalError as error:
        return str(error)


@pytest.mark.usefixtures("service")
def test_a_login_wakes_the_service_while_the_interface_is_on(
    stack: Checkout, clickhouse_engine: Engine
) -> None:
    """Only a genuine server answers: the embedded engine has no MySQL listener."""
    wait_for(lambda: "is off" in answer(stack), within_s=20, what="a refusal")
    replicas = [each["rid"] for each in status(stack)["replicas"]]
    shown = json.loads(stack.byoc("service", "mysql", NAME, "on", "--json").ok().out)
    assert {"name": "ingress-mysql", "host": HOST, "port": 3306} in shown["endpoints"]
    stack.byoc("service", "sleep", NAME).ok()

    def is_woken() -> bool:
        answer(stack)
        return status(stack)["phase"] == "Running"

    assert status(stack)["phase"] == "Idle"
    wait_for(is_woken, within_s=60, what="a login wakes the service")
    if clickhouse_engine.kind is EngineKind.GENUINE:
        wait_for(lambda: answer(stack) == f"mysql4{NAME}", within_s=30, what="an answer")

    stack.byoc("service", "mysql", NAME, "off").ok()
    wait_for(lambda: "is off" in answer(stack), within_s=20, what="a refusal")
    assert [each["rid"] for each in status(stack)["replicas"]] == replicas
