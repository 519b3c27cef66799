"""A file's rows reach the table and its views only if the whole file is good, and then once."""

from __future__ import annotations

import itertools
from collections.abc import Callable

import pytest

from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.controller.pipes.file_loader import FileLoader
from clickhouse_byoc.controller.pipes.file_writes import FileWriter
from clickhouse_byoc.warehouses.pipes import loads
from tests.ingestion.pipes.bucket_pipes import HASTY, errors_in, plain_table
from tests.ingestion.pipes.files import KEYS, Folder, written_as
from tests.ingestion.pipes.lab import Lab
from tests.ingestion.pipes.whole_files import (
    BLOCK_ROWS,
    EVENTS,
    TABLES,
    Comparison,
    Event,
    cancel_write,
    play,
    resize,
    small_blocks,  # noqa: F401 - a fixture
)

FORMATS = ("CSV", "JSONEachRow", "Parquet", "Avro", "TabSeparatedWithNames")
CASES = [
    (file_format, table, (EVENTS * 2)[number : number + 2])
    for number, (file_format, table) in enumerate(zip(FORMATS, itertools.cycle(TABLES)))
]
small = pytest.mark.usefixtures("small_blocks")


def comparison(lab: Lab, name: str, file_format: str = "CSV") -> Comparison:
    return Comparison(folder=Folder(lab=lab, name=name), file_format=file_format)


@small
@pytest.mark.parametrize(("file_format", "table", "events"), CASES, ids=FORMATS)
def test_tables_equal_the_good_files_after_any_event(
    lab: Lab, file_format: str, table: str, events: tuple[Event, ...]
) -> None:
    play(comparison(lab, f"whole{file_format.lower()}", file_format), KEYS, table, *events)


@small
def test_a_server_that_cannot_cut_blocks_repeats_no_row(
    lab: Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(loads, "EXACT_BLOCKS", "a setting of a later release")
    play(comparison(lab, "uncut", "Parquet"), KEYS, "window", resize)


@pytest.mark.parametrize("is_staged", [True, False], ids=["staged", "streamed"])
def test_a_bad_last_line_after_several_real_blocks_leaves_no_row(
    lab: Lab, monkeypatch: pytest.MonkeyPatch, is_staged: bool
) -> None:
    monkeypatch.setattr(FileLoader, "fits_stage", lambda *_: is_staged)
    name, rows = f"real{int(is_staged)}", 2 * loads.BLOCK_ROWS + 1000
    folder = Folder(lab=lab, name=name)
    folder.put("a-good.csv", "1,x\n" * rows)
    folder.put("b-bad.csv", "2,x\n" * rows + "oops,x\n")
    plain_table(lab, name)
    lab.create(name, folder.source(format="CSV"), KEYS, settings=HASTY)
    lab.until(lambda: lab.pipe(name).has_ended, "the pipe ends", within_s=120)
    lab.reach(name, "Failed", files_loaded=1, files_failed=1)
    assert lab.counts(name) == (rows, 1)


@pytest.mark.parametrize("file_format", ["Parquet", "Avro"])
def test_a_truncated_or_foreign_file_is_bad(lab: Lab, file_format: str) -> None:
    name = f"cut{file_format.lower()}"
    folder = Folder(lab=lab, name=name)
    whole = written_as(lab, file_format, "SELECT number AS id, 'x' AS text FROM numbers(1000)")
    for key, body in {"good": whole, "cut": whole[:-100], "foreign": b"hello"}.items():
        folder.put(key, body)
    plain_table(lab, name)
    lab.create(name, folder.source(format=file_format), KEYS, settings=HASTY)
    lab.reach(name, "Failed", files_loaded=1, files_failed=2)
    assert lab.counts(name) == (1000, 1000)


def test_a_file_that_overflows_the_stage_is_streamed(
    lab: Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(loads, "MAX_STAGE_BYTES", 1)
    monkeypatch.setattr(FileLoader, "fits_stage", lambda *_: True)
    folder = Folder(lab=lab, name="overflow")
    folder.put("1.csv", f"1,{'x' * 1000}\n" * 10_000)
    lab.create("overflow", folder.source(format="CSV"), KEYS, settings=HASTY)
    lab.reach("overflow", "Completed", files_loaded=1)
    assert lab.counts("overflow") == (10_000, 1)


def once_before(monkeypatch: pytest.MonkeyPatch, method: str, action: Callable[[], object]) -> None:
    original, pending = getattr(FileWriter, method), [action]

    def patched(*arguments: object) -> object:
        while pending:
            pending.pop()()
        return original(*arguments)

    monkeypatch.setattr(FileWriter, method, patched)


@small
@pytest.mark.parametrize("change", ["bad", "good", "deleted"])
def test_a_file_that_changes_after_its_check_is_checked_again(
    lab: Lab, monkeypatch: pytest.MonkeyPatch, change: str
) -> None:
    own = comparison(lab, f"swapped{change}")
    own.create_tables()
    own.add("large", 3 * BLOCK_ROWS)
    changed = []

    def swap() -> None:
        if change == "deleted":
            own.folder.bucket.delete([f"{own.name}/large"])
            own.good.clear()
        else:
            own.add("large", 3 * BLOCK_ROWS, -1 if change == "bad" else None)
        changed.append(True)

    once_before(monkeypatch, "write", swap)
    own.create_pipe(KEYS)
    lab.until(lambda: changed, "the file has been checked")
    own.compare()
    assert not lab.pipe(own.name).status.figures.files_overwritten


@small
def test_a_violated_constraint_makes_only_its_file_bad(lab: Lab) -> None:
    own = comparison(lab, "limited")
    own.create_tables()
    lab["a"].query("ALTER TABLE limited ADD CONSTRAINT c CHECK id NOT IN (1400, 1505)")
    for file, rows in {"1-large": 3 * BLOCK_ROWS, "2": 10, "3": 10}.items():
        own.add(file, rows)
    own.bad = {file: own.good.pop(file) for file in ("1-large", "2")}
    own.create_pipe(KEYS)
    own.compare()


def test_a_batch_whose_view_has_failed_is_completed_in_all_tables(lab: Lab) -> None:
    own = comparison(lab, "resumed")
    own.create_tables()
    failing = "SELECT throwIf(id = 1) AS n FROM resumed_copy"
    lab["a"].query(f"CREATE MATERIALIZED VIEW resumed_fails ENGINE = Null AS {failing}")
    for number in range(8):
        own.add(str(number), 10)
    own.create_pipe(KEYS)
    assert lab.reach("resumed", "Failed").reason == "ViewFailed"
    lab["a"].query("DROP TABLE resumed_fails")
    lab.start("resumed")
    own.compare()


@small
@pytest.mark.parametrize("cause", ["deleted", "window"])
def test_a_load_that_cannot_be_completed_is_reported_and_not_repeated(lab: Lab, cause: str) -> None:
    own = comparison(lab, f"cut{cause}")
    own.create_tables()
    own.create_pipe(KEYS)
    with own.stuck_in("1", 2 * BLOCK_ROWS) as rid:
        lab.edit(own.name, desired="Stopped")
        lab.reach(own.name, "Stopping")
        cancel_write(lab, rid)
    lab.reach(own.name, "Stopped")
    before = lab.counts(own.name)
    if cause == "deleted":
        own.folder.bucket.delete([f"{own.name}/1-large"])
    else:
        table = f"SELECT zookeeper_path FROM system.replicas WHERE table = '{own.name}'"
        with keeper_session(lab.warehouse.keeper.address) as keeper:
            keeper.delete_children(f"{lab['a'].query(table)}/deduplication_hashes")
    lab.start(own.name)
    status = lab.reach(own.name, "Running", files_loaded=0, files_waiting=0, files_failed=1)
    assert cause in errors_in(status)["1-large"]
    assert lab.counts(own.name) == before


def test_a_pipe_is_refused_if_a_table_cannot_drop_repeats(lab: Lab) -> None:
    folder = Folder(lab=lab, name="unsafe")
    folder.add("1.json")
    plain_table(lab, "unsafe")
    lab["a"].query("CREATE USER skipper SETTINGS deduplicate_insert = 'enable'")
    try:
        lab.create("unsafe", folder.source(), KEYS, settings=HASTY)
        assert "equal inserts of skipper" in lab.reach("unsafe", "Failed").message
    finally:
        lab["a"].query("DROP USER skipper")
    lab["a"].query("CREATE MATERIALIZED VIEW unsafe_view ENGINE = Memory AS FROM unsafe SELECT id")
    lab.start("unsafe")
    status = lab.reach("unsafe", "Failed")
    assert (status.reason, "engine Memory" in status.message) == ("NoDeduplication", True)
    assert lab.counts("unsafe") == (0, 0)
