"""Two server processes on one PostgreSQL database. A server or the database keeps crashing."""

from __future__ import annotations

import os
import signal
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

import httpx2
import pytest
import yaml
from sqlalchemy import text
from sqlalchemy.exc import OperationalError

from clickhouse_byoc.server.administration import create_organization
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.identity.bootstrap import NewOrganization
from tests.server.conftest import PASSWORD
from tests.server.postgres import new_database
from tests.server.server_process import Server, free_ports
from tests.waiting import wait_for

KILLS = 3


@pytest.fixture
def database(postgres: str) -> Iterator[Database]:
    found = new_database(postgres)
    yield found
    found.close()


@contextmanager
def running(folder: Path, database: Database, count: int) -> Iterator[list[Server]]:
    file = folder / "server.yaml"
    settings = {
        "database": database.url.render_as_string(hide_password=False),
        "dataFolder": str(folder / "data"),
        "rateLimit": {"requests": 100_000},
    }
    file.write_text(yaml.safe_dump(settings))
    servers = [Server(settings=file, port=port) for port in free_ports(count)]
    for server in servers:
        server.start()
    try:
        for server in servers:
            wait_for(server.is_ready, within_s=120, what=f"{server.url} ready")
        yield servers
    finally:
        for server in servers:
            server.process.kill()
            server.process.wait()


def create_keys(
    servers: list[Server], founded: NewOrganization, worker: int, ended: threading.Event
) -> set[str]:
    """The names that a server confirmed."""
    confirmed, number = set(), 0
    path = f"/v1/organizations/{founded.organization_id}/keys"
    with httpx2.Client(auth=(founded.key_id, founded.key_secret), timeout=30) as client:
        while not ended.is_set():
            number += 1
            name = f"{worker}-{number}"
            try:
                url = servers[number % len(servers)].url
                answer = client.post(f"{url}{path}", json={"name": name})
            except httpx2.TransportError:
                continue
            if answer.status_code == 200:
                confirmed.add(name)
            elif answer.status_code == 400 and "api-keys" in answer.text:
                break
    return confirmed


def kill_server(servers: list[Server], _database: Database) -> None:
    servers[0].process.kill()
    servers[0].process.wait()
    servers[0].start()


def crash_database(_servers: list[Server], database: Database) -> None:
    """When one of its processes is killed, PostgreSQL ends all others and recovers from its log."""

    def checkpointer() -> int | None:
        query = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"
        with suppress(OperationalError), database.engine.connect() as connection:
            return connection.scalar(text(query))
        return None

    killed = wait_for(checkpointer, within_s=30, what="the database")
    os.kill(killed, signal.SIGKILL)
    wait_for(lambda: checkpointer() not in (None, killed), within_s=60, what="its recovery")


@pytest.mark.parametrize("fault", [kill_server, crash_database])
def test_what_was_confirmed_outlives_a_crash(tmp_path: Path, database: Database, fault) -> None:
    founded = create_organization(
        database, name="Acme", email="ada@acme.example", person="Ada", password=PASSWORD
    )
    ended = threading.Event()
    with running(tmp_path, database, 2) as servers, ThreadPoolExecutor() as pool:
        writing = [pool.submit(create_keys, servers, founded, n, ended) for n in range(2)]
        for _ in range(KILLS):
            time.sleep(0.3)
            fault(servers, database)
            wait_for(lambda: all(map(Server.is_ready, servers)), within_s=120, what="both servers")
        ended.set()
        confirmed = set().union(*(each.result() for each in writing))
        organization = f"{servers[1].url}/v1/organizations/{founded.organization_id}"
        with httpx2.Client(auth=(founded.key_id, founded.key_secret), timeout=30) as client:
            keys = client.get(f"{organization}/keys").json()["result"]
            activities = client.get(f"{organization}/activities").json()["result"]
    assert confirmed
    assert confirmed <= {each["name"] for each in keys}
    recorded = [each["targetKeyId"] for each in activities if each["type"] == "key_create"]
    assert sorted(recorded) == sorted(each["id"] for each in keys if each["name"] != "first key")
