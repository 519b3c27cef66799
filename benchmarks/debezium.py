"""Memory of Debezium's pod while it loads a table, follows changes and rests, against its limit."""

from __future__ import annotations

import os
import statistics
import tempfile
import time
from pathlib import Path

from clickhouse_byoc.local.clickhouse.engine import provision
from clickhouse_byoc.local.instance import ClickHouse
from clickhouse_byoc.warehouses.pipes.postgres.debezium import batch_rows
from clickhouse_byoc.warehouses.pipes.postgres.pod import MEMORY_MIB
from tests.ingestion.pipes.lab import Lab, running_lab
from tests.ingestion.postgres.database import CREDENTIALS, Postgres, running_postgres
from tests.ingestion.postgres.fake_kubelet import FakeKubelet, running_kubelet
from tests.warehouses.samples import MAIN

NETWORK = "127.204.67"
ROWS, WIDE_ROWS, WIDE_BYTES = 100_000, 1500, 200_000
WITHIN_S = 900
SCHEMA = f"""
SET ROLE loader;
CREATE TABLE narrow (id bigint PRIMARY KEY, n int, at timestamptz DEFAULT now(), body text);
CREATE TABLE wide (id bigint PRIMARY KEY, body text);
ALTER TABLE narrow REPLICA IDENTITY FULL; ALTER TABLE wide REPLICA IDENTITY FULL;
INSERT INTO narrow SELECT n, 0, now(), repeat(md5(n::text), 4) FROM generate_series(1, {ROWS}) n;
"""


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        folders = [Path(name, part) for part in ("warehouse", "postgres", "pods")]
        for folder in folders:
            folder.mkdir()
        with (
            running_lab(
                provision(os.environ, print, ClickHouse.AUTO), NETWORK, folders[0], {"a": MAIN}
            ) as lab,
            running_postgres(f"{NETWORK}.201", folders[1]) as postgres,
            running_kubelet(lab, folders[2], "a", java_options="") as kubelet,
        ):
            measure(lab, postgres, kubelet)


def measure(lab: Lab, postgres: Postgres, kubelet: FakeKubelet) -> None:
    def wait(table: str, condition: str, rows: int) -> float:
        started_s = time.monotonic()
        query = f"SELECT count() FROM {table} FINAL WHERE {condition}"
        lab.until(lambda: lab["a"].query(query) == str(rows), query, WITHIN_S)
        return time.monotonic() - started_s

    def report(what: str) -> None:
        [process] = kubelet.processes.values()
        lines = Path(f"/proc/{process.pid}/status").read_text().splitlines()
        kib = {line.split(":")[0]: int(line.split()[1]) for line in lines if line.startswith("Vm")}
        print(f"{what}: {kib['VmRSS'] >> 10} MiB, at most {kib['VmHWM'] >> 10} of {MEMORY_MIB}")

    postgres.run(SCHEMA)
    lab.create("load", postgres.source("narrow", "wide"), CREDENTIALS)
    lab.until(lambda: kubelet.processes, "Debezium starts", WITHIN_S)
    with lab.lock:  # keeps the pod of the snapshot
        report(f"snapshot of {ROWS:,} rows, {wait('narrow', '1', ROWS):.0f} s with the start")
    lab.until(lambda: lab.pipe("load").status.phase == "Running", "it streams", WITHIN_S)
    delays = []
    for number in range(1, 12):
        postgres.run(f"UPDATE narrow SET n = {-number} WHERE id = 1")
        delays.append(wait("narrow", f"id = 1 AND n = {-number}", 1))
    report(f"single changes, visible after a median of {statistics.median(delays):.1f} s")
    postgres.run("UPDATE narrow SET n = 1")
    report(f"one update of all rows, {ROWS / wait('narrow', 'n = 1', ROWS):,.0f} a second")
    rows = f"SELECT n, repeat('x', {WIDE_BYTES}) FROM generate_series(1, {WIDE_ROWS}) n"
    postgres.run(f"INSERT INTO wide {rows}")
    report(f"{WIDE_ROWS:,} rows of {WIDE_BYTES:,} bytes, {wait('wide', '1', WIDE_ROWS):.0f} s")
    failures, rows_left = kubelet.log().count("OutOfMemoryError"), batch_rows(lab.pipe("load"))
    print(f"out of memory: {failures} times; batches now have {rows_left:,} rows")


if __name__ == "__main__":
    main()
