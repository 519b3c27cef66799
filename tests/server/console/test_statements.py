import pytest

from clickhouse_byoc.server.console.pages.sql import describe_statements
from clickhouse_byoc.sql.session import assigned_settings, only_reads, used_database


def test_places_are_counted_as_the_editor_counts_them() -> None:
    found = describe_statements("/* 💡 */ select 'ä;';\n-- only this;\n; USE `a b`".encode())
    assert [(each["start"], each["sql"], each["verb"]) for each in found] == [
        (9, "select 'ä;'", "SELECT"),
        (38, "USE `a b`", "USE"),
    ]


READS = {
    "(SELECT 1) UNION ALL (SELECT 2)": True,
    "-- INSERT INTO\nwith 1 AS a SELECT a": True,
    "SHOW CREATE TABLE t": True,
    "WITH 1 AS a INSERT INTO t SELECT a": False,
    "KILL QUERY WHERE 1": False,
    "": False,
}


@pytest.mark.parametrize(("text", "expected"), READS.items())
def test_reads_are_known_by_their_form(text: str, expected: bool) -> None:
    assert only_reads(text.encode()) is expected


SETTINGS = {
    "SET a = 1, `b` = -0.5, c = DEFAULT": {"a": "1", "b": "-0.5", "c": None},
    r"set a = '\t,\x41''\d', param_a = '\t'''": {"a": "\t,A'\\d", "param_a": "\\t'"},
    "SET param_ids = [1, 2], a = {'k': 'v'}": {"param_ids": "[1, 2]", "a": "{'k': 'v'}"},
    "SET DEFAULT ROLE a, b TO c": None,
    "SET a = 1,": None,
    "SELECT a = 1": None,
}


@pytest.mark.parametrize(("text", "expected"), SETTINGS.items())
def test_set_becomes_parameters(text: str, expected: dict[str, str | None] | None) -> None:
    assert assigned_settings(text.encode()) == expected


def test_use_names_a_database() -> None:
    texts = (b"use `a b`", b"USE DATABASE a", b"USE a b", b"SELECT a")
    assert [used_database(each) for each in texts] == ["a b", "a", None, None]
