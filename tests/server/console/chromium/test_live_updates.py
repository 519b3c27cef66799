"""Pages follow a service without a reload, and leave alone what the person is doing."""

import re

import pytest
from axe_playwright_python.sync_playwright import Axe
from lightkube import Client
from playwright.sync_api import Page, expect

from clickhouse_byoc.operations.cluster import SERVICE
from tests.server.conftest import Api
from tests.server.console.chromium.visits import PATIENCE_MS, PHONE
from tests.server.console.played_service import PlayedService, operation, replica
from tests.server.console.ways import SIDE

pytestmark = pytest.mark.cluster
HEADER = re.compile("/header")


@pytest.fixture
def shop(page: Page, cluster_api: Api, kube_client: Client) -> PlayedService:
    return PlayedService(cluster_api, kube_client)


def wait_for_text(page: Page, selector: str, text: str) -> None:
    expect(page.locator(selector)).to_contain_text(text, timeout=PATIENCE_MS)


def test_replicas_move_through_a_resize_beside_twenty_services(
    page: Page, shop: PlayedService
) -> None:
    for number in range(19):
        shop.play.make(SERVICE, f"side-{number}", SIDE | {"displayName": f"{number}" + "W" * 40})
    page.set_viewport_size(PHONE)
    page.goto(shop.path[1:])
    page.get_by_role("link", name="Change size").focus()
    shop.begin_resize()
    wait_for_text(page, "#lane-joining", "new111")
    expect(page.locator("#warehouse li")).to_have_count(20, timeout=PATIENCE_MS)
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    assert [each["id"] for each in Axe().run(page).response["violations"]] == []
    replicas = [replica("old111", 8, "Draining"), replica("new111", 16), replica("new222", 16)]
    shop.report(phase="Scaling", replicas=replicas, op=operation("Drain", "QueriesRunning"))
    wait_for_text(page, "#lane-serving", "new111")
    wait_for_text(page, "#lane-leaving", "old111")
    wait_for_text(page, "#steps [aria-current]", "Finish queries")
    expect(page.get_by_role("link", name="Change size")).to_be_focused()


def test_the_header_changes_around_input_and_an_open_dialog(
    page: Page, shop: PlayedService
) -> None:
    page.goto(f"{shop.path[1:]}/scaling")
    page.get_by_label("Maximum replicas").fill("7")
    wait_for_text(page, "#estimate", "After saving")
    page.get_by_role("button", name="Stop").click()
    shop.play.change("shop", {"desired": "Stopped"})
    shop.report(version="99.1.2", replicas=[])
    wait_for_text(page, "#header", "99.1.2")
    page.get_by_role("dialog").get_by_role("button", name="Cancel").click()
    expect(page.get_by_role("button", name="Start")).to_be_visible()
    expect(page.get_by_label("Maximum replicas")).to_have_value("7")


def test_a_page_says_when_it_is_stale_and_recovers(page: Page, shop: PlayedService) -> None:
    page.clock.install()
    page.goto(f"{shop.path[1:]}/schedule")
    page.route(HEADER, lambda route: route.abort())
    with page.expect_event("requestfailed"):
        page.clock.fast_forward(3000)
    page.clock.fast_forward(10_000)
    wait_for_text(page, "#stale", "Not updated since")
    page.unroute(HEADER)
    expect(page.locator("#stale")).to_have_count(0, timeout=PATIENCE_MS)


def test_a_fold_stays_open_and_an_ended_line_has_no_latest_value(
    page: Page, shop: PlayedService
) -> None:
    """Each line has one value, at the start of the chart. Those of failures are zero."""
    page.goto(f"{shop.path[1:]}/health")
    legend = page.locator("#chart-replicas .u-series", has_text="ready").locator(".u-value")
    expect(legend).to_have_text("\N{EN DASH}", timeout=PATIENCE_MS)
    page.locator("#folded-1 summary").click()
    page.locator("#charts").evaluate(
        """part => new Promise(resolve => {
            part.addEventListener("htmx:after:swap", resolve);
            part.dispatchEvent(new CustomEvent("every"));
        })"""
    )
    expect(page.locator("#chart-errors canvas")).to_be_visible()
