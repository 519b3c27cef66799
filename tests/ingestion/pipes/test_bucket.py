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
    short_pauses,  # noqa: F401 - a fixture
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


def folder_with_copies(lab: Lab, name: str) -> Folder:
    folder = Folder(lab=lab, name=name)
    folder.put("other.json", '{"id": 1}\n')
    for day in (1, 2, 3):
        folder.put(f"{day}.json", '{"id": 99}\n')
    return folder


def test_files_with_the_same_bytes_are_all_loaded(lab: Lab) -> None:
    lab.create("twins", folder_with_copies(lab, "twins").source(), KEYS, settings=HASTY)
    assert not lab.reach("twins", "Completed", files_loaded=4).figures.files_identical
    assert lab.counts("twins") == (4, 2)
    lab.delete("twins")


def test_a_later_copy_is_loaded_and_a_file_that_is_read_again_is_not(lab: Lab) -> None:
    name = "copies"
    folder = Folder(lab=lab, name=name)
    folder.put("0.json", '{"id": 99}\n')
    lab.create(name, folder.source(isContinuous=True), KEYS, settings=HASTY)
    lab.reach(name, "Running", files_loaded=1)
    folder_with_copies(lab, name)
    lab.reach(name, "Running", files_loaded=5)
    lab.edit(name, desired="Stopped")
    lab.reach(name, "Stopped")
    loaded = f"{Names(lab.pipe(name)).keeper_path}/processed"
    with keeper_session(lab.warehouse.keeper.address) as keeper:
        for node in keeper.children(loaded)[:3]:  # as after a crash before the commit
            keeper.delete_tree(f"{loaded}/{node}")
        for rid in "ab":  # a server remembers the files too
            lab.kill(rid)
            lab[rid].start()
            lab.set_pod(rid)
        lab.start(name)
        lab.until(lambda: len(keeper.children(loaded)) == 5, "the files are read again")
    assert lab.counts(name) == (5, 2)
    lab.delete(name)


def test_a_pipe_that_loads_batches_counts_files_with_the_same_bytes(lab: Lab) -> None:
    batches = HASTY | {"object_storage_max_file_count": 10}
    lab.create("batches", folder_with_copies(lab, "batches").source(), KEYS, settings=batches)
    lab.reach("batches", "Completed", files_loaded=4, files_identical=2)
    lab.delete("batches")


def test_attempts_at_a_large_bad_file_repeat_no_row_and_end(lab: Lab) -> None:
    folder = Folder(lab=lab, name="large")
    rows = "".join(f"{number},x\n" for number in range(1_200_000))
    folder.put("1.csv.gz", gzip.compress(f"{rows}seven,x\n".encode(), 1))
    for number in range(40):  # some are in its batch
        folder.put(f"2-{number}.csv", f"{2_000_000 + number},x\n")
    lab.create("large", folder.source(format="CSV", isContinuous=True), KEYS, settings=HASTY)
    lab.reach("large", "Running", files_loaded=40, files_failed=1)
    found, ids = lab.counts("large")
    assert found == ids
    assert lab["a"].query("SELECT count() FROM large WHERE id >= 2000000") == "40"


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


def test_files_of_a_killed_replica_arrive_once(lab: Lab) -> None:
    name = "held"
    folder = Folder(lab=lab, name=name)
    folder.add(*(f"{number:02}.json" for number in range(12)))
    lab["a"].query(f"CREATE TABLE {name} (id UInt64, text String) ORDER BY id")
    slow = f"SELECT sleep(if(getMacro('replica') = 'b', 3, 0)) AS n FROM {name}"
    lab["a"].query(f"CREATE MATERIALIZED VIEW {name}_slow ENGINE = Null AS {slow}")
    lab.set_pod("a", serving=False)
    lab.create(name, folder.source(), KEYS)
    locks = f"{Names(lab.pipe(name)).keeper_path}/processing"
    with keeper_session(lab.warehouse.keeper.address) as keeper:
        lab.until(lambda: keeper.children(locks), "b holds files")
        lab.kill("b")
        assert keeper.children(locks)
    lab.set_pod("a")
    lab["b"].start()  # with the rows that only it has
    assert lab.await_ids(name, folder.rows) == folder.rows


def test_a_failing_view_stops_the_pipe_and_neither_repeats_nor_skips_a_row(lab: Lab) -> None:
    folder = Folder(lab=lab, name="shown")
    folder.add("1.json", "2.json")
    lab["a"].query("CREATE TABLE shown (id UInt64, text String) ORDER BY id")
    failing = "SELECT throwIf(id = 1) AS n FROM shown"
    lab["a"].query(f"CREATE MATERIALIZED VIEW bad ORDER BY n AS {failing}")
    with (
        lab.lock
    ):  # the controller is late, so there are more attempts than the server allows by default
        lab.create("shown", folder.source(isContinuous=True), KEYS, settings=HASTY)
        lab.reconcile("shown")
        error = f"{lab.pipe('shown').key}__queue): Failed to process"
        lab.until(lambda: sum(lab[rid].log().count(error) for rid in "ab") > 14, "many attempts")
        folder.add(*(f"later{number}.json" for number in range(40)), rows=1)
    assert "view default.bad fails" in lab.reach("shown", "Failed").message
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
        lab.until(lambda: any("of the pipe: while" in lab[r].log() for r in "ab"), "an error")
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
