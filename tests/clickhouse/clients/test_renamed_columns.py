"""RENAME COLUMN is refused while it would lose the values of rows that are being loaded."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE
from clickhouse_byoc.warehouses.pipes.tables import CREATE_DATABASE
from tests.clickhouse.clients.served_warehouse import ingress, servers
from tests.clickhouse.processes import QueryError
from tests.waiting import wait_for

__all__ = ["ingress", "servers"]

COLUMNS = "(id UInt64, text String)"
RENAME = "ALTER TABLE days RENAME COLUMN text TO body"


@pytest.mark.parametrize("into", ["days", "TABLE default.`landing`"])
def test_a_running_insert_keeps_its_values_in_new_partitions(ingress, servers, into):
    sql, server = ingress.connect(), servers["b"]
    sql("DROP VIEW IF EXISTS feeding")
    for name in ("days", "landing", "other"):
        sql(f"CREATE OR REPLACE TABLE {name} {COLUMNS} PARTITION BY id ORDER BY id")
    sql("CREATE MATERIALIZED VIEW feeding TO days AS SELECT * FROM landing")
    insert = f"INSERT INTO {into} SELECT number, 'x' FROM numbers(4) WHERE NOT sleepEachRow(2)"
    running = "SELECT query FROM system.processes WHERE query_id = 'load' AND elapsed > 1"
    with ThreadPoolExecutor() as pool:
        load = pool.submit(server.query, insert, max_block_size=1, query_id="load")
        wait_for(lambda: server.query(running), within_s=10, what="the insert")
        with pytest.raises(QueryError, match="The insert load writes to days"):
            sql(RENAME)
        sql("ALTER TABLE other RENAME COLUMN text TO body")
        load.result()
    sql(RENAME)
    assert server.query("SELECT countIf(body = 'x') FROM days") == "4"


def test_the_table_of_a_kafka_pipe_keeps_its_columns(ingress, servers):
    sql, server = ingress.connect(), servers["b"]
    sql(f"CREATE OR REPLACE TABLE days {COLUMNS} ORDER BY id")
    server.query(CREATE_DATABASE)
    server.query(f"CREATE TABLE {LOCAL_DATABASE}.inbox {COLUMNS} ENGINE = Null")
    rows = f"SELECT * FROM {LOCAL_DATABASE}.inbox"
    server.query(f"CREATE MATERIALIZED VIEW {LOCAL_DATABASE}.rows TO default.days AS {rows}")
    with pytest.raises(QueryError, match="Stop the pipe"):
        sql(RENAME)
    server.query(f"DROP DATABASE {LOCAL_DATABASE}")
    sql(RENAME)
