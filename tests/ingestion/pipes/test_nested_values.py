"""At any depth, a value is stored as it was sent or makes its record bad, and a field is named."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.status import IGNORED_NOTE
from clickhouse_byoc.warehouses.pipes import file_schemas
from clickhouse_byoc.warehouses.pipes.field_notes import REQUIRED_NOTE
from clickhouse_byoc.warehouses.pipes.fields import PROBLEM, Layout
from clickhouse_byoc.warehouses.server.statements import literal
from tests.ingestion.pipes.bucket_pipes import HASTY, errors_in, put_row
from tests.ingestion.pipes.files import KEYS, Folder, written_as
from tests.ingestion.pipes.inferred_tables import create_inferred, rows
from tests.ingestion.pipes.lab import Lab

FORMATS = ("JSONEachRow", "Parquet", "Avro", "CSVWithNames", "TabSeparatedWithNames")
SHAPES = {
    "Array(Array({}))": "[[{}]]",
    "Map(String, {})": "map('k', {})",
    "Array(Tuple(`a b` {}, s String))": "[({}, 'x')]",
    "Map(String, Array(Tuple(t Tuple(n {}))))": "map('k', [tuple(tuple({}))])",
}
SCALARS = [
    ("UInt8", "Int64", "255", "300"),
    ("Int64", "Float64", "20", "19.99"),
    ("UInt16", "Nullable(Int64)", "1", "NULL"),
    ("Decimal(9, 2)", "Decimal(18, 4)", "'1.25'", "'1.255'"),
    ("Date", "Date32", "'2026-01-05'", "'1950-01-05'"),
    ("DateTime", "DateTime64(3)", "'2026-01-05 10:00:00'", "'2026-01-05 10:00:00.5'"),
    ("DateTime", "DateTime64(0)", "'2026-01-05 10:00:00'", "'2200-01-05 10:00:00'"),
    ("DateTime64(3)", "DateTime64(6)", "'1950-01-05 10:00:00.123'", "'2026-01-05 10:00:00.1234'"),
]
"""The type of a column, that of the source, and a value that fits and one that does not."""


def layout_of(file_format: str, **columns: str) -> Layout:
    source = {"bucket": {"url": "s3://a/*", "format": file_format}}
    place = {"columns": [{"name": name, "type": kind} for name, kind in columns.items()]}
    pipe = pipe_from({"spec": {"service": "s", "source": source, "destination": place}})
    return Layout(pipe=replace(pipe, status=replace(pipe.status, notes={REQUIRED_NOTE: "true"})))


def read(lab: Lab, layout: Layout, data: bytes) -> list[list[str]]:
    """Returns the first column and the problem of each record."""
    query = (
        f"WITH {layout.aliases} SELECT toString({layout.fields[0].value}), {PROBLEM}"
        f" FROM (SELECT *, '' AS _path FROM format({layout.format}, {literal(layout.structure)},"
        f" unhex('{data.hex()}'))) AS source FORMAT JSONCompactEachRow"
    )
    return [json.loads(line) for line in lab["a"].query(query, **layout.settings).splitlines()]


@pytest.mark.parametrize("file_format", FORMATS)
@pytest.mark.parametrize("shape", ["{}", *SHAPES])
def test_a_value_that_does_not_fit_makes_its_record_bad(
    lab: Lab, file_format: str, shape: str
) -> None:
    has_literals = file_format in FORMATS[3:] and shape != "{}"
    pattern = SHAPES.get(shape, "{}")
    shape = shape.replace("`a b`", "a") if file_format == "Avro" else shape
    for kind, sent_as, good, bad in SCALARS:
        is_judged_by_schema = file_format == "Avro" and "Int" not in kind
        is_omitted = bad == "NULL" and file_format == "JSONEachRow" and "Tuple" in shape
        if is_judged_by_schema or is_omitted or (has_literals and sent_as == "Float64"):
            continue  # the tests below have these; the parser refuses the last
        values = ", ".join(pattern.format(f"CAST({each}, '{sent_as}')") for each in (good, bad))
        query = f"SELECT CAST(arrayJoin([{values}]), '{shape.format(sent_as)}') AS v, [1] AS w"
        layout = layout_of(file_format, v=shape.format(kind), w="Array(UInt8)")
        stored, rejected = read(lab, layout, written_as(lab, file_format, query))
        own = pattern.format(f"CAST({good}, '{kind}')")
        expected = lab["a"].query(f"SELECT toString({own}) FORMAT TSVRaw")
        assert stored == [expected, ""], kind
        assert "column v of type" in rejected[1], kind


@pytest.mark.parametrize(
    ("kind", "good", "bad", "cause"),
    [
        ("Int8", "12.00", "12.05", ""),
        ("UInt128", 2**128 - 1, 2**128 + 5, ""),
        ("Float64", 2**60, 2**53 + 1, ""),
        ("Float64", "12.5", "12,50", "decimal comma"),
        ("Decimal(9, 2)", "12.5", "1.200,50", "decimal comma"),
        ("DateTime", "31/01/2026", "01/02/2026", "day and month"),
        ("Map(UInt8, String)", {"1": "x"}, {"300": "x"}, ""),
        ("Tuple(UInt8, Date)", [1, "2026-01-05"], [1, "2026-02-30"], ""),
        ("Tuple(a UInt8, b UInt8)", {"a": 1}, {"a": 1, "b": -1}, ""),
        ("Array(String)", ["x"], [None], ""),
    ],
)
def test_json_values(lab: Lab, kind: str, good: object, bad: object, cause: str) -> None:
    data = "\n".join(json.dumps({"v": each}) for each in (good, bad)).encode()
    stored, rejected = read(lab, layout_of("JSONEachRow", v=kind), data)
    assert stored[1] == ""
    assert "cannot hold" in rejected[1]
    assert cause in rejected[1]


@pytest.mark.parametrize("file_format", ["Parquet", "Avro"])
def test_numbers_of_another_type_are_not_rounded_or_wrapped(lab: Lab, file_format: str) -> None:
    name = f"numbers{file_format.lower()}"
    folder = Folder(lab=lab, name=name)
    nested = "Array(Tuple(n Float32, x Float64))"
    columns = f"id UInt8, wide Float64, narrow Float32, huge UInt128, nested {nested}"
    lab["a"].query(f"CREATE TABLE {name} ({columns}) ORDER BY id")
    good = {"wide": f"toInt64({2**60})", "narrow": "0.5", "huge": "toInt64(7)", "n": "toInt64(3)"}
    bad = {"wide": f"toInt64({2**53 + 1})", "narrow": "1e300", "huge": "toInt64(-1)"}
    bad["n"] = f"toInt64({2**24 + 1})"
    files = {"good": {}, "floats": {"wide": "0.25"}} | {key: {key: bad[key]} for key in bad}
    row = "SELECT {id} AS id, {wide} AS wide, {narrow} AS narrow, {huge} AS huge,"
    row += " CAST([({n}, 0.1)], 'Array(Tuple(n Int64, x Float64))') AS nested"
    for number, (file, change) in enumerate(files.items()):
        folder.put(file, written_as(lab, file_format, row.format(id=number, **good | change)))
    create_inferred(lab, name, folder.source(format=file_format), settings=HASTY)
    status = lab.reach(name, "Failed", files_failed=len(bad))
    assert {each.path.rpartition("/")[2] for each in status.bad_files} == bad.keys()
    assert all("cannot hold" in each.error for each in status.bad_files), status
    assert rows(lab, name, f"id, if(wide = {2**60}, 60, wide), narrow, huge, nested") == [
        "0|60|0.5|7|[(3,0.1)]",
        "1|0.25|0.5|7|[(3,0.1)]",
    ]


def test_avro_types_are_compared_at_any_depth() -> None:
    money = {"type": "record", "name": "a.Money", "fields": [{"name": "sum", "type": "double"}]}
    items = {"type": "array", "items": ["null", "Money"]}
    fields = [{"name": "total", "type": money}, {"name": "items", "type": items}]
    fields.append({"name": "next", "type": ["null", "Order"]})
    schema = file_schemas.avro_fields(json.dumps({"name": "Order", "fields": fields}))
    layout = layout_of("Avro", items="Array(Tuple(sum Decimal(9, 2)))")
    [fault] = file_schemas.faults(layout, schema)
    assert "double of the field items.sum" in fault
    assert file_schemas.unmatched(layout, schema) == (["next", "total"], [])


@pytest.mark.parametrize("file_format", ["JSONEachRow", "Parquet"])
def test_new_and_renamed_nested_fields_are_named(lab: Lab, file_format: str) -> None:
    name = f"deep{file_format.lower()}"
    folder = Folder(lab=lab, name=name)
    first = "('Ann',)::Tuple(name String) AS user, [(1, 1)]::Array(Tuple(k Int8, n Int8)) AS items"
    put_row(folder, file_format, "a", f"1 AS id, {first}")
    later = "('Bo', 'premium')::Tuple(name String, tariff String) AS user,"
    later += " [(1, 2, (3,))]::Array(Tuple(k Int8, count Int8, more Tuple(x Int8))) AS items"
    if file_format == "Parquet":  # there, a file that lacks a nested field is bad
        later = later.replace("(3,))", "(3,), 4)").replace("(x Int8)", "(x Int8), n Int8")
    source = folder.source(format=file_format, isContinuous=True)
    create_inferred(lab, name, source, settings=HASTY)
    put_row(folder, file_format, "b", f"2 AS id, {later}")
    expected = "items.count, items.more, user.tariff"
    lab.until(lambda: lab.pipe(name).status.notes.get(IGNORED_NOTE) == expected, expected)
    lab.await_ids(name, 2)

    lab.edit(name, desired="Stopped")
    lab.reach(name, "Stopped")
    wider = "Tuple(name Nullable(String), tariff Nullable(String))"
    lab["a"].query(f"ALTER TABLE {name} MODIFY COLUMN user {wider}", alter_sync=2)
    put_row(folder, file_format, "c", f"3 AS id, {later}")
    lab.start(name)
    lab.await_ids(name, 3)
    assert rows(lab, name, "user.tariff") == ["\\N", "\\N", "premium"]


def test_a_key_in_any_record_is_named(lab: Lab) -> None:
    folder = Folder(lab=lab, name="late_key")
    records = [json.dumps({"id": n, "user": {"name": "x"}}).encode() for n in range(30_000)]
    records[28_000] = b'{"id": 28000, "coupon": "SPRING", "user.name": "flat"}'
    records[29_000] = b'{"id": 29000, "user": {"name": "caf\xe9\t", "Name": 1e999}}'
    folder.put("1.jsonl", b"\n".join(records))
    columns = [{"name": "id", "type": "UInt32"}, {"name": "user", "type": "Tuple(name String)"}]
    place = {"columns": columns}
    lab.create("late_key", folder.source(), KEYS, destination=place, strict=False, settings=HASTY)
    notes = lab.reach("late_key", "Completed").notes
    assert notes[IGNORED_NOTE] == "coupon, user.Name, user.name"


def test_the_last_of_many_columns_is_checked(lab: Lab) -> None:
    folder = Folder(lab=lab, name="widest")
    samples = {
        "UInt8": "1",
        "Nullable(String)": "x",
        "Float64": "1.5",
        "DateTime64(3)": "2026-01-05",
    }
    kinds = [*samples][::-1] * 75
    names = ["id", *(f"c{n}" for n in range(1, len(kinds)))]
    good = f"{','.join(names)}\n{','.join(samples[kind] for kind in kinds)}"
    folder.put("good.csv", good)
    folder.put("wraps.csv", good + "000")
    columns = [{"name": name, "type": kind} for name, kind in zip(names, kinds, strict=True)]
    source = folder.source(format="CSVWithNames")
    lab.create("widest", source, KEYS, destination={"columns": columns}, settings=HASTY)
    lab.until(lambda: lab.pipe("widest").has_ended, "the end")
    status = lab.pipe("widest").status
    assert "c299 of type UInt8 cannot hold 1000" in errors_in(status).get("wraps.csv", ""), status
    assert lab.counts("widest") == (1, 1)
