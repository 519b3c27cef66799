"""Decisions and conversions of an import. The suite `clickhouse` runs whole ones."""

from __future__ import annotations

from dataclasses import replace

import httpx2
import pytest

from clickhouse_byoc.contract.destinations import Address
from clickhouse_byoc.errors import InvalidRequestError, UnreachableError
from clickhouse_byoc.operations.importing.access import password_clauses, setting
from clickhouse_byoc.operations.importing.catalog import Column, Part, Table
from clickhouse_byoc.operations.importing.checksums import expiry, uncompared_columns
from clickhouse_byoc.operations.importing.conversion import convert
from clickhouse_byoc.operations.importing.partitions import (
    Record,
    State,
    batches,
    decide,
    pieces,
    version,
)
from clickhouse_byoc.operations.importing.session import Session, StatementError
from clickhouse_byoc.operations.importing.source import Shard, Source
from clickhouse_byoc.operations.importing.survey import check_version
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE

SOURCE = Source(addresses=(Address("old", 9440),), password="it's secret")


def table(
    text: str = "(`n` UInt8) ENGINE = MergeTree ORDER BY n", engine: str = "MergeTree"
) -> Table:
    definition = Definition(database="d", table="t", text=f"CREATE TABLE d.t {text}")
    return Table(definition=definition, uuid="u", engine=engine, sorting_key="k")


def part(first: int, last: int = 0, rows: int = 10, size: int = 1) -> Part:
    last = last or first
    name = f"all_{first}_{last}_0"
    return Part(name=name, rows=rows, size_bytes=size, first_block=first, version=last, hash=name)


THEIRS, OURS = [part(1), part(2)], [part(5)]
RECORD = Record(source="old", version=version(table(), THEIRS), mark=5)
STATES = {
    "no rows here": (THEIRS, [], None, State.MISSING),
    "unchanged": (THEIRS, OURS, RECORD, State.COPIED),
    "merged in the source": ([part(1, 2, rows=20)], OURS, RECORD, State.COPIED),
    "an insert in the source": ([*THEIRS, part(3)], OURS, RECORD, State.OUTDATED),
    "an insert that ended late": ([part(0), *THEIRS], OURS, RECORD, State.OUTDATED),
    "a part has expired here": (THEIRS, [part(4)], RECORD, State.COPIED),
    "an insert here": (THEIRS, [*OURS, part(6)], RECORD, State.FOREIGN),
    "no record": (THEIRS, OURS, None, State.FOREIGN),
    "from another source": (THEIRS, OURS, replace(RECORD, source="other"), State.FOREIGN),
}


@pytest.mark.parametrize(("theirs", "ours", "record", "state"), STATES.values(), ids=STATES.keys())
def test_state_of_a_partition(
    theirs: list[Part], ours: list[Part], record: Record | None, state: State
) -> None:
    assert decide(table(), "old", theirs, ours, record) is state


def test_small_partitions_share_a_batch() -> None:
    sizes = {"a": 4, "b": 6, "c": 1, "d": 11, "e": 1}
    found = batches({name: [part(1, size=size)] for name, size in sizes.items()}, 10)
    assert list(found) == [["a", "b"], ["c"], ["d"], ["e"]]
    assert [len(each) for each in batches({str(n): [] for n in range(101)}, 10)] == [100, 1]


def test_pieces_are_the_oldest_parts_up_to_the_last_large_one() -> None:
    parts = [part(3, size=11), part(4, size=10), part(1, size=11), part(2)]
    assert [each.first_block for each in pieces(parts, 10)] == [1, 2, 3]


REPLICATED = "(`n` UInt8) ENGINE = ReplicatedMergeTree('/p', 'r') ORDER BY n"
ROLLUP = "at + toIntervalDay(1) GROUP BY a, b SET x = max(x), y = min(y)"
CONVERSIONS = {
    "only moves": (f"{REPLICATED} TTL at TO DISK 'cold' COMMENT 'c'", f"{REPLICATED} COMMENT 'c'"),
    "a move after a rollup": (
        f"{REPLICATED} TTL {ROLLUP}, at + toIntervalDay(2) TO VOLUME 'v' SETTINGS a = 1",
        f"{REPLICATED} TTL {ROLLUP} SETTINGS a = 1",
    ),
    "a disk of its own": (
        f"{REPLICATED} SETTINGS disk = disk(type = s3, a = 1), a = 1, storage_policy = 'p'",
        f"{REPLICATED} SETTINGS a = 1",
    ),
    "ClickHouse Cloud": (REPLICATED.replace("Replicated", "Shared"), REPLICATED),
    "shards": (
        "(`n` UInt8) ENGINE = Distributed('{cluster}', 'd', 'local', rand(), 'policy')",
        "(`n` UInt8) ENGINE = Distributed('default', 'd', 'local')",
    ),
    "time zones": (
        REPLICATED.replace(
            "UInt8", "DateTime, `DateTime` Nullable(DateTime64(3)), b DateTime('UTC')"
        ),
        REPLICATED.replace(
            "UInt8", "DateTime('CET'), `DateTime` Nullable(DateTime64(3, 'CET')), b DateTime('UTC')"
        ),
    ),
}


@pytest.mark.parametrize(("theirs", "ours"), CONVERSIONS.values(), ids=CONVERSIONS.keys())
def test_conversion(theirs: str, ours: str) -> None:
    assert convert(table(theirs).definition, "CET").text == f"CREATE TABLE d.t {ours}"


def test_rows_that_expire_are_found_by_each_rule() -> None:
    rules = f"{ROLLUP}, day WHERE n IN (1, 2), at RECOMPRESS CODEC(ZSTD(9)), at TO DISK 'd'"
    assert expiry(table(f"{REPLICATED} TTL {rules} SETTINGS a = 1"), 7) == [
        "toUInt32(toDateTime(at + toIntervalDay(1), 'UTC')) <= 7",
        "toUInt32(toDateTime(day, 'UTC')) <= 7 AND (n IN (1, 2))",
    ]


@pytest.mark.parametrize(
    ("engine", "column_type", "compared"),
    [
        ("MergeTree", "Float64", True),
        ("ReplicatedSummingMergeTree", "Float64", False),
        ("AggregatingMergeTree", "AggregateFunction(1, sumMap, Array(UInt8), Array(UInt8))", True),
        ("AggregatingMergeTree", "AggregateFunction(sumIf, Float32, UInt8)", False),
        ("AggregatingMergeTree", "AggregateFunction(max, Float32)", True),
        (
            "AggregatingMergeTree",
            "SimpleAggregateFunction(groupUniqArrayArray, Array(UInt8))",
            False,
        ),
        ("MergeTree", "Array(AggregateFunction(count))", False),
    ],
)
def test_columns_that_merges_change_are_not_compared(
    engine: str, column_type: str, compared: bool
) -> None:
    one = replace(table(engine=engine), columns=(Column(name="c", type=column_type),))
    assert uncompared_columns(one) == ([] if compared else ["c"])


def test_only_clauses_with_a_secret_are_taken_from_a_file() -> None:
    script = b"""
        ATTACH USER ann IDENTIFIED WITH sha256_hash BY 'AB' SALT 'CD' DEFAULT ROLE ID('1');
        ATTACH GRANT ALL ON *.* TO ann;
        CREATE USER `b b` IDENTIFIED WITH plaintext_password BY 'HOST;'
        GRANT ALL ON *.* TO `b b`
        CREATE USER open IDENTIFIED WITH no_password
        CREATE USER masked IDENTIFIED WITH sha256_password"""
    assert password_clauses(script) == {
        "ann": "IDENTIFIED WITH sha256_hash BY 'AB' SALT 'CD'",
        "b b": "IDENTIFIED WITH plaintext_password BY 'HOST;'",
    }


def test_a_constraint_of_an_older_server_is_kept() -> None:
    row = {"setting_name": "readonly", "value": "1", "min": None, "max": None, "readonly": 1}
    assert setting(row) == "`readonly` = '1' READONLY"


@pytest.mark.parametrize(("shown", "written"), [("'a_b'", "'a_b'"), ("UInt64_7", "7")])
def test_a_custom_setting_keeps_its_type(shown: str, written: str) -> None:
    row = {"setting_name": "SQL_tenant", "value": shown, "min": None, "max": None}
    assert setting(row) == f"`SQL_tenant` = {written}"


@pytest.mark.parametrize("host", ["a{1..3}", "a|b"])
def test_an_address_names_one_server(host: str) -> None:
    with pytest.raises(InvalidRequestError, match="not a host name"):
        Source(addresses=(Address(host, 9000),))


def fake_session(answer: httpx2.Response) -> Session:
    def connect() -> tuple[httpx2.Client, Target]:
        client = httpx2.Client(transport=httpx2.MockTransport(lambda request: answer))
        return client, Target(base="http://replica/", user="default", password="")

    return Session(connect, SOURCE.hide_password, lambda problem: None, retry_timeout_s=0)


def test_an_error_after_progress_headers_counts_and_hides_the_password() -> None:
    text = "Syntax error near password = 'it\\'s secret', or it's secret"
    session = fake_session(httpx2.Response(200, headers={EXCEPTION_CODE: "62"}, text=text))
    with pytest.raises(StatementError) as error:
        session.retry(lambda: session.run("INSERT"))
    assert error.value.problem == "Syntax error near password = '[hidden]', or [hidden]"


def test_an_old_source_is_refused() -> None:
    session = fake_session(httpx2.Response(200, text='{"version": "22.3.20.29"}'))
    with pytest.raises(InvalidRequestError, match=r"runs ClickHouse 22\.3"):
        check_version(Shard(source=SOURCE, number=0, session=session))


def test_a_failure_that_does_not_pass_ends_the_retries() -> None:
    session = fake_session(httpx2.Response(500, headers={EXCEPTION_CODE: "279"}, text="no route"))
    session.retry_timeout_s = 0.4
    with pytest.raises(UnreachableError, match="no route"):
        session.retry(lambda: session.run("SELECT 1"))
