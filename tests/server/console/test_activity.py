import csv
import io
from typing import Any

import pytest

from clickhouse_byoc.server.console.activity_rows import activity_rows
from clickhouse_byoc.server.console.pages.activity import table
from tests.server.console.fake_browser import FakeBrowser
from tests.server.identity.holders import result

CHANGES: dict[str, tuple[dict[str, Any], list[str]]] = {
    "an object": (
        {"after": {"window": {"weekday": "Wed", "startHourUtc": 6}}},
        ["window: weekday Wed, start hour utc 6"],
    ),
    "a list of objects": (
        {"before": {"allowlist": []}, "after": {"allowlist": [{"cidr": "a"}, {"cidr": "b"}]}},
        ["allowlist: none -> cidr a; cidr b"],
    ),
    "only what differs": (
        {"before": {"enabled": True, "name": "a"}, "after": {"enabled": False, "name": "a"}},
        ["enabled: yes -> no"],
    ),
    "a deletion": ({"before": {"email": "b@b.example"}}, ["email: b@b.example (removed)"]),
}


@pytest.mark.parametrize(("values", "texts"), CHANGES.values(), ids=CHANGES.keys())
def test_changes_are_shown_as_text(values: dict[str, Any], texts: list[str]) -> None:
    [row] = activity_rows([{"type": "any", **values}], {})
    assert [str(each) for each in row.changes] == texts


def test_a_deleted_service_of_an_earlier_release_has_its_last_name() -> None:
    newest_first = [
        {"type": "service_delete", "serviceId": "1"},
        {"type": "backup_create", "serviceId": "1", "after": {"name": "nightly"}},
        {"type": "service_update_name", "serviceId": "1", "after": {"name": "shop"}},
        {"type": "service_create", "serviceId": "1", "after": {"name": "first"}},
    ]
    assert {(each.subject, each.link) for each in activity_rows(newest_first, {})} == {
        ("shop", None)
    }


def test_a_spreadsheet_never_runs_what_people_typed() -> None:
    activity = {"type": "any", "actorDetails": "=HYPERLINK(1)", "serviceId": "1"}
    [row] = csv.DictReader(io.StringIO(table(activity_rows([activity], {"1": "=1+1"}))))
    assert (row["actorDetails"], row["subject"]) == ("'=HYPERLINK(1)", "'=1+1")


@pytest.mark.cluster
def test_rows_name_their_service_and_link_only_to_an_existing_one(
    cluster_browser: FakeBrowser,
) -> None:
    browser, api = cluster_browser, cluster_browser.api
    browser.open("/services/new")
    [path] = [e for e in browser.press("Create service", name="shop").links if "/services/" in e]
    result(api.client.patch(f"/v1{path}", json={"tags": {"add": [{"key": "a", "value": "b"}]}}))
    page = browser.open("/activity")
    assert "Service tags changed shop" in page.text
    assert path in page.links
    result(api.client.delete(f"/v1{path}"))
    page = browser.open("/activity")
    assert "Service deleted shop" in page.text
    assert path not in page.links
    browser.open("/activity.csv?search=tags+shop")
    [row] = csv.DictReader(io.StringIO(browser.response.text))
    assert (row["subject"], row["change"]) == ("shop", "tags: key a, value b")
