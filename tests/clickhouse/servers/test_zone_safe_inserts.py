"""The quorum of `zoneSafeInserts` on genuine servers."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.local.clickhouse.engine import Engine
from tests.clickhouse.processes import OPERATOR_PASSWORD, QueryError
from tests.clickhouse.product_warehouse import product_warehouse
from tests.warehouses.samples import MAIN, READER

SAFE = replace(MAIN, zone_safe_inserts=True, settings=(("wait_for_async_insert", False),))


def test_an_insert_needs_a_second_replica_and_none_that_sleeps(
    engine: Engine, network: str, tmp_path: Path
) -> None:
    services = {"a": SAFE, "b": SAFE, "c": READER, "d": READER}
    with product_warehouse(engine, network, tmp_path, services) as servers:
        a, b = servers["a"], servers["b"]
        a.query("CREATE TABLE t (id UInt8) ORDER BY id")
        for asleep in (servers["c"], servers["d"]):
            asleep.query("SYSTEM SYNC DATABASE REPLICA default")
            asleep.stop()
        for asynchronous in (0, 1):
            a.query(f"INSERT INTO t FORMAT CSV {asynchronous}", async_insert=asynchronous)
            assert b.query("SELECT count() FROM t") == str(asynchronous + 1)
        b.query("SYSTEM STOP FETCHES t")
        retry_safe = {"insert_deduplication_token": "7", "deduplicate_insert": "enable"}
        for _ in ("the insert", "its repetition, which is deduplicated"):
            with pytest.raises(QueryError, match="UNKNOWN_STATUS_OF_INSERT"):
                a.query("INSERT INTO t VALUES (7)", insert_quorum_timeout=500, **retry_safe)
        assert a.query("SELECT count() FROM t WHERE id = 7") == "1"
        b.stop()
        with pytest.raises(QueryError, match="TOO_FEW_LIVE_REPLICAS"):
            a.query("INSERT INTO t VALUES (8)")
        assert (
            a.query("SELECT getSetting('insert_quorum')", "byoc_operator", OPERATOR_PASSWORD) == "0"
        )
