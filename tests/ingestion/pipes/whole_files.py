"""A pipe whose table and views are compared with its files, in any store."""

from __future__ import annotations

import contextlib
import random
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field

import pytest

from clickhouse_byoc.controller.pipes.file_loader import FileLoader
from clickhouse_byoc.warehouses.pipes import loads
from tests.ingestion.pipes.bucket_pipes import HASTY, NO_DEDUPLICATION
from tests.ingestion.pipes.files import Folder, written_as
from tests.ingestion.pipes.lab import Lab

BLOCK_ROWS = 500
SMALL_SIZES = (1, BLOCK_ROWS - 1, BLOCK_ROWS, BLOCK_ROWS + 1)
LARGE_SIZES = (4 * BLOCK_ROWS, 5 * BLOCK_ROWS + 1)
TABLES = {
    "window": "ORDER BY id PARTITION BY id % 2",
    "no_window": f"ORDER BY id SETTINGS {NO_DEDUPLICATION}",
    "replacing": "ENGINE = ReplicatedReplacingMergeTree ORDER BY id",
    "null": "ENGINE = Null",
}
COLUMNS = [{"name": "id", "type": "UInt32"}, {"name": "value", "type": "UInt8"}]


@pytest.fixture
def small_blocks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Files whose names end with `large` are then checked first, and written in several blocks."""
    monkeypatch.setattr(loads, "BLOCK_ROWS", BLOCK_ROWS)
    monkeypatch.setattr(FileLoader, "fits_stage", lambda _, file: not file.key.endswith("large"))


@dataclass(kw_only=True)
class Comparison:
    """A view on the table copies its rows, and a second one sums those of the first."""

    folder: Folder
    file_format: str
    good: dict[str, range] = field(default_factory=dict)
    bad: dict[str, range] = field(default_factory=dict)

    @property
    def lab(self) -> Lab:
        return self.folder.lab

    @property
    def name(self) -> str:
        return self.folder.name

    def create_tables(self, table: str = "no_window") -> None:
        name, columns = self.name, "(id UInt32, value UInt8)"
        summing = "ENGINE = ReplicatedSummingMergeTree ORDER BY part"
        for statement in (
            f"TABLE {name} {columns} {TABLES[table]}",
            f"TABLE {name}_copy {columns} {TABLES['no_window']}",
            f"MATERIALIZED VIEW {name}_copies TO {name}_copy AS FROM {name} SELECT *",
            f"MATERIALIZED VIEW {name}_sums {summing} SETTINGS {NO_DEDUPLICATION} AS"
            f" FROM {name}_copy SELECT id % 3 AS part, count() AS n, sum(id) AS ids GROUP BY part",
        ):
            self.lab["a"].query(f"CREATE {statement}")

    def create_pipe(self, credentials: Mapping[str, str]) -> None:
        source = self.folder.source(format=self.file_format, isContinuous=True)
        place = {"columns": COLUMNS}
        self.lab.create(self.name, source, credentials, destination=place, settings=HASTY)

    def add(self, file: str, rows: int, bad_row: int | None = None) -> None:
        ids = range(self.folder.rows, self.folder.rows + rows)
        self.folder.rows += rows
        self.put(file, ids, bad_row)

    def put(self, file: str, ids: range, bad_row: int | None = None) -> None:
        wrong = -1 if bad_row is None else ids[bad_row]
        query = (
            "SELECT toInt64(number) AS id,"
            f" toInt64(if(number = {wrong}, -1, number % 200)) AS value"
            f" FROM numbers({ids.start}, {len(ids)})"
            " SETTINGS output_format_parquet_row_group_size = 700"
        )
        self.folder.put(file, written_as(self.lab, self.file_format, query))
        (self.bad if bad_row is None else self.good).pop(file, None)
        (self.good if bad_row is None else self.bad)[file] = ids

    def repair(self) -> None:
        for file, ids in list(self.bad.items()):
            self.put(file, ids)
        self.lab.start(self.name)

    @contextlib.contextmanager
    def stuck_in(self, file: str, row: int) -> Iterator[str]:
        """Adds a large file, and yields the replica that writes it, once the table has the block
        before that row. A view delays the rest until the replica or the query is killed."""
        name, lab, first = self.name, self.lab, self.folder.rows
        delay = f"sleepEachRow(0.1) AS n FROM {name} WHERE id >= {first + row}"
        slow = f"SELECT {delay} SETTINGS function_sleep_max_microseconds_per_block = 0"
        lab["a"].query(f"CREATE MATERIALIZED VIEW {name}_slow ENGINE = Null AS {slow}")
        self.add(f"{file}-large", LARGE_SIZES[-1])
        written = f"SELECT count() FROM {name}_copy WHERE id >= {first}"
        lab.until(lambda: int(lab["a"].query(written)), "a part of the file is written")
        [rid] = (rid for rid in "ab" if lab[rid].query(f"SELECT 1 FROM system.processes {WRITES}"))
        lab["a"].query(
            f"DROP TABLE {name}_slow", database_atomic_wait_for_drop_and_detach_synchronously=0
        )
        yield rid

    def compare(self) -> None:
        lab, name = self.lab, self.name
        counts = {"files_loaded": len(self.good), "files_failed": len(self.bad)}
        status = lab.reach(name, "Running", files_waiting=0, **counts)
        assert {each.path for each in status.bad_files} == {f"{name}/{f}" for f in self.bad}
        ids = [each for file in self.good.values() for each in file]
        expected = f"{len(ids)}\t{sum(ids)}"
        replicated = "SELECT table FROM system.replicas WHERE database = 'default'"
        tables = lab["a"].query(replicated).split()
        own = [each for each in tables if each in (name, f"{name}_copy")]
        for table in (*own, *(each for each in tables if each.startswith(".inner"))):
            lab["a"].query(f"SYSTEM SYNC REPLICA `{table}` LIGHTWEIGHT")
        for table in own:
            query = f"SELECT count(), sum(id) FROM {table} WHERE value = id % 200"
            assert lab["a"].query(query) == expected, table
            assert lab.counts(table)[0] == len(ids), table
        assert lab["a"].query(f"SELECT sum(n), sum(ids) FROM {name}_sums") == expected


WRITES = "WHERE query_id LIKE '%write-%' AND query_kind = 'Insert'"


def cancel_write(lab: Lab, rid: str) -> None:
    lab[rid].query(f"KILL QUERY {WRITES} SYNC")


def kill_server(own: Comparison, rid: str) -> None:
    own.lab.kill(rid)
    own.lab.revive(rid)


def resize(own: Comparison, rid: str) -> None:
    with own.lab.lock:
        own.lab.set_pod(rid, serving=False)
        own.lab.reconcile(own.name)
    cancel_write(own.lab, rid)
    own.compare()
    own.lab.set_pod(rid)


def restart_controller(own: Comparison, rid: str) -> None:
    """The new controller repeats the load while the first attempt still runs."""
    first = own.lab[rid].query(f"SELECT query_id FROM system.processes {WRITES}")
    own.lab.restart_controller()
    own.compare()
    own.lab[rid].query(f"KILL QUERY WHERE query_id = '{first}' SYNC")


def alter_column(own: Comparison, rid: str) -> None:
    lab, name = own.lab, own.name
    lab.edit(name, desired="Stopped")
    lab.reach(name, "Stopping")
    cancel_write(lab, rid)
    lab.reach(name, "Stopped")
    for table in (f"{name}_copy", name):
        lab["a"].query(f"ALTER TABLE {table} MODIFY COLUMN value UInt64", alter_sync=2)
    lab.start(name)


def retry(own: Comparison, rid: str) -> None:
    own.repair()
    cancel_write(own.lab, rid)


Event = Callable[[Comparison, str], None]
EVENTS: tuple[Event, ...] = (kill_server, resize, restart_controller, alter_column, retry)


def play(own: Comparison, credentials: Mapping[str, str], table: str, *events: Event) -> None:
    """Loads good and bad files of all sizes, and lets each event interrupt a further one."""
    chance = random.Random(own.name)
    own.create_tables(table)
    for number, rows in enumerate((*SMALL_SIZES, *LARGE_SIZES)):
        size = "large" if rows in LARGE_SIZES or chance.random() < 0.3 else "small"
        own.add(f"{number}-good-{size}", rows)
        if rows in LARGE_SIZES or chance.random() < 0.5:
            own.add(
                f"{number}-bad-{size}", rows, chance.choice((0, chance.randrange(rows), -1, -1))
            )
    own.create_pipe(credentials)
    own.compare()
    for event in events:
        with own.stuck_in(event.__name__, chance.randrange(2, 5) * BLOCK_ROWS) as rid:
            event(own, rid)
        own.compare()
    own.repair()
    own.compare()
