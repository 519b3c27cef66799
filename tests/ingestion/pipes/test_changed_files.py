"""A file with a renamed column, and an overwritten file, are named in the status."""

from __future__ import annotations

from datetime import timedelta

import pytest

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import PIPE
from clickhouse_byoc.controller.pipes import file_loader
from clickhouse_byoc.controller.reconcile.pipe import reconcile_pipe
from clickhouse_byoc.warehouses.pipes.field_notes import REQUIRED_NOTE
from tests.ingestion.pipes.bucket_pipes import (
    HASTY,
    NAMING_FORMATS,
    NO_DEDUPLICATION,
    errors_in,
    frequent_listings,  # noqa: F401 - a fixture
    plain_table,
    put_row,
)
from tests.ingestion.pipes.files import KEYS, Folder
from tests.ingestion.pipes.inferred_tables import create_inferred, rows
from tests.ingestion.pipes.lab import Lab


@pytest.mark.parametrize("file_format", NAMING_FORMATS)
def test_a_renamed_column_makes_its_file_bad(lab: Lab, file_format: str) -> None:
    name = f"renamed{file_format.lower()}"
    folder = Folder(lab=lab, name=name)
    put_row(folder, file_format, "a", "1 AS id, toInt64(10) AS price")
    with lab.lock:
        create_inferred(lab, name, folder.source(format=file_format), settings=HASTY)
        put_row(folder, file_format, "b", "2 AS id, toInt64(20) AS unit_price")
        put_row(folder, file_format, "c", "3 AS id, 19.99 AS price")
        put_row(folder, file_format, "d", "toInt64(40) AS price, 4 AS id, 1 AS more")
    errors = errors_in(lab.reach(name, "Failed", files_failed=2))
    assert "another name" in errors["b"]
    assert errors.keys() == {"b", "c"}
    assert rows(lab, name) == ["1|10", "4|40"]


@pytest.mark.parametrize("file_format", ["Parquet", "Avro", "JSONEachRow"])
def test_later_files_may_lack_only_columns_with_a_default_or_a_folder(
    lab: Lab, file_format: str
) -> None:
    name = f"mixed{file_format.lower()}"
    folder = Folder(lab=lab, name=name)
    columns = "id UInt8, price UInt8, unit String DEFAULT 'EUR', land String, tags Array(String)"
    lab["a"].query(f"CREATE TABLE {name} ({columns}) ORDER BY id SETTINGS {NO_DEDUPLICATION}")
    put_row(folder, file_format, "land=DE/a", "1 AS id, 10 AS price, ['x'] AS tags")
    source = folder.source(format=file_format, isContinuous=True)
    source["bucket"]["url"] += "*"
    create_inferred(lab, name, source, settings=HASTY)
    lab.reach(name, "Running", files_loaded=1)
    put_row(folder, file_format, "land=FR/b", "2 AS id, 20 AS cost, ['x'] AS tags")
    put_row(folder, file_format, "land=FR/c", "3 AS id, 30 AS price, 'USD' AS unit, ['y'] AS tags")
    errors = errors_in(lab.reach(name, "Running", files_loaded=2, files_failed=1))
    assert "lacks the field price" in errors["b"]
    assert rows(lab, name) == ["1|10|EUR|DE|['x']", "3|30|USD|FR|['y']"]

    lab["a"].query(f"ALTER TABLE {name} MODIFY COLUMN price DEFAULT 7", alter_sync=2)
    lab.start(name)
    lab.reach(name, "Running", files_loaded=3, files_failed=0)
    assert rows(lab, name, "price") == ["10", "7", "30"]


def test_json_records_may_leave_out_a_field_that_is_not_renamed(lab: Lab) -> None:
    folder = Folder(lab=lab, name="sparse")
    folder.put("a.json", '{"id": 1, "text": "x", "more": 1}\n{"id": 2, "more": 1}\n')
    folder.put("b.json", '{"id": 3, "text": "x"}\n{"key": 4, "text": "x"}\n')
    folder.put("c.json", "no JSON")
    folder.put("d.json", '{"id": 5}\n')
    plain_table(lab, "sparse")
    lab.create("sparse", folder.source(), KEYS, settings=HASTY)
    errors = errors_in(lab.reach("sparse", "Failed", files_loaded=2, files_failed=2))
    assert "lacks the field id" in errors["b.json"]
    assert rows(lab, "sparse", "text, id") == ["x|1", "|2", "|5"]


def test_a_new_pipe_leaves_out_a_column_that_its_files_never_had(lab: Lab) -> None:
    folder = Folder(lab=lab, name="fewer_fields")
    put_row(folder, "Parquet", "a", "1 AS id")
    plain_table(lab, "fewer_fields")
    create_inferred(lab, "fewer_fields", folder.source(format="Parquet"), settings=HASTY)
    lab.reach("fewer_fields", "Completed", files_loaded=1)


def test_a_pipe_of_an_earlier_release_requires_fields_once_it_is_retried(lab: Lab) -> None:
    folder = Folder(lab=lab, name="upgraded")
    put_row(folder, "Parquet", "a", "1 AS id, 'x' AS text")
    lab.create("upgraded", folder.source(format="Parquet", isContinuous=True), KEYS, settings=HASTY)
    lab.reach("upgraded", "Running", files_loaded=1)
    with lab.lock:
        del lab.stage.kube.present(PIPE, NAMESPACE, "upgraded")["status"]["notes"][REQUIRED_NOTE]
        lab.reconcile("upgraded")
    put_row(folder, "Parquet", "b", "2 AS id")
    lab.reach("upgraded", "Running", files_loaded=2, files_failed=0)
    lab.start("upgraded")
    lab.reach("upgraded", "Running")
    put_row(folder, "Parquet", "c", "3 AS id")
    lab.reach("upgraded", "Running", files_loaded=2, files_failed=1)


def test_counts_have_the_time_of_their_listing(lab: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(file_loader, "LISTING_INTERVAL", timedelta(hours=1))
    monkeypatch.setattr(file_loader, "MIN_PAUSE_S", 3600)
    lab.create("slow", Folder(lab=lab, name="slow").source(isContinuous=True), KEYS)
    listed_at = lab.reach("slow", "Running", files_loaded=0).measured_at
    assert listed_at is not None
    with lab.lock:
        lab.stage.kube.now = listed_at + timedelta(minutes=9)
        reconcile_pipe(Key(NAMESPACE, "slow"), lab.stage.world)
        assert lab.pipe("slow").status.measured_at == listed_at
        lab.stage.kube.now = listed_at + timedelta(hours=2)
        reconcile_pipe(Key(NAMESPACE, "slow"), lab.stage.world)
        [loader] = lab.bucket_driver.loaders.values()
        before = loader.listing
        loader.done.put(None)  # ends the pause
        lab.until(lambda: loader.listing is not before, "the next listing")
        reconcile_pipe(Key(NAMESPACE, "slow"), lab.stage.world)
        assert lab.pipe("slow").status.measured_at == listed_at + timedelta(hours=2)


def test_an_overwritten_file_is_named_until_it_is_moved(lab: Lab) -> None:
    folder = Folder(lab=lab, name="again")
    folder.add("today.json")
    folder.put("same.json", '{"id": 99, "text": ""}')
    lab.create("again", folder.source(isContinuous=True), KEYS, settings=HASTY)
    lab.reach("again", "Running", files_loaded=2, files_overwritten=0)
    folder.put("same.json", '{"id": 99, "text": ""}')
    folder.add("today.json", "other.json")
    status = lab.reach("again", "Running", files_loaded=3, files_overwritten=1)
    assert status.overwritten_files == ("again/today.json",)

    lab.edit("again", desired="Stopped")
    assert lab.reach("again", "Stopped", files_overwritten=1).overwritten_files
    lab.start("again")
    lab.reach("again", "Running", files_waiting=0, files_overwritten=1)
    folder.bucket.delete(["again/today.json"])
    assert lab.reach("again", "Running", files_overwritten=0).overwritten_files == ()
