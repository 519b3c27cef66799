"""The columns that a pipe gets when the command names none."""

from dataclasses import replace

import pytest

from clickhouse_byoc.contract.pipes.model import Column, Pipe
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.columns import check_names, new_table_columns
from clickhouse_byoc.warehouses.pipes.samples import url_of

DAY, PAGE = Column(name="day", type="Date"), Column(name="page", type="String")


def draft(file_format: str = "CSVWithNames", **mappings: str) -> Pipe:
    source = {"bucket": {"url": "s3://a/*", "format": file_format}}
    pipe = pipe_from({"spec": {"service": "main", "source": source}})
    return replace(pipe, field_mappings=tuple(mappings.items()))


def test_a_new_table_gets_the_mapped_names():
    columns = new_table_columns(draft(_file="file", day="date"), [DAY, PAGE])
    assert [(each.name, each.type) for each in columns] == [
        ("date", "Date"),
        ("page", "String"),
        ("file", "LowCardinality(String)"),
    ]
    with pytest.raises(InvalidRequestError, match="no field _offset"):
        new_table_columns(draft(_offset="position"), [DAY])


def test_a_field_is_not_ignored_while_a_column_stays_empty():
    with pytest.raises(InvalidRequestError, match=r"fields date, .* columns day\."):
        check_names(draft(), [DAY, PAGE], ["date", "page"])
    check_names(draft(date="day"), [DAY, PAGE], ["date", "page"])
    check_names(draft(), [DAY], ["day", "page"])
    check_names(draft(), [DAY, PAGE], ["day"])
    check_names(draft("CSV"), [DAY, PAGE], ["c1", "c2"])


@pytest.mark.parametrize(
    ("pattern", "one"),
    [
        ("s3://logs/logs/**.csv", "s3://logs/logs/dt=1/a b.csv"),
        ("gs://logs/*/*/*", "gs://logs/logs/dt=1/a b.csv"),
        ("https://logs.s3.example/logs/", "https://logs.s3.example/logs/dt=1/a%20b.csv"),
        ("https://s3.example/logs/logs/d*/*", "https://s3.example/logs/logs/dt=1/a%20b.csv"),
    ],
)
def test_one_file_of_a_pattern_has_a_url(pattern: str, one: str):
    assert url_of(pattern, "logs/logs/dt=1/a b.csv") == one
