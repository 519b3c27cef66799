"""The listings of queries show each translated statement once, as its client sent it."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial

import httpx2
import pytest
from clickhouse_driver.errors import ServerException

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.sql.request import Request
from clickhouse_byoc.cli.sql.session import send_replicating
from clickhouse_byoc.contract.credentials import OPERATOR_USER
from clickhouse_byoc.operations.services.query_runs import running_queries
from clickhouse_byoc.operations.sql.reading import read_rows
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.warehouses.server.query_log_statements import RUN_WITH_ID, RUNS_OF_SHAPE
from tests.clickhouse.clients.served_warehouse import ingress, servers
from tests.clickhouse.processes import DEFAULT_PASSWORD, OPERATOR_PASSWORD, QueryError, Server
from tests.clickhouse.query_shapes import shapes
from tests.waiting import wait_for

__all__ = ["ingress", "servers"]
SECRET = "open-sesame"
STATEMENTS = {
    "CREATE DATABASE {0}": ("create", ""),
    "CREATE TABLE {0}.t ON CLUSTER x (id UInt64) ENGINE = MergeTree ORDER BY id": ("create", ""),
    "CREATE TABLE {0}.u ORDER BY id AS SELECT number AS id FROM numbers(5)": ("create", ""),
    "CREATE TABLE {0}.v ORDER BY id AS SELECT throwIf(number) AS id FROM numbers(5)": (
        "create",
        "FUNCTION_THROW_IF_VALUE_IS_NON_ZERO",
    ),
    "CREATE TABLE {0}.t ORDER BY id AS SELECT 1 AS id": ("create", "TABLE_ALREADY_EXISTS"),
    "ALTER TABLE {0}.t ADD COLUMN b Int8, MODIFY COMMENT 'x'": ("alter", ""),
    "DROP TABLE {0}.u": ("drop", ""),
}
"""With their kind and their error."""


def ask(server: Server, statement: str, **parameters: str) -> list[dict]:
    base = f"http://{server.address}:8123/"
    target = Target(base=base, user=OPERATOR_USER, password=OPERATOR_PASSWORD)
    with httpx2.Client(trust_env=False) as client:
        return read_rows(client, target, statement, parameters)


def runs(server: Server, statement: str, **chosen: str) -> list[dict]:
    return ask(server, statement, seconds="3600", order="seconds", most="10", **chosen)


def flush(servers: dict[str, Server]) -> None:
    for server in servers.values():
        server.query("SYSTEM FLUSH LOGS")


def byoc_sql(server: Server, text: str) -> None:
    base = f"http://{server.address}:8123/"
    target = Target(base=base, user="default", password=DEFAULT_PASSWORD)
    with httpx2.Client(trust_env=False, timeout=60) as client:
        send_replicating(client, target, Request(statement=text.encode(), parameters={}))


@pytest.mark.parametrize("way", ["https", "native", "command"])
def test_each_statement_is_listed_once_with_its_text_and_its_result(ingress, servers, way):
    send = {
        "https": ingress.connect(),
        "native": ingress.native().execute,
        "command": partial(byoc_sql, servers["a"]),
    }[way]
    database = f"by_{way}"
    expected = {text.format(database): result for text, result in STATEMENTS.items()}
    for text, (_, error) in expected.items():
        with suppress(*([QueryError, CliError, ServerException] if error else [])):
            send(text)
    flush(servers)
    listed = [each for each in shapes(servers["a"], most=1000) if database in each.text]
    found = {}
    for shape in listed:
        [run] = runs(servers["a"], RUNS_OF_SHAPE, hash=shape.hash)
        assert (shape.runs, shape.failures) == (1, bool(shape.last_error))
        assert shape.last_error in run["error"]
        assert runs(servers["a"], RUN_WITH_ID, id=run["id"]) == [run]
        found[run["text"]] = (shape.kind, shape.last_error)
        assert run["written_rows"] == 5 or f"{database}.u ORDER" not in run["text"]
    assert found == expected


def test_the_typed_text_has_no_secret_in_the_log(ingress, servers):
    sql = ingress.connect()
    for statement in (
        f"CREATE USER hidden ON CLUSTER default IDENTIFIED BY '{SECRET}'",
        f"CREATE NAMED COLLECTION hidden ON CLUSTER default AS key = '{SECRET}'",
        "CREATE DICTIONARY hidden ON CLUSTER default (id UInt64, v UInt64) PRIMARY KEY id"
        f" LAYOUT(FLAT()) LIFETIME(0) SOURCE(CLICKHOUSE(TABLE 't' PASSWORD '{SECRET}'))",
        "CREATE TABLE hidden_rows ENGINE = MergeTree ORDER BY v"
        f" AS SELECT encrypt('aes-128-ecb', 'text', '{SECRET}-1234') AS v",
    ):
        sql(statement)
    flush(servers)
    texts = [each.text for each in shapes(servers["a"], most=1000) if "hidden" in each.text]
    assert len(texts) == 4
    assert [each for each in texts if "ON CLUSTER" not in each and "= MergeTree" not in each] == []
    for server in servers.values():
        assert SECRET not in server.query("SELECT * FROM system.query_log")


def test_a_running_step_shows_the_typed_text(ingress, servers):
    sql = ingress.connect()
    server = servers[sql("SELECT getMacro('replica')")]
    slow = "SELECT sleepEachRow(0.1) AS id FROM numbers(600) SETTINGS max_block_size = 1"
    typed = f"CREATE TABLE slowly ORDER BY id AS {slow}"
    inserts = "SELECT count() FROM system.processes WHERE query_kind = 'Insert'"
    with ThreadPoolExecutor() as threads:
        created = threads.submit(sql, typed, query_id="slowly")
        try:
            wait_for(lambda: server.query(inserts) == "1", within_s=30, what="the insert")
            server.query("SYSTEM FLUSH LOGS")
            running = running_queries(partial(ask, server))
        finally:
            server.query("KILL QUERY WHERE query_id = 'slowly'")
    assert [(each["id"], each["text"]) for each in running] == [("slowly", typed)]
    assert "QUERY_WAS_CANCELLED" in str(created.exception())
