"""The SQL page of the console shows what the engine answers."""

from __future__ import annotations

from collections.abc import Iterator
from uuid import UUID

import pytest

from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.operations.sql.console import Console
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.server.api import queries
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services import lifecycle as services
from clickhouse_byoc.server.clusters.cluster_state import ClusterState
from clickhouse_byoc.server.clusters.clusters import KnownService
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.service_document import service_document
from tests.control.server.conftest import Api, api, empty_database  # noqa: F401 - fixtures
from tests.control.server.console.fake_browser import FakeBrowser
from tests.local.clickhouse.documents import SECRETS, write_server
from tests.local.clickhouse.processes import DEFAULT_PASSWORD, HTTP_PORT, Server, ended_afterwards

SERVICE = UUID(int=7)
DOCUMENT = {
    "metadata": {
        "uid": str(SERVICE),
        "name": "shop",
        "namespace": "clickhouse",
        "creationTimestamp": "2026-01-01T00:00:00Z",
    },
    "spec": {
        "warehouse": "shop",
        "role": "primary",
        "replicas": 2,
        "memory": {"minGib": 8, "maxGib": 8},
        "idle": {"enabled": False},
    },
    "status": {"phase": "Running"},
}


@pytest.fixture(scope="module")
def running(
    engine: Engine, network: str, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Server]:
    file = write_server(tmp_path_factory.mktemp("page") / "server")
    made = Server(
        program=engine.server, config_file=file, address=f"{network}.9", env=SECRETS, rid="alone"
    )
    with ended_afterwards(made):
        made.start()
        yield made


@pytest.fixture
def browser(api: Api, running: Server, monkeypatch: pytest.MonkeyPatch) -> FakeBrowser:  # noqa: F811
    """On the SQL page of a service without a cluster, whose only replica is `running`."""
    infrastructure = Infrastructure(id=UUID(int=1), cloud_provider="aws", region_id="eu-central-1")
    state = ClusterState(infrastructure_id=infrastructure.id, seen_at=None)
    known = KnownService(
        infrastructure=infrastructure,
        state=state,
        spec=service_from(DOCUMENT),
        document=DOCUMENT,
        warehouse=None,
    )
    base = f"http://{running.address}:{HTTP_PORT}/"
    target = Target(base=base, user="default", password=DEFAULT_PASSWORD)
    shown = service_document(infrastructure, DOCUMENT, None)
    monkeypatch.setattr(api.plane.clusters, "service", lambda *_: known)
    monkeypatch.setattr(api.plane.clusters, "cluster", lambda _: None)
    monkeypatch.setattr(services, "service_answer", lambda asked: success(asked.request, shown))
    monkeypatch.setattr(
        queries,
        "find_console",
        lambda _, __, role: Console(role=role, target=target, operator=target),
    )
    made = FakeBrowser(api)
    made.sign_in()
    made.open(f"/services/{SERVICE}/sql")
    return made


def run(browser: FakeBrowser, sql: str, **typed: str) -> str:
    """The text below the form."""
    page = browser.press("Run", sql=sql, **typed)
    assert browser.response.status_code == 200, page.text
    return page.text.partition("Ctrl+Enter runs it.")[2].partition("The same without")[0].strip()


VALUES = {
    "toDecimal128('12345678901234567890.123456789', 9)": "12345678901234567890.123456789",
    "18446744073709551615": "18446744073709551615",
    "nan": "nan",
    "-inf": "-inf",
    "NULL": "NULL",
    "[NULL, 1]": "[NULL,1]",
    "true": "true",
    "map('a', (1, 'b'))": "{'a':(1,'b')}",
    "'<b>x</b>'": "<b>x</b>",
    "unhex('61FF')": "a\ufffd",
}


def test_values_are_shown_as_clickhouse_writes_them(browser: FakeBrowser) -> None:
    shown = {each: run(browser, f"SELECT {each} AS v").partition(" read v ")[2] for each in VALUES}
    assert shown == VALUES
    totals = (
        "SELECT number % 2 AS k, count() AS n FROM numbers(5) GROUP BY k WITH TOTALS ORDER BY k"
    )
    assert run(browser, totals).endswith("k n 0 3 1 2 Totals 0 5")
    assert run(browser, "SELECT 1 AS v WHERE 0").startswith("0 rows")


def test_other_formats_are_shown_as_text(browser: FakeBrowser) -> None:
    for name in ("CSV", "Pretty", "JSONEachRow", "JSONCompact", "JSON"):
        text = run(browser, f"SELECT 4242 FORMAT {name}")
        assert text.startswith(name)
        assert "4242" in text
    assert "in the binary format Parquet" in run(browser, "SELECT 4242 FORMAT Parquet")


@pytest.mark.parametrize("row", ["toString(number)", "repeat('x', 5000)"], ids=["short", "long"])
def test_a_failure_after_some_rows_shows_only_the_exception(browser: FakeBrowser, row: str) -> None:
    sql = f"SELECT {row}, throwIf(number = 900) FROM numbers(1000) SETTINGS max_block_size = 10"
    text = run(browser, sql)
    assert text.startswith("Code: 395. DB::Exception"), text[:300]
    assert len(text) < 1000


def test_a_long_result_is_cut_at_the_limit(browser: FakeBrowser) -> None:
    text = run(browser, "SELECT number FROM numbers(20000) SETTINGS max_block_size = 8192")
    assert text.startswith("The first 1,000 rows")
    assert text.endswith(" 998 999")
    assert run(browser, "SELECT number FROM numbers(1000)").startswith("1,000 rows")
    assert run(browser, "SELECT number FROM numbers(20000) FORMAT TSV").endswith(" 998 999")


def test_the_limit_cuts_only_what_is_shown(browser: FakeBrowser) -> None:
    rows = "SELECT number FROM numbers(5000)"
    run(browser, f"CREATE TABLE copied ENGINE = Memory AS {rows}", writes="yes")
    run(browser, f"INSERT INTO copied {rows}", writes="yes")
    counted = f"SELECT count() AS n FROM (SELECT * FROM copied) WHERE number IN ({rows})"
    assert run(browser, counted).endswith("n 10000")


def test_a_reload_does_not_insert_again(browser: FakeBrowser) -> None:
    assert run(browser, "CREATE TABLE visits (n UInt8) ENGINE = Memory", writes="yes") == "Done."
    assert "visits 0" in browser.page.text
    run(browser, "INSERT INTO visits VALUES (1)", writes="yes")
    assert "did not run again" in browser.reload().text
    assert run(browser, "SELECT count() AS n FROM visits").endswith("n 1")
    for _ in range(2):
        run(browser, "INSERT INTO visits VALUES (1)", writes="yes")
    assert run(browser, "SELECT count() AS n FROM visits").endswith("n 3")
