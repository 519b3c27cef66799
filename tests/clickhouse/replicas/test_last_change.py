"""A primary that falls asleep tells writes from reads, so that only writes cause a backup."""

import time
from dataclasses import replace
from datetime import timedelta

from clickhouse_byoc.contract.warehouse_spec import Disk
from tests.clickhouse.bucket_warehouse import DATABASES, OPERATOR, bucket_warehouse, peer
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE

WRITES = (
    ("INSERT INTO events VALUES (2)", {"log_queries": 0}),
    ("CREATE USER person", {}),
    ("DROP TABLE events", {}),
)


def test_each_write_is_a_change_but_no_read_or_restart(engine, network, tmp_path) -> None:
    warehouse = replace(LAKE, disk=Disk.OBJECT_STORAGE, writes_packed_parts=True)
    with bucket_warehouse(engine, network, tmp_path, warehouse) as lake:
        server = lake.define("a")
        server.start()
        lake.join(server)

        def unchanged_s() -> float:
            DATABASES.quiesce(OPERATOR, peer(server))
            return DATABASES.unchanged_for(OPERATOR, peer(server), timedelta(days=7)).seconds

        server.query("CREATE TABLE events (n UInt64) ORDER BY n")
        server.query("INSERT INTO events VALUES (1)")
        wait_for(lambda: unchanged_s() >= 4, within_s=30, what="a pause")
        server.stop()
        server.start()
        for read in ("SELECT * FROM events", "SHOW TABLES", "DESCRIBE events", "EXISTS events"):
            server.query(read)
        assert unchanged_s() >= 4
        for write, settings in WRITES:
            wait_for(lambda: unchanged_s() >= 3, within_s=30, what="a pause")
            started_s = time.monotonic()
            server.query(write, **settings)
            assert unchanged_s() <= time.monotonic() - started_s + 1, write
