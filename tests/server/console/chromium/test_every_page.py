"""Opens every GET route of the console, so that a new page cannot be forgotten."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from lightkube import Client
from playwright.sync_api import Browser, Page, Route, expect

from clickhouse_byoc.server.api.openapi.document import operation_id
from tests.server.conftest import delete_objects
from tests.server.console.addresses import ADDRESSES, HOME, SERVICE
from tests.server.console.busy_organization import (
    MEMBER,
    BusyOrganization,
    busy_organization,
)
from tests.server.console.chromium.inspection import (
    browser_errors,
    findings,
    findings_in_view,
)
from tests.server.console.chromium.visits import PHONE, signed_in
from tests.server.console.conftest import signed_in as fake_browser_of

pytestmark = pytest.mark.cluster

REFUSED = {"/sign-in/open-id": 401}
"""The status of routes that answer only as a step of something else."""


def name_of(address: str) -> str:
    words = address.replace(SERVICE, "service").replace(HOME, "").replace("_id}", "")
    return re.sub(r"\W+", "-", words).strip("-") or "home"


@pytest.fixture(scope="module")
def busy(
    tmp_path_factory: pytest.TempPathFactory, empty_database: Path, kube_client: Client
) -> Iterator[BusyOrganization]:
    with busy_organization(tmp_path_factory.mktemp("busy"), empty_database, kube_client) as filled:
        yield filled
    delete_objects(kube_client)


@pytest.fixture(scope="module")
def visitor(chromium: Browser, busy: BusyOrganization) -> Iterator[Page]:
    with signed_in(chromium, busy.api) as page:
        yield page


@pytest.mark.parametrize("address", ADDRESSES, ids=name_of)
def test_a_page_has_no_finding(visitor: Page, busy: BusyOrganization, address: str) -> None:
    """A KeyError means that `busy_organization` needs an example for a new kind of path."""
    path = address.format(**busy.ids, operation=operation_id("Create a service"))
    answer = visitor.request.get(path, max_redirects=0)
    assert answer.status == REFUSED[address] if address in REFUSED else answer.status < 400
    if not answer.body().startswith(b"<!doctype html>") or address in REFUSED:
        return  # a redirect, a download, or a part that its page loads
    with browser_errors(visitor, answer.url) as errors, ExitStack() as stack:
        if address.endswith("/sql"):  # a route turns the browser's cache off
            visitor.route("**/run?*", fake_clickhouse)
            stack.callback(visitor.unroute_all)
        visitor.goto(path)
        assert findings(visitor, name_of(address)) + errors == []


def fake_clickhouse(route: Route) -> None:
    """It has one table. tests/stack/test_console.py checks the page with a result."""
    rows = {
        "system.databases": '["default"]',
        "system.tables": '["default", "visits", "MergeTree", 1000000]',
    }
    route.fulfill(body=next((rows[each] for each in rows if each in route.request.post_data), ""))


@pytest.mark.parametrize("path", ["/nothing", "services/00000000-0000-0000-0000-000000000000"])
def test_the_page_of_a_failure_has_no_finding(visitor: Page, path: str) -> None:
    visitor.goto(path)
    expect(visitor.get_by_role("heading", level=1)).to_have_text("Not found")
    assert findings(visitor, f"failure-{name_of(path)[:8]}") == []


def test_a_refused_dialog_opens_again_at_its_field(visitor: Page) -> None:
    visitor.goto("keys")
    visitor.get_by_role("button", name="New key").click()
    visitor.get_by_label("Name").fill("pipeline")
    visitor.get_by_role("checkbox", name=re.compile("^Member")).check()
    addresses = visitor.get_by_label("IP allow-list")
    addresses.fill("the office")
    with visitor.expect_navigation():
        visitor.get_by_role("button", name="Create key").click()
    expect(addresses).to_be_focused()
    expect(addresses).to_have_accessible_description(re.compile("'the' is not an address"))
    assert findings_in_view(visitor, "keys-refused", "desktop-light") == []


def test_the_menu_of_a_phone_names_the_page_and_has_all_others(
    visitor: Page, busy: BusyOrganization
) -> None:
    visitor.set_viewport_size(PHONE)
    visitor.goto(f"services/{busy.ids['service_id']}/settings")
    links = visitor.get_by_role("navigation", name="Service", exact=True).get_by_role("link")
    expect(links).to_have_count(0)
    visitor.get_by_role("button", name="Menu: Settings").click()
    expect(links.first).to_be_in_viewport()
    expect(links.last).to_be_in_viewport()
    assert findings_in_view(visitor, "menu", "phone-dark") == []


def test_the_menu_counts_pending_access_requests(visitor: Page) -> None:
    visitor.goto("keys")
    expect(visitor.locator("#menu .count")).to_have_text("1 pending")


def test_a_member_is_offered_nothing_that_would_be_refused(busy: BusyOrganization) -> None:
    """Follows every link of every page. The only forms are about the person, or wake a service."""
    browser = fake_browser_of(busy.api, MEMBER)
    seen, waiting, buttons = set(), [f"{browser.home}/services"], set()
    while waiting:
        page = browser.open(path := waiting.pop())
        assert browser.response.is_success, path
        assert "is required" not in page.text, path
        sent = [each for each in page.forms if each.attributes.get("method") == "post"]
        buttons |= {button.text for form in sent for button in form.buttons}
        links = {re.split("[?#]", each)[0] for each in page.links if each.startswith(browser.home)}
        links = {each for each in links if "/api/" not in each}  # one for each operation
        waiting += links - seen
        seen |= links
    assert len(seen) > 20
    assert buttons == {"Sign out", "Change password", "Wake"}
