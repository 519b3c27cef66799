"""An import into a warehouse of two replicas, beside the same load by hand-written SQL.

Both include creating the table. With checksums, they end when the second replica has all rows.
"""

from __future__ import annotations

import argparse
import os
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

import httpx2
import psutil

from clickhouse_byoc.local.clickhouse.engine import provision
from clickhouse_byoc.local.instance import ClickHouse
from clickhouse_byoc.operations.importing.survey import Scope
from clickhouse_byoc.warehouses.server.statements import literal
from tests.clickhouse.imports import PASSWORD, USER, Site, import_site
from tests.clickhouse.processes import DEFAULT_PASSWORD, HTTP_PORT, Server

TIMEOUT_S = 1800
NETWORK = "127.203.2"
GOAL = 0.9
TABLE = """
CREATE TABLE IF NOT EXISTS bench.events (id UInt64, at DateTime, kind LowCardinality(String),
    url String, amount Float64)
PARTITION BY toYYYYMM(at) ORDER BY (kind, at)"""
ROWS = """
INSERT INTO bench.events SELECT cityHash64(number), toDateTime('2024-{month:02}-01') + number % 2e6,
    toString(number % 20), concat('https://example.com/', hex(sipHash128(number, {month}))), rand()
FROM numbers({rows})"""
CHECKSUM = "SELECT count(), sum(cityHash64(*)) FROM {}"
SIZE = "SELECT total_bytes FROM system.tables WHERE database = 'bench'"
MONTHS = 6


@dataclass(frozen=True, kw_only=True)
class Run:
    copy_s: float
    total_s: float
    cpu_s: float


FIGURES = {
    "copy_s": "until the rows are in the table",
    "total_s": "with checksums and the second replica",
    "cpu_s": "the same, for each second of CPU time",
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=24_000_000)
    parser.add_argument("--runs", type=int, default=3)
    given = parser.parse_args()
    engine = provision(os.environ, print, ClickHouse.AUTO)
    with TemporaryDirectory() as folder, import_site(engine, NETWORK, Path(folder)) as site:
        site.second_shard.kill()
        site.fill("bench", TABLE)
        for month in range(1, MONTHS + 1):
            send(site.source, ROWS.format(month=month, rows=given.rows // MONTHS))
        send(site.source, "OPTIMIZE TABLE bench.events FINAL")
        size = int(site.source.query(SIZE))
        print(f"{given.rows:,} rows, {size / 1e6:.0f} MB as stored", flush=True)
        site.query("CREATE DATABASE bench ON CLUSTER 'all_groups.default' ENGINE = Replicated")
        pairs = [(measure(site, by_import), measure(site, by_hand)) for _ in range(given.runs)]
    for field, title in FIGURES.items():
        ours, hand = (median(getattr(pair[side], field) for pair in pairs) for side in (0, 1))
        print(
            f"{title}: import {size / ours / 1e6:.1f} MB/s, by hand {size / hand / 1e6:.1f} MB/s:"
            f" {hand / ours:.2f} (goal: at least {GOAL})"
        )


def measure(site: Site, load: Callable[[Site], float]) -> Run:
    started_s, cpu_before_s = time.perf_counter(), cpu_s()
    copied_s = load(site)
    send(site.replicas[1], "SYSTEM SYNC REPLICA bench.events LIGHTWEIGHT")
    total_s = time.perf_counter() - started_s
    run = Run(copy_s=copied_s - started_s, total_s=total_s, cpu_s=cpu_s() - cpu_before_s)
    print(load.__name__, run, flush=True)
    send(site.replicas[0], "DROP TABLE bench.events SYNC")
    return run


def cpu_s() -> float:
    """Returns the CPU time of this process, the servers and Keeper."""
    own = psutil.Process()
    return sum(sum(each.cpu_times()[:2]) for each in (own, *own.children(recursive=True)))


def send(server: Server, statement: str) -> str:
    url, user = f"http://{server.address}:{HTTP_PORT}/", ("default", DEFAULT_PASSWORD)
    answer = httpx2.post(url, content=statement, auth=user, timeout=TIMEOUT_S, trust_env=False)
    assert answer.is_success, answer.text
    return answer.text


def by_hand(site: Site) -> float:
    """Returns the time at which the rows were copied."""
    replica = site.replicas[0]
    source = f"remote('{site.source.address}', bench.events, '{USER}', {literal(PASSWORD)})"
    send(replica, TABLE)
    send(replica, f"INSERT INTO bench.events SELECT * FROM {source}")
    copied_s = time.perf_counter()
    assert send(replica, CHECKSUM.format(source)) == send(replica, CHECKSUM.format("bench.events"))
    return copied_s


def by_import(site: Site) -> float:
    comparing_s: list[float] = []

    def note(state: str, spent_s: float) -> None:
        if state.startswith("comparing"):
            comparing_s.append(time.perf_counter())

    with site.open(Scope(only=("bench",))) as job:
        result = job.run(job.plan(), note)
    assert result.is_equal and result.copied_bytes and not result.failures
    return comparing_s[0]


if __name__ == "__main__":
    main()
