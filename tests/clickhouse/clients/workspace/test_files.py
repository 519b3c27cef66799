"""Files load as people save them, or not at all."""

import codecs

from playwright.sync_api import Route

from clickhouse_byoc.server.console.pages.sql import MAX_FILE_BYTES
from tests.clickhouse.clients.workspace.workspace import Workspace
from tests.clickhouse.processes import Server

PLAIN = 'zip,name,price,day\n01067,"Müller, ""€""",1234.5,2024-02-13\n80331,"a\nb",,2024-03-01\n'
GERMAN = (
    'zip;name;price;day\r\n01067;"Müller, ""€""";1.234,5;13.02.2024\r\n80331;"a\nb";;01.03.2024\r\n'
)
AMERICAN = PLAIN.replace("1234.5", '"1,234.5"').replace("2024-02-13", "2/13/2024")
SAVED = {
    "plain": PLAIN.encode(),
    "marked": codecs.BOM_UTF8 + PLAIN.rstrip().encode(),
    "windows": (GERMAN + ";;;\r\n\r\n").encode("cp1252"),
    "unicode": GERMAN.replace(";", "\t").encode("utf-16"),
    "named": ("sep=;\r\n" + GERMAN).encode(),
    "american": AMERICAN.replace("2024-03-01", "3/1/2024").encode(),
}
LOADED = (
    "zip\tname\tprice\tday\nString\tString\tNullable(Float64)\tDate\n"
    '01067\tMüller, "€"\t1234.5\t2024-02-13\n80331\ta\\nb\t\\N\t2024-03-01'
)
REFUSED = {
    b"a,b\n1,2\n3\n": "Line 3 has 1 field, but line 1 has 2",
    b'a,b\n1,"x\n2,y\n': "Line 2, field 2: a quote is not closed",
    "a\nä\n".encode() + b"\xff\n": "Line 3 is not valid UTF-8",
    b"PK\3\4\0\0" + b"x" * 99: "neither text nor Parquet",
    b"\x1f\x8b\x08\0\xff": "compressed with gzip",
    b'{"a": 1}\n{"a": 2}\n': "This is JSON",
    b"": "no rows",
    b"Region,2025\nNorth,1200\n": "“2025”, which can be a name or a value",
    b"A100,open\nA101,closed\n": "“A100”, which can be a name or a value",
    b"Sales,,\na,b,c\n1,2,3\n": "If it is a title",
    b"a;b,c\nx;1,5\n": "Several delimiters fit",
    b"PAR1 and no more": "incomplete",
}


def contents(server: Server, table: str = "data") -> str:
    return server.query(f"SELECT * FROM {table} ORDER BY 1 FORMAT TSVWithNamesAndTypes")


def test_each_way_to_save_a_table_loads_the_same(workspace: Workspace, running: Server) -> None:
    for name, content in SAVED.items():
        workspace.choose(content, f"{name}.csv")
        assert workspace.load().startswith("Loaded 2 rows"), name
        assert contents(running, name) == LOADED, name


def test_files_that_cannot_be_read_are_refused(workspace: Workspace) -> None:
    for content, text in REFUSED.items():
        workspace.choose(content)
        assert text in workspace.file_message
    drop = """(bytes) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([new Uint8Array(bytes)], "large.csv"));
      document.dispatchEvent(new DragEvent("drop", { dataTransfer }));
    }"""
    workspace.page.evaluate(drop, MAX_FILE_BYTES + 1)
    assert "takes up to 100 MiB" in workspace.file_message


def test_ambiguous_and_late_values_stay_text(workspace: Workspace, running: Server) -> None:
    workspace.choose(b"a;b;c\n" + b"1.234;01/02/2024;1\n" * 2000 + b"5.678;03/04/2024;n/a\n")
    assert "line 2002 has “n/a”" in workspace.page.locator("#import-columns").inner_text()
    workspace.load()
    assert contents(running).splitlines()[1:3] == ["String\tString\tString", "1.234\t01/02/2024\t1"]


def test_values_that_clickhouse_would_change_are_refused(
    workspace: Workspace, running: Server
) -> None:
    running.query(
        "CREATE TABLE data (n UInt8, d Date, p Decimal(4, 1), u IPv4, b Bool) ENGINE = Log"
    )
    workspace.refresh_tables("data")
    good = "255,2024-02-29,1.50,10.0.0.1,TRUE\n"

    def add(rows: str) -> str:
        workspace.choose(f"N,d,p,u,b\n{rows}".encode())
        workspace.page.get_by_label("Load into").select_option("existing")
        workspace.page.get_by_label("Column for u").get_by_text("IPv4").wait_for(state="attached")
        return workspace.load()

    for old, new in (("255", "256"), ("02-29", "02-30"), ("1.50", "1.55"), ("255", "")):
        message = add(good + good.replace(old, new))
        assert message.startswith("Line 3"), message
        assert message.endswith("Nothing was loaded.")
    message = add(good + good.replace("10.0.", "?"))
    assert "The load failed. default.data had 0 rows before, and has 0 now." in message
    assert add(good).startswith("Loaded 1 row.")
    assert contents(running).endswith("\n255\t2024-02-29\t1.5\t10.0.0.1\ttrue")


def test_a_late_failure_leaves_no_rows(workspace: Workspace, running: Server) -> None:
    """The file has more rows than the server puts into one block by default."""
    workspace.choose(b"address\n" + b"::\n" * 1_200_000 + b"wrong\n")
    workspace.page.get_by_label("Type of address").fill("IPv6")
    assert "had 0 rows before, and has 0 now" in workspace.load()
    assert running.query("SELECT count() FROM data") == "0"


def test_a_late_failure_in_parquet_leaves_no_rows(workspace: Workspace, running: Server) -> None:
    rows = "SELECT toInt16(if(number < 2500000, 1, 300)) AS n FROM numbers(2500001)"
    running.query(f"INSERT INTO FUNCTION file('late.parquet') {rows}")
    workspace.choose(bytes.fromhex(running.query("SELECT hex(file('late.parquet'))")))
    workspace.page.get_by_label("Type of n").fill("UInt8")
    assert "does not fit UInt8" in workspace.load()
    assert running.query("SELECT count() FROM data") == "0"


def test_a_second_click_loads_nothing(workspace: Workspace, running: Server) -> None:
    workspace.choose(b"n\n1\n2\n")
    workspace.page.locator("#import-load").dblclick()
    workspace.button("Show the rows").wait_for()
    workspace.page.locator("#import-fields:not([disabled])").wait_for(state="attached")
    assert workspace.page.locator("#import-load").is_hidden()
    assert running.query("SELECT count() FROM data") == "2"
    workspace.choose(b"n\n1\n2\n")
    workspace.select("Load into", "An existing table")
    assert "had 2 rows before, and has 4 now" in workspace.load(), "the same file, on purpose"


def load_with_late_error(workspace: Workspace, running: Server) -> str:
    """The server writes the rows and then reports an error, as it can when a quorum is lost."""

    def fail(route: Route) -> None:
        assert route.fetch().ok
        route.fulfill(status=500, json={"error": "Code: 319. DB::Exception: Unknown status"})

    window = "non_replicated_deduplication_window = 10"
    running.query(f"CREATE TABLE data (n UInt8) ENGINE = MergeTree ORDER BY n SETTINGS {window}")
    workspace.refresh_tables("data")
    workspace.choose(b"n\n1\n2\n")
    workspace.select("Load into", "An existing table")
    workspace.page.route(lambda url: "sql=INSERT" in url, fail, times=1)
    return workspace.load()


def test_a_failure_that_leaves_rows_cannot_be_repeated(
    workspace: Workspace, running: Server
) -> None:
    assert "has 2 now. Look at its rows" in load_with_late_error(workspace, running)
    assert workspace.page.locator("#import-load").is_hidden()


def test_another_attempt_adds_nothing_if_a_lagging_replica_has_hidden_the_first(
    workspace: Workspace, running: Server
) -> None:
    def count_nothing(route: Route) -> None:
        if "SELECT count()" in (route.request.post_data or ""):
            route.fulfill(body="[0]")
        else:
            route.fallback()

    workspace.page.route("**/run?*", count_nothing)
    assert "has 0 now" in load_with_late_error(workspace, running)
    assert "ClickHouse accepted 2 rows" in workspace.load()
    assert running.query("SELECT count() FROM data") == "2"


def test_edits_survive_another_target_and_other_options(
    workspace: Workspace, running: Server
) -> None:
    running.query("CREATE DATABASE IF NOT EXISTS other")
    running.query("CREATE TABLE data (x String, y String) ENGINE = Log")
    workspace.refresh_tables("data")
    field = workspace.page.get_by_label
    workspace.choose(b"a,b,c\n1,1.200,1/5/26\n")
    field("Name of a").fill("id")
    field("Type of a").fill("UInt8")
    workspace.select("Order by", "c")
    workspace.select("Load into", "An existing table")
    workspace.select("Column for a", "y (String)")
    workspace.select("Column for b", "Do not load")
    workspace.select("Target database", "other")
    workspace.select("Target database", "default")
    assert field("Column for a").input_value() == "y"
    assert field("Column for b").locator(":checked").inner_text() == "Do not load"
    workspace.select("Load into", "A new table")
    workspace.select("Target database", "other")
    workspace.select("Numbers", "1.234,5")
    workspace.select("Dates", "Month first")
    workspace.load()
    loaded = contents(running, "other.data")
    key = running.query("SELECT sorting_key FROM system.tables WHERE database = 'other'")
    running.query("DROP DATABASE other SYNC")
    assert (loaded, key) == ("id\tb\tc\nUInt8\tInt64\tDate\n1\t1200\t2026-01-05", "c")


def test_parquet_loads_under_other_names_and_types(workspace: Workspace, running: Server) -> None:
    workspace.run("SELECT toInt64(number * 300) AS n, [toString(number)] AS `a b` FROM numbers(2)")
    workspace.choose(workspace.download("Parquet").path().read_bytes(), "data.parquet")
    workspace.page.get_by_label("Type of n").fill("UInt8")
    message = workspace.load()
    assert "The table was created. The load failed." in message
    assert "A value of the column n does not fit UInt8" in message
    workspace.page.get_by_label("Load into").select_option("new")
    workspace.page.get_by_label("Table name").fill("other")
    workspace.page.get_by_label("Type of n").fill("smallint")
    workspace.page.get_by_label("Name of a b").fill("texts")
    assert workspace.load().startswith("Loaded 2 rows")
    assert contents(running, "other") == "n\ttexts\nInt16\tArray(String)\n0\t['0']\n300\t['1']"


def test_only_lasting_databases_are_offered(workspace: Workspace) -> None:
    workspace.choose(PLAIN.encode())
    assert workspace.page.locator("#import-database option").all_inner_texts() == ["default"]


def test_years_as_names_cyrillic_and_long_numbers(workspace: Workspace, running: Server) -> None:
    content = "name,2023,2024\nЮлия,12345678901234567.89,0.30000000000000004\n"
    workspace.choose(content.encode("cp1251"), "years.csv")
    workspace.select("First line", "Column names")
    workspace.load()
    assert contents(running, "years").splitlines() == [
        "name\t2023\t2024",
        "String\tString\tFloat64",
        "Юлия\t12345678901234567.89\t0.30000000000000004",
    ]


def test_a_german_list_of_birthdays_needs_no_choices(workspace: Workspace, running: Server) -> None:
    content = "name;born\r\n„Groß“;17.05.1950\r\nMüller;01.02.1985\r\n"
    workspace.choose(content.encode("cp1252"), "Gäste (1).csv")
    workspace.load()
    assert contents(running, "gaste_1").splitlines()[1:] == [
        "String\tDate32",
        "Müller\t1985-02-01",
        "„Groß“\t1950-05-17",
    ]
    workspace.choose(b"")
    assert workspace.page.locator("#import-load").inner_text() == "Load"
