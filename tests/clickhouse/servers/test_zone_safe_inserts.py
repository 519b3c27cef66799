"""The quorum of inserts on genuine servers."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.contract.keeper_recovery import Recovery, RecoveryPhase
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.local.clickhouse.engine import Engine
from tests.clickhouse.bucket_warehouse import bucket_warehouse
from tests.clickhouse.processes import OPERATOR_PASSWORD, QueryError
from tests.clickhouse.product_warehouse import product_warehouse
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE, MAIN, NOW, READER

DEFAULT = replace(MAIN, zone_safe_inserts=None)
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


def test_by_default_acknowledged_rows_outlast_their_replica(
    engine: Engine, network: str, tmp_path: Path
) -> None:
    with product_warehouse(engine, network, tmp_path, dict.fromkeys("abc", DEFAULT)) as servers:
        a, b, c = servers.values()
        for number in range(30):  # the other replicas start each table a moment after its creation
            a.query(f"CREATE TABLE t{number} (id UInt64) ORDER BY id")
            a.query(f"INSERT INTO t{number} VALUES (0)", async_insert=0)
        a.query("CREATE MATERIALIZED VIEW v TO t1 AS SELECT id FROM t0")
        c.query("SYSTEM SYNC REPLICA t0")
        c.query("SYSTEM STOP FETCHES")
        a.query("INSERT INTO t0 SELECT number FROM numbers(1, 500000)")
        a.kill()
        assert [b.query(f"SELECT count() FROM {name}") for name in ("t0", "t1")] == ["500001"] * 2
        c.query("SYSTEM START FETCHES")
        b.query("INSERT INTO t0 VALUES (500001)")
        assert c.query("SELECT count() FROM t0 WHERE id = 500001") == "1"


def test_rows_return_to_a_replica_that_lost_its_pointers_with_the_power(
    engine: Engine, network: str, tmp_path: Path
) -> None:
    in_bucket = replace(LAKE, disk=Disk.OBJECT_STORAGE, writes_packed_parts=True)
    with bucket_warehouse(engine, network, tmp_path, in_bucket) as lake:
        a, b = lake.define("a", DEFAULT), lake.define("b", DEFAULT)
        for server in (a, b):
            server.start()
            lake.join(server)
        a.query("CREATE TABLE t (id UInt64) ORDER BY id")
        a.query("INSERT INTO t SELECT number FROM numbers(1000)")
        a.kill()
        [pointer] = lake.volume("a").rglob("all_0_0_0/*")
        pointer.write_bytes(b"")
        a.start()
        wait_for(lambda: a.query("SELECT sum(id) FROM t") == "499500", within_s=90, what="the rows")


def test_a_recovery_of_keeper_can_fill_a_table_with_one_replica(
    engine: Engine, network: str, tmp_path: Path
) -> None:
    recovery = Recovery(request="1", phase=RecoveryPhase.RESTORING, started_at=NOW)
    recovering = replace(LAKE, recovery=recovery)
    services = {"a": DEFAULT}
    with product_warehouse(engine, network, tmp_path, services, warehouse=recovering) as servers:
        servers["a"].query("CREATE TABLE t (id UInt8) ORDER BY id")
        servers["a"].query("INSERT INTO t VALUES (1)", "byoc_operator", OPERATOR_PASSWORD)
        assert servers["a"].query("SELECT count() FROM t") == "1"
