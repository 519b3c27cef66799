"""A retry with a token stores its rows, also if the first attempt's replica has died with them."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from clickhouse_byoc.sql.deduplication import DEDUPLICATING, TOKEN
from tests.clickhouse.object_stores import s3
from tests.clickhouse.processes import QueryError, Server
from tests.clickhouse.watched_lake import WatchedLake, watched_lake
from tests.waiting import wait_for

UNKNOWN = "UNKNOWN_STATUS_OF_INSERT"


@pytest.fixture(scope="module")
def lake(engine, network, tmp_path_factory) -> Iterator[WatchedLake]:
    with watched_lake(engine, network, tmp_path_factory.mktemp("w"), s3) as made:
        yield made


def insert(server: Server, table: str, *, timeout_ms: int) -> str:
    """Sends the settings that the ingress adds to a token. Returns the error, if there is one."""
    settings = {"insert_quorum": 2, "insert_quorum_timeout": timeout_ms, TOKEN: "batch-1"}
    try:
        return server.query(f"INSERT INTO {table} VALUES (1)", **settings, **DEDUPLICATING)
    except QueryError as error:
        return str(error)


def insert_on_one_replica(lake: WatchedLake, table: str) -> None:
    lake.create(table, "(n UInt64) ORDER BY n")
    lake.on_each(f"SYSTEM STOP FETCHES {table}")
    assert UNKNOWN in insert(lake["a"], table, timeout_ms=300)


def stop_and_fetch(lake: WatchedLake, table: str) -> None:
    lake["a"].stop()
    for rid in "bc":
        lake[rid].query(f"SYSTEM START FETCHES {table}")


def has_tried(lake: WatchedLake, table: str) -> bool:
    tried = "SELECT max(num_tries) > 8 FROM system.replication_queue WHERE type = 'GET_PART'"
    return lake["b"].query(f"{tried} AND table = '{table}'") == "1"


def test_a_retry_is_not_acknowledged_for_rows_that_stopped_with_their_replica(lake) -> None:
    insert_on_one_replica(lake, "stopped")
    for _ in range(2):  # a server may then have the token in a cache
        assert UNKNOWN in insert(lake["b"], "stopped", timeout_ms=300)
    running = "SELECT count() FROM system.processes WHERE query_kind = 'Insert'"
    with ThreadPoolExecutor() as pool:
        retry = pool.submit(insert, lake["b"], "stopped", timeout_ms=50_000)
        wait_for(lambda: lake["b"].query(running) == "1", within_s=10, what="the retry")
        stop_and_fetch(lake, "stopped")
        lake.until(retry.done, "the retry ends", surveys=False)
    assert UNKNOWN in retry.result() and "Timeout" not in retry.result()
    assert [insert(lake[rid], "stopped", timeout_ms=50_000) for rid in "bc"] == ["", ""]
    lake["a"].start()
    assert set(lake.on_each("SYSTEM SYNC REPLICA stopped")) == {""}
    lake.expect("SELECT count() FROM stopped", "1")


def test_a_token_stays_while_its_rows_can_return_inside_a_merged_part(lake) -> None:
    insert_on_one_replica(lake, "merged")
    lake["a"].query("OPTIMIZE TABLE merged FINAL", alter_sync=1)
    stop_and_fetch(lake, "merged")
    lake.until(lambda: has_tried(lake, "merged"), "attempts to fetch", surveys=False)
    assert UNKNOWN in insert(lake["b"], "merged", timeout_ms=300)
    lake["a"].start()
    assert insert(lake["b"], "merged", timeout_ms=50_000) == ""
    assert set(lake.on_each("SYSTEM SYNC REPLICA merged")) == {""}
    lake.expect("SELECT count() FROM merged", "1")


def test_an_insert_waits_for_a_part_that_its_running_replica_has_set_aside(lake) -> None:
    insert_on_one_replica(lake, "set_aside")
    restore = lake.delete_objects(lake.keys_of("set_aside", rids="a"))
    lake.wait_until_set_aside("set_aside", "SELECT sum(n) FROM set_aside", rids="a")
    with ThreadPoolExecutor() as pool:
        retry = pool.submit(insert, lake["a"], "set_aside", timeout_ms=100_000)
        lake.on_each("SYSTEM START FETCHES set_aside")
        lake.until(lambda: retry.done() or has_tried(lake, "set_aside"), "attempts to fetch")
        assert not retry.done()
        restore()
        lake.until(retry.done, "the quorum")
    assert retry.result() == ""
    lake.expect("SELECT count() FROM set_aside", "1")
