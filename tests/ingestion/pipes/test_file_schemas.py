"""The fields of every file are compared with those that the pipe reads."""

from __future__ import annotations

import gzip

import pytest

from clickhouse_byoc.contract.pipes.status import IGNORED_NOTE
from clickhouse_byoc.warehouses.pipes import file_schemas
from tests.ingestion.pipes.bucket_pipes import (
    HASTY,
    NAMING_FORMATS,
    NO_DEDUPLICATION,
    errors_in,
    frequent_listings,  # noqa: F401 - a fixture
    put_row,
)
from tests.ingestion.pipes.commands import byoc
from tests.ingestion.pipes.files import KEYS, Folder
from tests.ingestion.pipes.inferred_tables import rows
from tests.ingestion.pipes.lab import Lab

LARGE = 2**53 + 1


def load(
    lab: Lab, name: str, file_format: str, columns: list[str], files: dict[str, str], **more
) -> Folder:
    folder = Folder(lab=lab, name=name)
    table = f"{name} (id UInt8, {', '.join(columns)}) ORDER BY id"
    lab["a"].query(f"CREATE TABLE {table} SETTINGS {NO_DEDUPLICATION}")
    for number, (file, values) in enumerate(files.items(), 1):
        put_row(folder, file_format, file, f"{number} AS id, {values}")
    pairs = (each.partition(" DEFAULT")[0].split(" ", 1) for each in ("id UInt8", *columns))
    place = {"columns": [{"name": column, "type": kind} for column, kind in pairs]}
    source = folder.source(format=file_format, isContinuous=more.pop("continuous", False))
    lab.create(name, source, KEYS, destination=place, settings=HASTY, **more)
    return folder


def test_avro_integers_arrive_exactly_or_their_file_is_bad(lab: Lab) -> None:
    files = {
        "whole": "20.0 AS price, 1 AS key, [1] AS parts",
        "long": f"10 AS price, toInt64({LARGE}) AS key, [toInt64(-{LARGE})] AS parts",
        "cents": "19.99 AS price, 1 AS key, [1] AS parts",
        "nan": "nan AS price, 1 AS key, [1] AS parts",
        "huge": "1e17 AS price, 1 AS key, [1] AS parts",
    }
    columns = ["price Int64", "key Int64", "parts Array(Int64)"]
    folder = load(lab, "exact", "Avro", columns, files, continuous=True)
    errors = errors_in(lab.reach("exact", "Running", files_loaded=2, files_failed=3))
    assert "cannot hold 19.99" in errors["cents"]
    assert rows(lab, "exact") == ["1|20|1|[1]", f"2|10|{LARGE}|[-{LARGE}]"]

    put_row(folder, "Avro", "late-cents", "6 AS id, 0.5 AS price, 1 AS key, [1] AS parts")
    put_row(folder, "Avro", "late-key", "7 AS id, 1 AS price, 1.5 AS key, [1] AS parts")
    errors = errors_in(lab.reach("exact", "Running", files_loaded=2, files_failed=5))
    assert "cannot hold 0.5" in errors["late-cents"]
    assert "cannot hold 1.5" in errors["late-key"]
    assert len(rows(lab, "exact")) == 2
    folder.bucket.delete(["exact/late-key"])
    lab.reach("exact", "Running", files_loaded=2, files_failed=4)


def test_avro_files_that_only_the_controller_can_judge_are_named(lab: Lab) -> None:
    price, at = "toDecimal64(1.5, 2) AS price", "toDateTime64('2026-01-05', 3) AS at"
    files = {
        "good": f"{price}, {at}, ['x'] AS tags",
        "labels": f"{price}, {at}, ['x'] AS labels",
        "double": f"19.99 AS price, {at}, ['x'] AS tags",
        "long": f"toInt64(10) AS price, {at}, ['x'] AS tags",
        "micros": f"{price}, {at.replace('3)', '6)')}, ['x'] AS tags",
    }
    columns = ["price Decimal(18, 2)", "at DateTime64(3)", "tags Array(String)", "n Int8 DEFAULT 1"]
    load(lab, "judged", "Avro", columns, files)
    errors = errors_in(lab.reach("judged", "Failed", files_loaded=1, files_failed=4))
    assert "lacks the field tags" in errors["labels"]
    assert "timestamp-micros" in errors["micros"]
    assert rows(lab, "judged", "id") == ["1"]


def test_a_header_that_lacks_a_nullable_enum_is_named_until_it_has_a_default(lab: Lab) -> None:
    files = {"a": "'x' AS kind", "b": "'x' AS sort"}
    load(lab, "kinds", "CSVWithNames", ["kind Nullable(Enum8('x' = 1))"], files)
    assert "lacks the field kind" in errors_in(lab.reach("kinds", "Failed", files_failed=1))["b"]
    assert rows(lab, "kinds") == ["1|x"]
    lab["a"].query("ALTER TABLE kinds MODIFY COLUMN kind DEFAULT NULL", alter_sync=2)
    lab.start("kinds")
    lab.reach("kinds", "Completed", files_loaded=2)
    assert rows(lab, "kinds") == ["1|x", "2|\\N"]


@pytest.mark.parametrize(
    ("file_format", "strict"), [*((each, True) for each in NAMING_FORMATS), ("Avro", False)]
)
def test_a_field_without_a_column_is_named_with_its_file(
    lab: Lab, file_format: str, strict: bool
) -> None:
    name = f"unread{file_format.lower()}{int(strict)}"
    files = {"a": "1 AS cost", "b": "2 AS price, 1 AS coupon", "c": "3 AS price"}
    load(lab, name, file_format, ["price UInt8 DEFAULT 7"], files, strict=strict)
    assert lab.reach(name, "Completed", files_loaded=3).notes[IGNORED_NOTE] == "cost, coupon"
    shown = " ".join(byoc(lab, "pipe", "show", name).ok().out.split())
    assert f"cost {name}/a, which lacks price" in shown
    assert f"coupon {name}/b" in shown


def test_a_file_waits_until_its_fields_are_checked(
    lab: Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as broken:
        broken.setattr(file_schemas, "schema_query", lambda *_: "SELECT throwIf(1, 'no answer')")
        load(lab, "unknown", "Parquet", ["price UInt8"], {"a": "1 AS price, 1 AS more"})
        status = lab.reach("unknown", "Degraded", files_loaded=0, files_waiting=1)
        assert lab.counts("unknown") == (0, 0)
    assert "the fields of unknown/a could not be read" in status.message
    assert lab.reach("unknown", "Completed").notes[IGNORED_NOTE] == "more"


def test_compressed_files_and_unusual_keys_are_read_once_without_a_listing(lab: Lab) -> None:
    folder = Folder(lab=lab, name="unusual")
    for number, key in enumerate(("a b+%20ü", "{1,2}*?", "it's", "packed.gz")):
        body = f'id,text,"more,{number}"\n{number},x,1\n'.encode()
        folder.put(key, gzip.compress(body) if key.endswith(".gz") else body)
    lab.create("unusual", folder.source(format="CSVWithNames"), KEYS, settings=HASTY)
    status = lab.reach("unusual", "Completed", files_loaded=4)
    assert status.notes[IGNORED_NOTE] == "more,0, more,1, more,2, more,3"
    cost = (
        "SELECT count(), sum(ProfileEvents['S3ListObjects']) FROM system.query_log"
        " WHERE type = 'QueryFinish' AND query LIKE 'SELECT groupArray%LineAsString%/unusual/%'"
    )
    lab["a"].query("SYSTEM FLUSH LOGS")
    lab["b"].query("SYSTEM FLUSH LOGS")
    found = [list(map(int, lab[rid].query(cost).split())) for rid in "ab"]
    assert list(map(sum, zip(*found, strict=True))) == [4, 0]
