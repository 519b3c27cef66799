"""The restore of one small table, from a backup that is ten times as large as another.

It needs the running local stack, and makes two backups of the warehouse `main`.
"""

from __future__ import annotations

import argparse
import statistics
import subprocess
import sys
import time
from pathlib import Path

BYOC = str(Path(sys.executable).with_name("byoc"))
DATABASE = "restore_benchmark"
TABLES, PARTS, ROWS = 3, 20, 200_000
"""The size of the smaller backup. Parts and rows are per table."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    runs = parser.parse_args().runs
    times: dict[str, list[float]] = {}
    run_sql(f"CREATE DATABASE {DATABASE}")
    try:
        fill("wanted", 1, 10_000)
        for name, tables in (("small", range(TABLES)), ("large", range(TABLES, 10 * TABLES))):
            for number in tables:
                fill(f"other_{number}", PARTS, ROWS)
            byoc("backup", "create", "main", "--full", "--name", f"benchmark-{name}")
            times[f"benchmark-{name}"] = []
        for run in range(runs):
            for number, (backup, taken) in enumerate(times.items()):
                began = time.perf_counter()
                chosen = ("--backup", backup, "--as", f"restored_{run}_{number}")
                byoc("backup", "restore-table", "main", f"{DATABASE}.wanted", *chosen)
                taken.append(time.perf_counter() - began)
        small, large = map(statistics.median, times.values())
        print(f"median {large:.1f} s and {small:.1f} s: {large / small:.2f}")
    finally:
        run_sql(f"DROP DATABASE {DATABASE} SYNC")
        for backup in times:
            byoc("backup", "delete", backup, "--yes")


def fill(table: str, parts: int, rows: int) -> None:
    run_sql(
        f"CREATE TABLE {DATABASE}.{table} (n UInt64, v UInt64) PARTITION BY n % {parts} ORDER BY n;"
        f" INSERT INTO {DATABASE}.{table} SELECT number, rand64() FROM numbers({rows})"
    )


def run_sql(script: str) -> None:
    byoc("sql", "primary", script)


def byoc(*arguments: str) -> None:
    subprocess.run(
        [BYOC, *arguments], check=True, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE
    )


if __name__ == "__main__":
    main()
