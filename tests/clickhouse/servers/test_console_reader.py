"""The console's read-only user, on the engine."""

from contextlib import closing

import httpx2
import pytest

from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.operations.sql import console
from clickhouse_byoc.operations.sql.console import Console, ConsoleRole
from clickhouse_byoc.operations.sql.reading import read_rows
from clickhouse_byoc.operations.sql.target import Target
from tests.clickhouse.processes import DEFAULT_PASSWORD, HTTP_PORT
from tests.clickhouse.servers.session_user import started

ROLE = ConsoleRole.READ_ONLY


@pytest.fixture(scope="module", params=[True, False], ids=["granted", "everyone"])
def server(engine, network, tmp_path_factory, request):
    folder = tmp_path_factory.mktemp("reader")
    yield from started(engine, folder, f"{network}.9", granted=request.param)


@pytest.fixture
def reader(server, monkeypatch) -> Console:
    monkeypatch.setattr(
        console, "client_for", lambda *_: httpx2.Client(trust_env=False, timeout=60)
    )
    base = f"http://{server.address}:{HTTP_PORT}/"
    operator = Target(base=base, user="default", password=DEFAULT_PASSWORD)
    return Console(role=ROLE, target=Target(base=base, user=ROLE, password="p"), operator=operator)


@pytest.mark.parametrize("exists", [False, True])
def test_it_cannot_read_keeper(server, reader, exists) -> None:
    """A server without Keeper lacks the table, so an ordinary one stands in for it."""
    server.query("CREATE TABLE IF NOT EXISTS system.zookeeper ENGINE = Memory AS SELECT 'hunter2'")
    server.query(f"DROP USER IF EXISTS {ROLE}")
    query = "SELECT * FROM system.zookeeper"
    if exists:
        server.query(f"CREATE USER {ROLE} IDENTIFIED BY 'p'")
        server.query(f"GRANT SELECT, SHOW, dictGet ON *.* TO {ROLE}")
        assert server.query(query, ROLE, "p") == "hunter2"
    with closing(reader.connect(None)) as client:
        assert console.post(client, reader.target, query).text[:9] in ("", "Code: 497")
        assert reader.is_known(client)
    assert server.query("SELECT * FROM people", ROLE, "p") == "1"
    assert server.query(query) == "hunter2"


def test_a_next_line_character_ends_no_row(server, reader) -> None:
    query, rows = "SELECT 'a\x85b' AS text FORMAT JSONEachRow", [{"text": "a\x85b"}]
    with closing(reader.connect(None)) as client:
        assert read_rows(client, reader.target, query, {}) == rows
    assert HttpSql().rows(Login(user=ROLE, password="p"), server.address, query) == rows
