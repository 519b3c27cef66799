"""A retry with a token stores its rows, also if the first attempt's replica has died with them."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.clickhouse.object_stores import s3
from tests.clickhouse.processes import QueryError, Server
from tests.clickhouse.watched_lake import WatchedLake, watched_lake
from tests.waiting import wait_for

UNKNOWN = "UNKNOWN_STATUS_OF_INSERT"
TABLES = ("synchronous", "asynchronous")


@pytest.fixture(scope="module")
def lake(engine, network, tmp_path_factory) -> Iterator[WatchedLake]:
    with watched_lake(engine, network, tmp_path_factory.mktemp("w"), s3) as made:
        yield made


def insert(server: Server, table: str, *, timeout_ms: int) -> str:
    """Returns the error, if there is one."""
    settings = {
        "insert_quorum": 2,
        "insert_quorum_timeout": timeout_ms,
        "insert_deduplication_token": "batch-1",
        "deduplicate_insert": "enable",
        "async_insert": int(table == "asynchronous"),
    }
    try:
        return server.query(f"INSERT INTO {table} VALUES (1)", **settings)
    except QueryError as error:
        return str(error)


def insert_on_one_replica(lake: WatchedLake, table: str) -> None:
    lake.create(table, "(n UInt64) ORDER BY n")
    lake.on_each(f"SYSTEM STOP FETCHES {table}")
    assert UNKNOWN in insert(lake["a"], table, timeout_ms=300)


def test_a_retry_is_not_acknowledged_for_rows_that_stopped_with_their_replica(lake) -> None:
    for table in TABLES:
        insert_on_one_replica(lake, table)
    running = "SELECT count() FROM system.processes WHERE query_kind = 'Insert'"
    with ThreadPoolExecutor() as pool:
        retries = [pool.submit(insert, lake["b"], table, timeout_ms=50_000) for table in TABLES]
        wait_for(lambda: lake["b"].query(running) == "2", within_s=10, what="the retries")
        lake["a"].stop()
        for rid in "bc":
            for table in TABLES:
                lake[rid].query(f"SYSTEM START FETCHES {table}")
        lake.until(lambda: all(each.done() for each in retries), "the retries end", surveys=False)
    for retry in retries:
        assert UNKNOWN in retry.result() and "Timeout" not in retry.result()
    for table in TABLES:
        assert [insert(lake[rid], table, timeout_ms=50_000) for rid in "bc"] == ["", ""]
        assert [lake[rid].query(f"SELECT count() FROM {table}") for rid in "bc"] == ["1", "1"]
    lake["a"].start()
    for table in TABLES:
        assert set(lake.on_each(f"SYSTEM SYNC REPLICA {table}")) == {""}
        lake.expect(f"SELECT count() FROM {table}", "1")


def test_an_insert_waits_for_a_part_that_its_running_replica_has_set_aside(lake) -> None:
    insert_on_one_replica(lake, "set_aside")
    restore = lake.delete_objects(lake.keys_of("set_aside", rids="a"))
    lake.wait_until_set_aside("set_aside", "SELECT sum(n) FROM set_aside", rids="a")
    with ThreadPoolExecutor() as pool:
        retry = pool.submit(insert, lake["a"], "set_aside", timeout_ms=100_000)
        lake.on_each("SYSTEM START FETCHES set_aside")
        tried = "SELECT max(num_tries) > 3 FROM system.replication_queue WHERE table = 'set_aside'"
        lake.until(lambda: retry.done() or lake["b"].query(tried) == "1", "attempts to fetch")
        assert not retry.done()
        restore()
        lake.until(retry.done, "the quorum")
    assert retry.result() == ""
    lake.expect("SELECT count() FROM set_aside", "1")
