"""Pipes from an emulated bucket into genuine servers."""

from __future__ import annotations

import gzip

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.discovery import destination_columns
from clickhouse_byoc.warehouses.pipes.fields import BUCKET_FIELDS
from clickhouse_byoc.warehouses.pipes.tables import KEEPER_ROOT, Names
from tests.ingestion.pipes.bucket_pipes import (
    HASTY,
    plain_table,
)
from tests.ingestion.pipes.files import KEYS, Folder
from tests.ingestion.pipes.lab import Lab


def test_a_bad_file_is_named_and_can_be_loaded_after_its_repair(lab: Lab) -> None:
    folder = Folder(lab=lab, name="once")
    folder.add(*(f"{number}.json" for number in range(12)))
    folder.put("bad.json", '{"id": "seven"}\n')
    folder.put("empty.json", "")
    folder.put("empty.json.gz", gzip.compress(b""))
    plain_table(lab, "once")
    lab.create("once", folder.source(), KEYS, settings=HASTY)

    status = lab.reach("once", "Failed", files_loaded=13, files_failed=1)
    assert (status.reason, [each.path for each in status.bad_files]) == (
        "BadFiles",
        ["once/bad.json"],
    )
    assert "seven" in status.bad_files[0].error
    folder.add("bad.json")
    lab.start("once")
    assert lab.reach("once", "Completed", files_loaded=14, files_failed=0).bad_files == ()
    assert lab.counts("once") == (folder.rows, folder.rows)
    assert "sesame" not in lab.everything_readable()

    uid = lab.pipe("once").uid
    lab.delete("once")
    with keeper_session(lab.warehouse.keeper.address) as keeper:
        assert uid not in keeper.children(KEEPER_ROOT)
    assert "_byoc_pipe" not in lab["a"].query("SELECT name FROM system.named_collections")


def test_equal_files_are_all_loaded_also_in_batches_and_later(lab: Lab) -> None:
    folder = Folder(lab=lab, name="twins")
    lab["a"].query("CREATE TABLE twins (dt Date, id UInt64, path String) ORDER BY dt")
    for day in (3, 4):
        folder.put(f"dt=2027-01-0{day}/stock.csv", "id\n7\n")
    source = folder.source(format="CSVWithNames", isContinuous=True)
    source["bucket"]["url"] += "*"
    columns = {"dt": "Date", "id": "UInt64", "path": "String"}
    lab.create(
        "twins",
        source,
        KEYS,
        destination={"columns": [{"name": name, "type": kind} for name, kind in columns.items()]},
        fieldMappings=[{"sourceField": "_path", "destinationField": "path"}],
        settings=HASTY | {"object_storage_max_file_count": 10},
    )
    lab.reach("twins", "Running", files_loaded=2)
    folder.put("dt=2027-01-05/stock.csv", "id\n7\n")
    lab.reach("twins", "Running", files_loaded=3, files_identical=0)
    assert lab.counts("twins") == (3, 1)
    assert lab["a"].query("SELECT dt, path FROM twins ORDER BY dt").splitlines() == [
        f"2027-01-0{day}\ttwins/dt=2027-01-0{day}/stock.csv" for day in (3, 4, 5)
    ]


def test_deleted_bad_files_do_not_count_against_the_loaded_ones(lab: Lab) -> None:
    folder = Folder(lab=lab, name="counted")
    folder.add("1.json", "2.json", "3.json")
    for name in ("x.json", "y.json"):
        folder.put(name, "no JSON")
    lab.create("counted", folder.source(isContinuous=True), KEYS, settings=HASTY)
    lab.reach("counted", "Running", files_loaded=3, files_failed=2)
    folder.bucket.delete(["counted/x.json", "counted/y.json"])
    assert lab.reach("counted", "Running", files_loaded=3, files_failed=0).bad_files == ()


def test_a_backlog_of_small_files_needs_few_inserts(lab: Lab) -> None:
    folder = Folder(lab=lab, name="backlog")
    folder.add(*(f"{number}.json" for number in range(300)), rows=1)
    lab.create("backlog", folder.source(), KEYS)
    lab.reach("backlog", "Completed", files_loaded=300)
    assert lab.counts("backlog") == (300, 300)
    blocks = "SELECT max(max_block_number) + 1 FROM system.parts WHERE table = 'backlog'"
    assert lab["a"].query(blocks) == "3"


def test_a_continuous_pipe_keeps_its_position(lab: Lab) -> None:
    name = "going"
    folder = Folder(lab=lab, name=name)
    folder.add("1.json", "2.json")
    plain_table(lab, name)
    lab.create(name, folder.source(isContinuous=True), KEYS)
    lab.await_ids(name, 20)
    lab.edit(name, desired="Stopped")
    lab.reach(name, "Stopped")
    folder.add("0.json", "4.json")
    lab.put_secret(f"pipe-{name}", KEYS | {"secret_access_key": "another-sesame"})
    lab.start(name)
    lab.reach(name, "Running", files_loaded=4, files_waiting=0)
    folder.add("5.json")

    assert lab.await_ids(name, 50) == 50
    assert lab.local_tables("c") == []


def test_a_failing_view_stops_the_pipe_and_neither_repeats_nor_skips_a_row(lab: Lab) -> None:
    folder = Folder(lab=lab, name="shown")
    folder.add("1.json", "2.json")
    lab["a"].query("CREATE TABLE shown (id UInt64, text String) ORDER BY id")
    failing = "SELECT throwIf(id = 1) AS n FROM shown"
    lab["a"].query(f"CREATE MATERIALIZED VIEW bad ORDER BY n AS {failing}")
    lab.create("shown", folder.source(isContinuous=True), KEYS, settings=HASTY)
    assert "view default.bad fails" in lab.reach("shown", "Failed").message
    folder.add(*(f"later{number}.json" for number in range(40)), rows=1)
    lab["a"].query("DROP TABLE bad")
    lab.start("shown")
    assert lab.await_ids("shown", folder.rows) == folder.rows
    assert lab.reach("shown", "Running").bad_files == ()


def test_files_wait_while_a_column_or_the_table_has_another_name(lab: Lab) -> None:
    folder = Folder(lab=lab, name="moved")
    folder.add("1.json")
    lab.create("moved", folder.source(isContinuous=True), KEYS, settings=HASTY)
    lab.reach("moved", "Running", files_loaded=1)
    with lab.lock:  # the file is there before the controller looks
        lab["a"].query("ALTER TABLE moved RENAME COLUMN text TO body")
        folder.add("2.json")
        [loader] = lab.bucket_driver.loaders.values()
        lab.until(lambda: loader.attempts, "an error")
    assert lab.reach("moved", "Failed").reason == "NoColumn"
    lab["a"].query("ALTER TABLE moved RENAME COLUMN body TO text")
    lab.start("moved")
    assert lab.await_ids("moved", 20) == 20
    assert lab["a"].query("SELECT countIf(text = '') FROM moved") == "0"

    lab["a"].query("RENAME TABLE moved TO elsewhere")
    assert lab.reach("moved", "Failed").reason == "NoTable"


def test_files_are_not_loaded_again_when_keeper_has_lost_their_list(lab: Lab) -> None:
    folder = Folder(lab=lab, name="lost")
    folder.add("1.json")
    lab.create("lost", folder.source(isContinuous=True), KEYS)
    lab.reach("lost", "Running")
    lab.await_ids("lost", 10)
    lab.edit("lost", desired="Stopped")
    lab.reach("lost", "Stopped")
    with keeper_session(lab.warehouse.keeper.address) as keeper:
        keeper.delete_tree(Names(lab.pipe("lost")).keeper_folder)
    lab.start("lost")
    assert lab.reach("lost", "Failed").reason == "ProgressLost"


def test_the_url_can_name_one_file_or_a_folder(lab: Lab) -> None:
    folder = Folder(lab=lab, name="named")
    folder.add("1.json", "1.json.old", "deeper/1.json")
    base = folder.source()["bucket"]["url"].removesuffix("*")
    lab.create("file", folder.source(url=f"{base}1.json"), KEYS)
    lab.create("folder", folder.source(url=base), KEYS)
    lab.reach("file", "Completed", files_loaded=1)
    lab.reach("folder", "Completed", files_loaded=2)
    assert (lab.counts("file"), lab.counts("folder")) == ((10, 10), (20, 20))


def test_a_source_without_files_says_so(lab: Lab) -> None:
    source = Folder(lab=lab, name="nothing").source()
    lab.create("nothing", source, KEYS)
    elsewhere = source["bucket"]["url"].replace("/data-", "/absent-")
    lab.create("nowhere", {"bucket": source["bucket"] | {"url": elsewhere}}, KEYS)
    assert lab.reach("nothing", "Failed").reason == "NoFiles"
    assert "bucket does not exist" in lab.reach("nowhere", "Degraded").message


def test_columns_come_from_the_table_or_the_files(lab: Lab) -> None:
    folder = Folder(lab=lab, name="typed")
    source = folder.source(format="CSVWithNames", delimiter=";")
    spec = {"service": "main", "source": source, "destination": {"table": "typed"}}
    mapped = {"fieldMappings": [{"sourceField": "_file", "destinationField": "file"}]}
    draft = pipe_from({"metadata": {"name": "draft", "uid": "2"}, "spec": spec | mapped})

    def columns() -> dict[str, str]:
        with lab.replica(KEYS) as replica:
            return {each.name: each.type for each in destination_columns(replica, draft)}

    with pytest.raises(InvalidRequestError, match="cannot be read"):
        columns()
    folder.put("1.csv.gz", gzip.compress(b"id;day;text\n1;2026-01-05;a,b\n"))
    assert columns() == {
        "id": "Nullable(Int64)",
        "day": "Nullable(Date32)",
        "text": "Nullable(String)",
        "file": BUCKET_FIELDS["_file"],
    }
    lab["a"].query(
        "CREATE TABLE typed (id UInt8, text String DEFAULT 'x', file String, n UInt8 DEFAULT 7,"
        " twice UInt8 MATERIALIZED 2 * id) ORDER BY id"
    )
    assert columns() == {"id": "UInt8", "text": "String", "file": "String", "n": "UInt8"}

    lab.create(
        "typed",
        source,
        KEYS,
        destination={"columns": [{"name": n, "type": t} for n, t in columns().items()]},
        **mapped,
    )
    lab.reach("typed", "Completed")
    lab.counts("typed")
    assert lab["a"].query("SELECT *, twice FROM typed") == "1\ta,b\t1.csv.gz\t7\t2"
