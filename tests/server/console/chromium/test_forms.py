"""Confirmations, double clicks and tables on phones."""

import pytest
from playwright.sync_api import Page, expect

from tests.server.conftest import Api
from tests.server.console.chromium.visits import PHONE
from tests.server.identity.holders import new_key, result

pytestmark = pytest.mark.cluster


def test_a_destructive_button_works_only_after_confirmation(page: Page, cluster_api: Api) -> None:
    api = cluster_api
    key = f"{api.organization}/keys/{new_key(api, 'Member', name='pipeline').id}"
    page.goto("keys")
    disable = page.get_by_role("row", name="pipeline").get_by_role("button", name="Disable")
    dialog = page.get_by_role("dialog")
    sent: list[str] = []
    page.on("request", lambda request: sent.append(request.method))
    disable.click()
    expect(dialog).to_contain_text("Disable the key pipeline?")
    dialog.get_by_role("button", name="Cancel").click()
    disable.click()
    page.keyboard.press("Escape")
    disable.click()
    assert "POST" not in sent
    with page.expect_navigation():
        dialog.get_by_role("button", name="Disable").click()
    assert result(api.client.get(key))["state"] == "disabled"


def test_a_double_click_and_a_reload_create_one_key(page: Page, cluster_api: Api) -> None:
    page.goto("keys")
    page.get_by_role("button", name="New key").click()
    page.get_by_label("Name").fill("pipeline")
    page.get_by_label("Developer").check()
    with page.expect_navigation():
        page.get_by_role("button", name="Create key").dblclick(delay=10)
    expect(page.get_by_text("is shown only once")).to_be_visible()
    page.reload()  # a GET or a POST: htmx may have replaced the entry in the history
    expect(page.get_by_role("row", name="pipeline")).to_be_visible()
    expect(page.get_by_text("The secret of")).to_have_count(0)
    keys = result(cluster_api.client.get(f"{cluster_api.organization}/keys"))
    assert [each["name"] for each in keys].count("pipeline") == 1


def test_a_phone_shows_the_values_of_tables(page: Page, cluster_api: Api) -> None:
    """A table that scrolls inside of the page would hide them without making the page wider."""
    new_key(cluster_api, "Member", name="a-long-name-without-spaces" * 5)
    page.set_viewport_size(PHONE)
    for path in ("activity", "keys", "members"):
        page.goto(path)
        widths = page.locator("table.cards td").evaluate_all(
            "cells => cells.map(cell => cell.getBoundingClientRect().left + cell.scrollWidth)"
        )
        assert max(widths) <= PHONE["width"], path
