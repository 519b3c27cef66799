"""The loader gives a value a type only if it has one reading, or the person has chosen one."""

import csv
import io
import json
from collections.abc import Mapping, Sequence

import pytest

from tests.clickhouse.clients.workspace.workspace import Workspace
from tests.clickhouse.processes import Server

Columns = Mapping[tuple[str, ...], Sequence[str]]
"""The values of each column of a file, with its type and its values in the table."""

TEXTS = (
    *(("1.200", "7"), ("1,500", "-2,000"), ("1.5", "1,5"), ("1.1", "1.10"), ("12%", "5%")),
    *(("$1,200.50", "$3"), ("(1.5)", "2"), ("1", "1e-999")),
    *(("1/5/26", "2/5/26"), ("13/12/11", "31/12/99"), ("01.02.2024", "03.04.2024")),
    *(("13/02/2024", "02/13/2024"), ("05-Jan-26", "06-Jan-26"), ("15-2/2024", "16-2/2024")),
    *(("12E3", "45E1"), ("1", "12E-3"), ("1", "007"), ("1", "-007"), ("1", "+4930123456")),
    *(("1", "+49 170 123"), ("1", "+1.5551234567"), ("1", "123 456 789"), ("1", "(5)")),
    *(("1", "4111111111111111"), ("192.168.100.200", "172.116.100.100"), ("true", "n")),
)
CERTAIN: Columns = {
    ("1,5", "1.200"): ("Float64", "1.5", "1200"),
    ("1.200", "0.5"): ("Float64", "1.2", "0.5"),
    ("1,500", "1,200,300"): ("Int64", "1500", "1200300"),
    ("10.00", "-3.00"): ("Float64", "10", "-3"),
    ("1e-05", "+1.5"): ("Float64", "0.00001", "1.5"),
    ("1.5E3", "1\u00a0200"): ("Float64", "1500", "1200"),
    ("01/02/2024", "13/02/2024"): ("Date", "2024-02-01", "2024-02-13"),
    ("01/02/2024", "2/13/2024"): ("Date", "2024-01-02", "2024-02-13"),
    ("5 May 2026", "6-Jun-2026"): ("Date", "2026-05-05", "2026-06-06"),
    ("2026-01-05T10:00Z", "2026-01-05T10:00:00+01:00"): (
        "DateTime",
        "2026-01-05 10:00:00",
        "2026-01-05 09:00:00",
    ),
    ("TRUE", "false"): ("Bool", "true", "false"),
}
AMERICAN: Columns = {
    ("1.200", "1,500"): ("Float64", "1.2", "1500"),
    ("$1,200.50", "($3.00)"): ("Float64", "1200.5", "-3"),
    ("1/5/26", "12/31/99"): ("Date", "2026-01-05", "1999-12-31"),
    ("1/5/26 3:04 PM", "1/5/26 12:00 AM"): (
        "DateTime",
        "2026-01-05 15:04:00",
        "2026-01-05 00:00:00",
    ),
    ("2026-01-05", "2026-05-01"): ("Date", "2026-01-05", "2026-05-01"),
    ("12E3", "007"): ("String", "12E3", "007"),
    ("$1", "€1"): ("String", "$1", "€1"),
}
TYPED: Columns = {
    ("$1,200.50", "-$3"): ("Decimal(18, 2)", "1200.5", "-3"),
    ("1.200,50 €", "3 €"): ("Float64", "1200.5", "3"),
    ("0.75-", "(2)"): ("Float64", "-0.75", "-2"),
    ("12E3", "007"): ("UInt16", "12000", "7"),
    ("1e-02", "1.25E1"): ("Decimal(9, 2)", "0.01", "12.5"),
    ("+4930123456", "4111111111111111"): ("UInt64", "4930123456", "4111111111111111"),
    ("20260105", "Jan 5, 2026"): ("Date", "2026-01-05", "2026-01-05"),
}


def choose(
    workspace: Workspace, columns: Columns, name: str = "data", delimiter: str = ","
) -> None:
    names = [f"c{index}" for index in range(len(columns))]
    text = io.StringIO()
    csv.writer(text, delimiter=delimiter).writerows([names, *zip(*columns, strict=True)])
    workspace.choose(text.getvalue().encode(), f"{name}.csv")


def loaded(server: Server, columns: Columns, table: str = "data") -> Columns:
    answer = server.query(
        f"SELECT * FROM {table} FORMAT JSONCompactStringsEachRowWithNamesAndTypes",
        session_timezone="UTC",
    )
    _, *rows = map(json.loads, answer.splitlines())
    return dict(zip(columns, zip(*rows, strict=True), strict=True))


def test_a_column_is_text_unless_its_own_values_have_one_reading(
    workspace: Workspace, running: Server
) -> None:
    columns = {**{values: ("String", *values) for values in TEXTS}, **CERTAIN}
    for name, delimiter in (("commas", ","), ("semicolons", ";")):
        choose(workspace, columns, name, delimiter)
        assert workspace.load().startswith("Loaded 2 rows")
        assert loaded(running, columns, name) == columns


def test_the_chosen_styles_load(workspace: Workspace, running: Server) -> None:
    choose(workspace, AMERICAN)
    workspace.select("Numbers", "1,234.5")
    workspace.select("Dates", "Month first")
    workspace.load()
    assert loaded(running, AMERICAN) == AMERICAN
    workspace.choose(b"born\n17.05.40\n", "born.csv")
    workspace.select("Dates", "Day first")
    assert "“17.05.40” is read as 2040-05-17" in workspace.page.inner_text("#import-columns")
    workspace.select("Two-digit years", "1930 to 2029")
    workspace.load()
    assert running.query("SELECT * FROM born") == "1940-05-17"


def test_the_chosen_types_load(workspace: Workspace, running: Server) -> None:
    choose(workspace, TYPED)
    for index, (kind, *_) in enumerate(TYPED.values()):
        workspace.page.get_by_label(f"Type of c{index}", exact=True).fill(kind)
    assert workspace.load().startswith("Loaded 2 rows")
    assert loaded(running, TYPED) == TYPED


@pytest.mark.parametrize(("choice", "total"), [("Column names", "1200"), ("A row of data", "3225")])
def test_a_first_line_with_a_value_is_what_the_person_says(
    workspace: Workspace, running: Server, choice: str, total: str
) -> None:
    workspace.choose(b"Region,2025\nNorth,1200\n")
    assert workspace.page.locator("#import-load").is_disabled()
    workspace.select("First line", choice)
    workspace.load()
    assert running.query("SELECT sum(tuple(*).2) FROM data") == total


@pytest.mark.parametrize(("choice", "total"), [("Totals, to skip", "3"), ("A row of data", "6")])
def test_a_line_of_totals_is_what_the_person_says(
    workspace: Workspace, running: Server, choice: str, total: str
) -> None:
    workspace.choose(b'region;n\r\nNorth;1\r\nSouth;2\r\n"Total";3\r\n;\r\n')
    assert workspace.page.locator("#import-load").is_disabled()
    workspace.select("Last line", choice)
    workspace.load()
    assert running.query("SELECT sum(n) FROM data") == total


def test_the_type_of_a_column_does_not_settle_a_reading(
    workspace: Workspace, running: Server
) -> None:
    running.query("CREATE TABLE data (n Float64, d Date) ENGINE = Log")
    workspace.refresh_tables("data")
    workspace.choose(b"n,d\n1.200,01/02/2024\n")
    workspace.select("Load into", "An existing table")
    assert "Choose under Numbers how to read it. Nothing was loaded." in workspace.load()
    workspace.select("Numbers", "1.234,5")
    assert "Choose under Dates how to read it. Nothing was loaded." in workspace.load()
    workspace.select("Dates", "Day first")
    workspace.load()
    assert running.query("SELECT * FROM data") == "1200\t2024-02-01"


def test_the_last_row_counts_like_the_first(workspace: Workspace, running: Server) -> None:
    workspace.choose(b"a;b;c\n" + b"1.200;1;1\n" * 3000 + b"1,5;1.200;12E3\n")
    workspace.load()
    rows = running.query("SELECT DISTINCT * FROM data ORDER BY a FORMAT CSV")
    assert rows.splitlines() == ['1.5,"1.200","12E3"', '1200,"1","1"']
