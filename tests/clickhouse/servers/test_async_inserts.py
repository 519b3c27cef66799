"""Asynchronous inserts, with the product's configuration."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from clickhouse_byoc.controller.clickhouse.replica_inventory import ReplicaInventory
from clickhouse_byoc.operations.verification.checks import resize
from tests.clickhouse.bucket_warehouse import DATABASES, OPERATOR, peer
from tests.clickhouse.processes import QueryError, Server
from tests.clickhouse.product_warehouse import product_warehouse
from tests.clickhouse.query_shapes import shapes
from tests.waiting import wait_for
from tests.warehouses.samples import MAIN

LATE = {"async_insert_use_adaptive_busy_timeout": 0, "async_insert_busy_timeout_max_ms": 600_000}


@pytest.fixture(scope="module")
def server(engine, network, tmp_path_factory) -> Iterator[Server]:
    with product_warehouse(engine, network, tmp_path_factory.mktemp("w"), {"a": MAIN}) as made:
        made["a"].query("CREATE TABLE t (n UInt32) ORDER BY n")
        yield made["a"]


def test_a_client_waits_until_its_rows_are_stored_which_the_controller_can_force(server):
    inventory = ReplicaInventory(sql=DATABASES.sql, login=OPERATOR, peer=peer(server))
    with ThreadPoolExecutor() as pool:
        insert = pool.submit(server.query, "INSERT INTO t VALUES (1)", **LATE)
        wait_for(lambda: list(inventory.waiting_rows()), within_s=10, what="the insert is queued")
        assert server.query("SELECT count() FROM t WHERE n = 1") == "0"
        assert not insert.done()
        assert list(inventory.unreplicated_data()) == []
        insert.result()
    assert server.query("SELECT count() FROM t WHERE n = 1") == "1"


def test_concurrent_inserts_arrive_once_and_a_wrong_one_fails_alone(server):
    def insert(n: int) -> None:
        token = {"insert_deduplication_token": f"row-{n}", "deduplicate_insert": "enable"}
        server.query(f"INSERT INTO t FORMAT {('CSV', 'TSV')[n % 2]}\n{n}", **token)

    with ThreadPoolExecutor(20) as pool:
        wrong = pool.submit(server.query, "INSERT INTO t FORMAT CSV\nword")
        list(pool.map(insert, range(100, 160)))
    assert isinstance(wrong.exception(), QueryError)
    insert(100)  # a retry
    assert server.query("SELECT count(), uniqExact(n) FROM t WHERE n >= 100") == "60\t60"


def test_the_load_of_verify_goes_through_the_queue(server):
    server.query(f"CREATE TABLE {resize.TABLE} (batch UInt32, id UInt64) ORDER BY id")
    server.query(resize.insert_of(0))
    logged = (
        f"SELECT status, rows FROM system.asynchronous_insert_log WHERE table = '{resize.TABLE}'"
    )
    flush = "SYSTEM FLUSH LOGS asynchronous_insert_log"
    found = wait_for(lambda: server.query(flush) or server.query(logged), within_s=10, what="a row")
    assert found == f"Ok\t{resize.BATCH_ROWS}"


def test_an_insert_counts_once_among_the_queries_of_a_service(server):
    server.query("CREATE TABLE shaped (n UInt8) ORDER BY n")
    server.query("INSERT INTO shaped VALUES (1)")
    server.query("SYSTEM FLUSH LOGS query_log")
    assert {each.kind for each in shapes(server) if "shaped" in each.text} == {"create", "insert"}


def test_a_stopping_server_writes_what_is_queued(server):
    server.query("INSERT INTO t VALUES (2)", wait_for_async_insert=0, **LATE)
    assert server.query("SELECT count() FROM t WHERE n = 2") == "0"
    assert server.stop() == 0
    server.start()
    assert server.query("SELECT count() FROM t WHERE n = 2") == "1"
