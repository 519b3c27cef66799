"""The speed of inserts with the default quorum, against the same inserts without it.

Three replicas of the engine, one Keeper and an emulated bucket run on this machine. The bucket
delays each request. The figures lack the network between zones.
"""

from __future__ import annotations

import argparse
import itertools
import os
import statistics
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from clickhouse_byoc.contract.limits import DEFAULT_REPLICAS
from clickhouse_byoc.contract.warehouse_spec import Disk
from tests.clickhouse.bucket_warehouse import bucket_warehouse
from tests.clickhouse.object_stores import Traffic, s3
from tests.clickhouse.processes import Server
from tests.conftest import ClickHouse, provision
from tests.warehouses.samples import LAKE, MAIN

NETWORK = "127.204.69"
"""Tests use the networks from 127.204.70 upwards."""
WAREHOUSE = replace(LAKE, disk=Disk.OBJECT_STORAGE, writes_packed_parts=True)
SERVICE = replace(MAIN, zone_safe_inserts=None)
CLIENTS = 16
SIDES = ({}, {"insert_quorum": 0})
KINDS = {"default": {}, "synchronous": {"async_insert": 0}}
BATCHES = itertools.count()

Settings = dict[str, int]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5, help="for each case and side")
    parser.add_argument("--seconds", type=float, default=8, help="of one round")
    parser.add_argument("--rows", type=int, default=10_000, help="in a batch")
    parser.add_argument("--bucket-ms", type=float, default=20, help="for each request")
    given = parser.parse_args()
    engine = provision(os.environ, print, ClickHouse(os.environ.get("BYOC_CLICKHOUSE", "auto")))
    traffic = Traffic(delay_s=given.bucket_ms / 1000)
    store = partial(s3, traffic=traffic)
    with (
        TemporaryDirectory() as folder,
        bucket_warehouse(engine, NETWORK, Path(folder), WAREHOUSE, store) as lake,
    ):
        servers = [lake.define(f"r{number}", SERVICE) for number in range(DEFAULT_REPLICAS)]
        for server in servers:
            server.start()
            lake.join(server)
        for kind, settings in KINDS.items():
            sides = [settings | side for side in SIDES]
            safe, plain = measure_latency(servers, sides, 6 * given.rounds)
            print(f"{kind}, 1 row: median {safe:.0f} and {plain:.0f} ms: {safe / plain:.2f}")
            rounds = [
                [measure_speed(servers, side, given.rows, given.seconds) for side in sides]
                for _ in range(given.rounds)
            ]
            safe, plain = map(statistics.median, zip(*rounds, strict=True))
            print(f"{kind}, batches: {safe:,.0f} and {plain:,.0f} rows/s: {safe / plain:.2f}")


def measure_latency(
    servers: Sequence[Server], sides: Sequence[Settings], inserts: int
) -> list[float]:
    """Returns the milliseconds of each side. The sides alternate, so that other load hits both."""
    table = new_table(servers)
    times: list[list[float]] = [[] for _ in sides]
    for _, (taken, settings) in itertools.product(range(inserts), zip(times, sides, strict=True)):
        began = time.perf_counter()
        servers[0].query(f"INSERT INTO {table} VALUES ({next(BATCHES)}, 0)", **settings)
        taken.append(1000 * (time.perf_counter() - began))
        time.sleep(0.3)  # the replicas catch up
    return [statistics.median(each) for each in times]


def measure_speed(
    servers: Sequence[Server], settings: Settings, rows: int, seconds: float
) -> float:
    """Returns the acknowledged rows in a second. Each client stays with one replica, and sends its
    next batch when the last one is acknowledged."""
    table = new_table(servers)
    values = "\n".join(f"{number}\t{number * 7919 % 100_003}" for number in range(1, rows))

    def insert(server: Server) -> int:
        sent = 0
        while time.perf_counter() - began < seconds:
            batch = f"0\t{next(BATCHES)}\n{values}"  # no two are equal
            server.query(f"INSERT INTO {table} FORMAT TSV\n{batch}", **settings)
            sent += rows
        return sent

    with ThreadPoolExecutor(CLIENTS) as pool:
        began = time.perf_counter()
        total = sum(pool.map(insert, itertools.islice(itertools.cycle(servers), CLIENTS)))
        speed = total / (time.perf_counter() - began)
    for server in servers:
        server.query(f"SYSTEM SYNC REPLICA {table} LIGHTWEIGHT")
        assert server.query(f"SELECT count() FROM {table}") == str(total)
        server.query(f"SYSTEM STOP MERGES {table}")
    return speed


def new_table(servers: Sequence[Server]) -> str:
    name = f"events_{next(BATCHES)}"
    servers[0].query(f"CREATE TABLE {name} (id UInt64, value UInt64) ORDER BY id")
    return name


if __name__ == "__main__":
    main()
