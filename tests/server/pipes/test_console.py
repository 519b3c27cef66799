"""The console's pages of pipes."""

from __future__ import annotations

import pytest
from sqlalchemy import update

from clickhouse_byoc.cli.pipes.tables import print_pipe
from clickhouse_byoc.contract.pipes.model import Column
from clickhouse_byoc.operations.pipes.rejected import Retried
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from tests.fake_pipe_check import ABSENT
from tests.server.console.conftest import signed_in
from tests.server.pipes.bodies import BUCKET, EVERYTHING, KAFKA
from tests.server.pipes.conftest import Site

pytestmark = pytest.mark.cluster

FILES = {"name": "Events", "url": "s3://acme-events/*.json", "table": "events", "user": "ID"}


def test_a_pipe_gets_the_columns_of_the_preview_as_edited(site: Site, fake_discovery: None) -> None:
    browser = signed_in(site.api)
    browser.open(f"/services/{site.service_id}/pipes/new")
    page = browser.press("Preview columns", **FILES, secret="hunter2")
    assert "<b>first</b>" in page.text
    assert "hunter2" not in browser.response.text
    assert site.pipes() == []
    page = browser.press("Create pipe", secret="hunter2", column_type=["UInt32", ""])
    [pipe] = site.pipes()
    assert pipe.destination.columns == (Column(name="id", type="UInt32"),)
    assert site.credentials(pipe) == {"access_key_id": "ID", "secret_access_key": "hunter2"}
    site.report(pipe, phase="Running", badFiles=[{"path": "b.json", "error": "Cannot parse"}])
    assert "b.json : Cannot parse" in browser.reload().text
    assert "stopping" in browser.press("Stop pipe").text
    assert "no pipes yet" in browser.press("Delete").text


def test_the_page_of_a_pipe_has_every_line_of_byoc_pipe_show(
    site: Site, capsys: pytest.CaptureFixture[str]
) -> None:
    made = site.call("POST", body=BUCKET)
    site.report(site.pipes()[0], **EVERYTHING)
    capsys.readouterr()
    print_pipe(site.pipes()[0])
    lines = [" ".join(each.lower().split()) for each in capsys.readouterr().out.splitlines()]
    assert {"files loaded", "country 2026/c.csv"} <= {each.rstrip(" ,0123456789") for each in lines}
    browser = signed_in(site.api)
    assert "not loaded: country" in browser.open(f"/services/{site.service_id}/pipes").text
    page = browser.open(f"/services/{site.service_id}/pipes/{made['id']}").text.lower()
    ageless = ["measured" if each.startswith("measured") else each for each in lines]
    assert [each for each in ageless if each not in page] == []


def test_a_role_is_offered_only_on_aws(site: Site) -> None:
    browser = signed_in(site.api)
    assert "IAM role" in browser.open(f"/services/{site.service_id}/pipes/new").text
    with site.api.plane.database.write() as session:
        session.execute(update(Infrastructure).values(cloud_provider="azure"))
    assert "IAM role" not in browser.reload().text


def test_a_refused_source_keeps_the_form_and_names_the_key(site: Site) -> None:
    browser = signed_in(site.api)
    browser.open(f"/services/{site.service_id}/pipes/new?source=kafka")
    typed = {"brokers": "198.51.100.1:9092", "topics": "orders", "user": "u", "secret": "hunter2"}
    assert "byoc:destinations" in browser.press("Preview columns", **typed).text
    assert "198.51.100.1:9092" in browser.page.form_with("Create pipe")[0].values["brokers"]


def test_a_mistyped_database_can_be_corrected_in_the_form(site: Site, fake_discovery: None) -> None:
    browser = signed_in(site.api)
    browser.open(f"/services/{site.service_id}/pipes/new")
    browser.press("Preview columns", **FILES, secret="hunter2")
    assert "no database" in browser.press("Create pipe", database=ABSENT, secret="hunter2").text
    assert site.pipes() == []
    browser.press("Create pipe", database="default", secret="hunter2")
    assert [each.destination.table for each in site.pipes()] == ["events"]


def test_a_database_pipe_takes_tables_and_a_password_as_typed(site: Site) -> None:
    browser = signed_in(site.api)
    browser.open(f"/services/{site.service_id}/pipes/new?source=postgres")
    typed = {"host": "192.0.2.7", "source_database": "shop", "tables": "orders, sales.items"}
    browser.press(
        "Create pipe", name="Shop", tls="unverified", **typed, user="u", secret=" spaced "
    )
    [pipe] = site.pipes()
    tables = [(each.schema, each.table) for each in pipe.source.tables]
    assert (pipe.source.tls, pipe.source.verify) == (True, False)
    assert tables == [("public", "orders"), ("sales", "items")]
    assert site.credentials(pipe)["password"] == " spaced "


def test_a_retry_reports_the_messages_that_are_still_rejected(
    site: Site, fake_discovery: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    outcomes = [Retried(loaded=3, rejected=1, error="cannot hold 300"), Retried(loaded=1)]
    monkeypatch.setattr(
        "clickhouse_byoc.operations.pipes.pipes.retry_messages", lambda *_: outcomes.pop(0)
    )
    site.call("POST", body=KAFKA)
    browser = signed_in(site.api)
    browser.open(f"/services/{site.service_id}/pipes")
    assert "Still rejected: 1. One error is: cannot hold 300" in browser.press("Retry").text
    assert "no rejected messages left" in browser.press("Retry").text
