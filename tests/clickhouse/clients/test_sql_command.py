"""`byoc sql` against the engine: scripts run as clickhouse-client runs them."""

from __future__ import annotations

import io
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import httpx2
import pytest

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.sql.input import RowSource, wanted
from clickhouse_byoc.cli.sql.session import send_all
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.operations.sql.target import Target
from tests.clickhouse.documents import SECRETS, write_server
from tests.clickhouse.processes import DEFAULT_PASSWORD, HTTP_PORT, Server, ended_afterwards

Capture = pytest.CaptureFixture[bytes]


@pytest.fixture(scope="module")
def running(
    engine: Engine, network: str, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Server]:
    file = write_server(tmp_path_factory.mktemp("sql") / "server")
    made = Server(
        program=engine.server,
        config_file=file,
        address=f"{network}.9",
        env=SECRETS,
        rid="alone",
    )
    with ended_afterwards(made):
        made.start()
        yield made


@dataclass(kw_only=True)
class Typed:
    """A call of the command, from its arguments and stdin to its output."""

    server: Server
    capture: Capture
    patch: pytest.MonkeyPatch
    told: str = ""
    """On stderr, by the last call."""

    def __call__(
        self,
        script: str,
        *,
        stdin: bytes | None = None,
        file: Path | None = None,
        database: str | None = "default",
        user: str = "default",
        password: str = DEFAULT_PASSWORD,
    ) -> str:
        self.patch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(stdin or b"")))
        base = f"http://{self.server.address}:{HTTP_PORT}/"
        target = Target(base=base, user=user, password=password)
        rows = str(file) if file else None
        found = wanted(script, rows)
        self.capture.readouterr()
        with RowSource(found, file=rows, stdin=True) as source, httpx2.Client() as client:
            send_all(client, target, found, source, database=database, output_format=None)
        out, err = self.capture.readouterr()
        self.told = err.decode()
        return out.decode()


@pytest.fixture
def sql(running: Server, capfdbinary: Capture, monkeypatch: pytest.MonkeyPatch) -> Typed:
    return Typed(server=running, capture=capfdbinary, patch=monkeypatch)


def test_use_holds_for_the_statements_after_it(sql: Typed) -> None:
    sql("CREATE DATABASE shop ENGINE = Memory; CREATE TABLE prices (n Int8) ORDER BY n")
    sql("USE shop; CREATE TABLE prices (n Int8) ORDER BY n; USE shop; DROP TABLE prices")
    assert sql("EXISTS shop.prices; EXISTS default.prices") == "0\n1\n"


def test_the_chosen_database_holds_until_use(sql: Typed) -> None:
    current = "SELECT currentDatabase();"
    script = f"{current} {current} USE default; {current} {current}"
    assert sql(script, database="system").split() == ["system"] * 2 + ["default"] * 2


def test_a_replica_that_has_set_its_default_database_aside_runs_statements(sql: Typed) -> None:
    sql.server.query("RENAME DATABASE default TO aside", database="system")
    try:
        assert sql("EXISTS DATABASE default; SELECT 1", database=None) == "0\n1\n"
    finally:
        sql.server.query("RENAME DATABASE aside TO default", database="system")


def test_settings_and_temporary_tables_hold_too(sql: Typed) -> None:
    script = "SET max_threads = 3; CREATE TEMPORARY TABLE picked (n Int8);"
    script += "INSERT INTO picked VALUES (1); SELECT getSetting('max_threads'), n FROM picked"
    assert sql(script) == "3\t1\n"
    with pytest.raises(CliError, match="picked"):
        sql("SELECT * FROM picked")


def test_parameters_of_queries_are_set_like_settings(sql: Typed) -> None:
    assert sql("SET param_day = '2026-01-31'; SELECT {day:Date} + 1") == "2026-02-01\n"


SCRIPTS = {
    "a column called format": (
        "INSERT INTO notes SELECT 1 AS id, 'one' AS text, 'csv' AS format FROM system.one; ",
        "1\tone\tcsv\n",
    ),
    "the word format in a value": (
        "INSERT INTO notes VALUES (2, 'the format of dates', '');"
        " INSERT INTO notes VALUES (3, '', '');",
        "2\tthe format of dates\t\n3\t\t\n",
    ),
    "semicolons in rows behind another statement": (
        "SELECT 'begin' FORMAT Null;"
        " INSERT INTO notes (id, text) FORMAT TSV\n5\tfirst; second\n6\t\n\n",
        "5\tfirst; second\t\n6\t\t\n",
    ),
    "rows for a query": (
        "INSERT INTO notes SELECT a, b, '' FROM input('a UInt32, b String') FORMAT CSV\n7,x;y\n\n",
        "7\tx;y\t\n",
    ),
    "all quotes and comments": (
        "INSERT INTO notes VALUES (8, 'it''s \\'; ', $$;'$$) /* ; /* ; */ ; */ -- ;\n; # ;\n// ;\n",
        "8\tit\\'s \\'; \t;\\'\n",
    ),
}


@pytest.mark.parametrize(("script", "expected"), SCRIPTS.values(), ids=SCRIPTS.keys())
def test_every_statement_runs_and_every_row_arrives_whole(
    sql: Typed, script: str, expected: str
) -> None:
    sql("CREATE OR REPLACE TABLE notes (id UInt32, text String, format String) ORDER BY id")
    assert sql(script + "SELECT * FROM notes ORDER BY id") == expected


def test_rows_are_read_from_a_pipe_and_from_a_file(sql: Typed, tmp_path: Path) -> None:
    sql("CREATE OR REPLACE TABLE loads (a UInt32, b String) ORDER BY a")
    sql("INSERT INTO loads FORMAT CSV;", stdin=b"1,one\n2,two\n")
    sql("INSERT INTO loads VALUES", stdin=b"(3, 'three')")
    (tmp_path / "rows.csv").write_bytes(b"4,four\n")
    sql("INSERT INTO loads FORMAT CSV", file=tmp_path / "rows.csv")
    assert (
        sql("SELECT * FROM loads ORDER BY a FORMAT CSV")
        == '1,"one"\n2,"two"\n3,"three"\n4,"four"\n'
    )


def test_an_insert_without_rows_is_an_error(sql: Typed) -> None:
    sql("CREATE OR REPLACE TABLE loads (a UInt32, b String) ORDER BY a")
    with pytest.raises(CliError, match="received no rows"):
        sql("INSERT INTO loads FORMAT CSV")
    with pytest.raises(CliError, match="received no rows"):
        sql("INSERT INTO loads VALUES;")


def test_a_file_with_a_header_only_is_reported(sql: Typed) -> None:
    sql("CREATE OR REPLACE TABLE loads (a UInt32, b String) ORDER BY a")
    sql("INSERT INTO loads FORMAT CSVWithNames", stdin=b"a,b\n")
    assert sql.told == "The INSERT received no rows.\n"
    sql("INSERT INTO loads FORMAT CSVWithNames", stdin=b"a,b\n1,one\n")
    assert sql.told == ""


def test_what_did_not_run_is_named_with_its_line(sql: Typed) -> None:
    with pytest.raises(CliError, match="UNKNOWN_TABLE") as caught:
        sql("SELECT 1;\n\nSELECT * FROM nowhere;\nSELECT 2;\nSELECT 3")
    assert "statement 2 of 4, on line 3" in caught.value.remedy
    assert "2 statements after it were not run, from line 4 on" in caught.value.remedy


def test_a_password_may_hold_any_letter(sql: Typed) -> None:
    for name, password in (("anna", "Grün-und-blau-7"), ("berta", " 密码 ")):
        sql(f"CREATE USER {name} IDENTIFIED BY '{password}'")
        assert sql("SELECT currentUser()", user=name, password=password) == f"{name}\n"


def test_a_table_that_does_not_exist_is_named_however_many_rows_come(sql: Typed) -> None:
    with pytest.raises(CliError, match="nowhere does not exist"):
        sql("INSERT INTO nowhere FORMAT CSV", stdin=b"1,one\n" * 5_000_000)


def test_a_session_that_its_replica_does_not_know_is_refused(sql: Typed) -> None:
    """Another replica must not run the rest of a script in its own database."""
    from clickhouse_byoc.cli.sql.session import Session

    later = Session(database="default", statements=3).parameters(1)
    with pytest.raises(Exception, match="SESSION_NOT_FOUND"):
        sql.server.query("SELECT currentDatabase()", **later)


def test_a_terminal_shows_the_rows_that_were_written(sql: Typed) -> None:
    sql.patch.setattr(sys.stdout, "isatty", lambda: True)
    sql(
        "CREATE TEMPORARY TABLE counted (n UInt64); SELECT * FROM counted;"
        " INSERT INTO counted SELECT * FROM numbers(3000000); INSERT INTO counted FORMAT CSV",
        stdin=b"1\n",
    )
    outcomes = [line.partition(" in ")[0] for line in sql.told.splitlines()]
    assert outcomes == ["done", "0 rows", "3,000,000 rows written", "1 row written"]
