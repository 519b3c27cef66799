"""Walks through the console of the running stack as a person does, in Chromium."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import ConsoleMessage, Page, expect, sync_playwright

from clickhouse_byoc.local.control_plane import EMAIL
from clickhouse_byoc.local.instance import find_instance
from tests.browser import OPTIONS, browser
from tests.server.console.chromium.inspection import findings
from tests.stack.checkout import Checkout

PATIENCE_MS = 120_000
LIVE_PAGES = ("Health", "Queries", "Logs", "Scaling", "Users", "Overview")
"""They show what only a running service has. The suite `console` checks all pages."""


@pytest.fixture(scope="module")
def page(stack: Checkout, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Page]:
    """Signed in. At the end, the browser has reported no error."""
    errors: list[str] = []

    def note(message: ConsoleMessage) -> None:
        is_refused_statement = "/run?" in message.location["url"] and " 400 " in message.text
        if message.type == "error" and not is_refused_statement:
            errors.append(message.text)

    program = browser(tmp_path_factory.mktemp("browser"))
    instance = find_instance(stack.folder)
    with sync_playwright() as playwright:
        chromium = playwright.chromium.launch(executable_path=program, args=list(OPTIONS))
        page = chromium.new_page(base_url=instance.control_plane_url, reduced_motion="reduce")
        page.set_default_timeout(PATIENCE_MS)
        page.on("console", note)
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.goto("/")
        page.get_by_label("Email").fill(EMAIL)
        page.get_by_label("Password").fill(instance.administrator_password_file.read_text())
        page.get_by_role("button", name="Sign in").click()
        expect(page.get_by_role("heading", name="Services", exact=True)).to_be_visible(
            timeout=PATIENCE_MS
        )
        yield page
        chromium.close()
    assert errors == []


def open_services(page: Page) -> None:
    page.get_by_role("navigation", name="Main").get_by_role("link", name="Services").click()


def test_a_service_created_with_a_click_answers_sql(stack: Checkout, page: Page) -> None:
    open_services(page)
    page.get_by_role("link", name="Create service").click()
    page.get_by_label("Name").fill("Made by click")
    page.get_by_label("Data", exact=True).select_option(label="The data of primary")
    page.get_by_label("Replicas", exact=True).fill("1")
    page.get_by_role("button", name="Create service").click()
    page.get_by_role("link", name="Watch its progress").click()
    expect(page.locator("#state")).to_have_text("running", timeout=PATIENCE_MS)
    assert "made-by-click" in stack.byoc("service", "list").ok().out

    page.get_by_role("link", name="SQL", exact=True).click()
    page.get_by_role("textbox", name="SQL").fill("SELECT 6 * 7 AS answer")
    page.get_by_role("button", name="Run").click()
    expect(page.get_by_role("region", name="Rows")).to_contain_text("42")
    assert findings(page, "stack-sql") == []
    page.get_by_role("textbox", name="SQL").fill("CREATE TABLE refused (n Int8) ORDER BY n")
    page.get_by_role("button", name="Run").click()
    expect(page.get_by_role("alert")).to_contain_text("ACCESS_DENIED")


def test_the_pages_of_a_running_service_have_no_finding(page: Page) -> None:
    open_services(page)
    page.get_by_role("link", name="primary", exact=True).click()
    for name in LIVE_PAGES:
        link = page.get_by_role("navigation", name="Service").get_by_role("link", name=name)
        link.click()
        expect(link).to_have_attribute("aria-current", "page")
        assert findings(page, f"stack-{name.lower()}") == []


def test_a_service_is_deleted_after_its_name_was_typed(stack: Checkout, page: Page) -> None:
    open_services(page)
    page.get_by_role("link", name="Made by click").click()
    page.get_by_role("link", name="Settings", exact=True).click()
    page.get_by_role("button", name="Delete service").click()
    dialog = page.get_by_role("dialog")
    button = dialog.get_by_role("button", name="Delete service")
    expect(button).to_be_disabled()
    dialog.get_by_role("textbox").fill("Made by click")
    button.click()
    expect(page.get_by_role("status")).to_have_text("The deletion has started.")
    expect(page.get_by_role("link", name="Made by click")).to_have_count(0, timeout=PATIENCE_MS)
