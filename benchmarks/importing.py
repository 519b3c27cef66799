"""An import into a warehouse of two replicas, beside the same load by hand-written SQL.

Both include creating the table. With checksums, they end when the second replica has all rows.
"""

from __future__ import annotations

import argparse
import itertools
import os
import tempfile
import time
from collections import defaultdict
from pathlib import Path
from statistics import median

from clickhouse_byoc.local.clickhouse.engine import provision
from clickhouse_byoc.local.instance import ClickHouse
from clickhouse_byoc.operations.importing.survey import Scope
from clickhouse_byoc.warehouses.server.statements import UNCHECKED_DROP, literal
from tests.local.clickhouse.imports import PASSWORD, USER, Site, import_site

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
MONTHS = 6


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=24_000_000)
    parser.add_argument("--runs", type=int, default=3)
    given = parser.parse_args()
    engine = provision(os.environ, print, ClickHouse.AUTO)
    with (
        tempfile.TemporaryDirectory() as folder,
        import_site(engine, NETWORK, Path(folder)) as site,
    ):
        rows = (ROWS.format(month=n + 1, rows=given.rows // MONTHS) for n in range(MONTHS))
        site.fill("bench", TABLE, *rows, "SYSTEM STOP MERGES events")
        size = int(site.source.query("SELECT total_bytes FROM system.tables WHERE name = 'events'"))
        site.query("CREATE DATABASE bench ON CLUSTER 'all_groups.default' ENGINE = Replicated")
        times: dict[str, list[tuple[float, float]]] = defaultdict(list)
        for _, load in itertools.product(range(given.runs), (by_hand, by_import)):
            started_s = time.perf_counter()
            copied_s = load(site)
            site.replicas[1].query("SYSTEM SYNC REPLICA bench.events LIGHTWEIGHT")
            times[load.__name__].append((copied_s - started_s, time.perf_counter() - started_s))
            site.query("DROP TABLE bench.events SYNC", **UNCHECKED_DROP)
    print(f"{given.rows:,} rows, {size / 1e6:.0f} MB as stored; seconds: {dict(times)}")
    for at, title in enumerate(("until the rows are in the table", "with checksums")):
        ours, hand = (median(each[at] for each in times[n]) for n in ("by_import", "by_hand"))
        print(
            f"{title}: import {size / ours / 1e6:.1f} MB/s, by hand {size / hand / 1e6:.1f} MB/s:"
            f" {hand / ours:.2f} (goal: at least {GOAL})"
        )


def by_hand(site: Site) -> float:
    """Returns the time at which the rows were copied."""
    source = f"remote('{site.source.address}', bench.events, '{USER}', {literal(PASSWORD)})"
    site.query(TABLE)
    site.query(f"INSERT INTO bench.events SELECT * FROM {source}")
    copied_s = time.perf_counter()
    assert site.query(CHECKSUM.format(source)) == site.query(CHECKSUM.format("bench.events"))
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
