"""An ordinary file needs no option, and a refusal names its cause."""

from __future__ import annotations

import json

import pytest

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.discovery import destination_columns
from tests.ingestion.pipes.bucket_pipes import HASTY, errors_in, plain_table
from tests.ingestion.pipes.files import KEYS, Folder
from tests.ingestion.pipes.inferred_tables import create_inferred, rows
from tests.ingestion.pipes.lab import Lab
from tests.ingestion.pipes.refusals import refusal

FILES = {
    "semicolons": ("id;city;n\n1;Paris;10\n", "1|Paris|10"),
    "tabs": ("id\tcity\tn\n1\tLe Mans, FR\t10\n", "1|Le Mans, FR|10"),
    "blanks": ("id,zip\n1,01067\n\n\n", "1|01067"),
    "codes": (
        "id,phone,code\n1,+4930123,12345678901234567890123\n",
        "1|+4930123|12345678901234567890123",
    ),
    "german": (
        "\ufeffid;city;sum;n;day\r\n1;Köln;12,50;1.200;01/02/2026\r\n",
        "1|Köln|12,50|1.200|01/02/2026",
    ),
}


def columns_of(lab: Lab, source: dict, table: str = "absent") -> dict[str, str]:
    spec = {"service": "main", "source": source, "destination": {"table": table}}
    draft = pipe_from({"metadata": {"name": "draft", "uid": "4"}, "spec": spec})
    with lab.replica(KEYS) as replica:
        return {each.name: each.type for each in destination_columns(replica, draft)}


@pytest.mark.parametrize("name", FILES)
def test_a_delimiter_needs_no_option(lab: Lab, name: str) -> None:
    folder, (text, row) = Folder(lab=lab, name=name), FILES[name]
    folder.put("1.csv", text)
    create_inferred(lab, name, folder.source(format="CSVWithNames"), settings=HASTY)
    lab.reach(name, "Completed")
    assert rows(lab, name) == [row]


@pytest.mark.parametrize(
    ("file_format", "content", "cause"),
    [
        ("CSVWithNames", "id,text\n1,x\n2,y,z\n", "delimiter"),
        ("CSVWithNames", "Sales\nid;text\n1;x\n", "skip_first_lines"),
        ("CSVWithNames", "id,text\n1,x\n".encode("utf-16"), "UTF-8"),
        ("CSV", "1;12,50\n2;7,25\n", "--delimiter"),
        ("TabSeparatedWithNames", "id;text\n1;x\n", "CSVWithNames"),
        ("CSV", "\ufeffid,name\n1,a\n2,b\n", "CSVWithNames"),
        ("JSONEachRow", "id,text\n1,x\n", "JSONEachRow, which is the default"),
        ("Parquet", "id,text\n1,x\n", "format"),
    ],
)
def test_an_error_in_the_data_names_its_cause(
    lab: Lab, file_format: str, content: str | bytes, cause: str
) -> None:
    folder = Folder(lab=lab, name=f"cause{next(lab.numbers)}")
    folder.put("1", content)
    with pytest.raises(InvalidRequestError) as refused:
        columns_of(lab, folder.source(format=file_format))
    assert cause in refused.value.remedy
    assert "credentials" not in refused.value.remedy


def test_only_a_source_that_does_not_open_gets_the_hint_about_credentials(lab: Lab) -> None:
    source = Folder(lab=lab, name="no_files").source()
    with pytest.raises(InvalidRequestError, match="no file"):
        columns_of(lab, source)
    source["bucket"]["url"] = source["bucket"]["url"].replace("/data-", "/absent-")
    with pytest.raises(InvalidRequestError) as refused:
        columns_of(lab, source)
    assert "credentials" in refused.value.remedy


def test_a_folder_without_its_slash_is_no_file(lab: Lab) -> None:
    folder = Folder(lab=lab, name="slashless")
    folder.add("1.json")
    source = folder.source()
    source["bucket"]["url"] = source["bucket"]["url"].removesuffix("/*")
    with pytest.raises(InvalidRequestError, match="no such file") as refused:
        columns_of(lab, source)
    assert "folder ends with" in refused.value.remedy
    assert "no such file" in refusal(lab, source)


def test_a_header_that_the_format_does_not_announce_names_the_columns(lab: Lab) -> None:
    folder = Folder(lab=lab, name="unannounced")
    folder.put("1.csv", "id,zip\n1,01067\n2,10115\n")
    found = columns_of(lab, folder.source(format="CSV"))
    assert found == {"id": "Nullable(Int64)", "zip": "Nullable(String)"}


def test_inferred_types_hold_the_values_at_any_depth(lab: Lab) -> None:
    folder = Folder(lab=lab, name="deep_texts")
    inner = {"d": "01/02/2026", "day": "2026-01-05", "f": [[1.5, 2**53 + 1]]}
    record = {"id": 1, "o": inner, "items": [{"at": "2026-01-05 25:61:00"}]}
    folder.put("1.json", json.dumps(record))
    create_inferred(lab, "deep_texts", folder.source(), settings=HASTY)
    lab.reach("deep_texts", "Completed")
    assert rows(lab, "deep_texts", "o.d, toTypeName(o.day), o.f[1][2], items[1].at") == [
        f"01/02/2026|Nullable(Date32)|{2**53 + 1}|2026-01-05 25:61:00"
    ]


@pytest.mark.parametrize("bad_name", ["a bad.csv", "z bad.csv"])
@pytest.mark.parametrize("bad", ["id,text\n1,x,surplus\n", "Access denied\n", "key,text\n1,x\n"])
def test_one_bad_file_does_not_block_a_new_pipe(lab: Lab, bad_name: str, bad: str) -> None:
    name = f"blocked{next(lab.numbers)}"
    folder = Folder(lab=lab, name=name)
    folder.put(bad_name, bad)
    folder.put("good ü+{1}.csv", "id,text\n2,y\n")
    source = folder.source(format="CSVWithNames")
    if not bad.startswith("key"):  # without a table, either file could be the good one
        assert [*columns_of(lab, source)] == ["id", "text"]
    plain_table(lab, name)
    lab["a"].query(f"ALTER TABLE {name} ADD COLUMN n UInt8 DEFAULT 7", alter_sync=2)
    assert [*columns_of(lab, source, name)] == ["id", "text", "n"]


def test_the_good_files_beside_a_bad_first_one_are_loaded(lab: Lab) -> None:
    folder = Folder(lab=lab, name="beside")
    folder.put("a.csv", "id;text\n1;1;surplus\n")
    folder.put("b.csv", "id;text\n2;007\n")
    create_inferred(lab, "beside", folder.source(format="CSVWithNames"), settings=HASTY)
    assert [*errors_in(lab.reach("beside", "Failed", files_failed=1))] == ["a.csv"]
    assert rows(lab, "beside") == ["2|007"]
