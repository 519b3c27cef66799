"""The dialog Connect, and the parts of Backups that refresh themselves."""

import pytest
from lightkube import Client
from playwright.sync_api import Page, expect

from clickhouse_byoc.operations.cluster import BACKUP
from tests.server.conftest import Api
from tests.server.console.chromium.visits import PATIENCE_MS
from tests.server.tasks.lake import DONE, Lake

pytestmark = pytest.mark.cluster


@pytest.fixture
def lake(page: Page, cluster_api: Api, kube_client: Client) -> Lake:
    made = Lake(cluster_api, kube_client)
    made.create()
    return made


def test_connect_stays_open_while_an_address_is_allowed(page: Page, lake: Lake) -> None:
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.goto(lake.path("/storage").removeprefix("/"))
    page.get_by_role("button", name="Connect").click()
    dialog = page.get_by_role("dialog")
    for typed, shown in (("office", "is not an IPv4 address"), ("8.8.8.8", "is on the allow-list")):
        dialog.get_by_role("textbox").fill(typed)
        dialog.get_by_role("button", name="Allow address").click()
        expect(dialog).to_contain_text(shown, timeout=PATIENCE_MS)
    assert lake.object("shop")["spec"]["allowlist"][-1]["cidr"] == "8.8.8.8/32"

    dialog.get_by_role("link", name="In the cluster").click()
    expect(dialog).to_contain_text("Works only from pods", timeout=PATIENCE_MS)
    dialog.get_by_role("tab", name="curl").click()
    with page.expect_response(lambda response: "/header" in response.url):
        dialog.get_by_role("tabpanel").get_by_role("button", name="Copy").click()
    copied = page.evaluate("navigator.clipboard.readText()")
    assert copied.endswith("http://lake-shop.clickhouse.svc.cluster.local:8123")
    expect(dialog.get_by_role("tab", name="curl")).to_have_attribute("aria-selected", "true")


def test_a_backup_shows_its_progress_without_a_reload(page: Page, lake: Lake) -> None:
    page.goto(lake.path("/backups").removeprefix("/"))
    page.get_by_role("button", name="Back up now").click()
    page.get_by_role("button", name="Start backup").click()
    expect(page.get_by_role("button", name="Back up now")).to_be_disabled(timeout=PATIENCE_MS)
    [name] = lake.names(BACKUP)
    lake.report(BACKUP, name, phase="Running", filesWritten=1200)
    expect(page.get_by_role("table")).to_contain_text("1,200 files written", timeout=PATIENCE_MS)
    lake.report(BACKUP, name, **DONE)
    expect(page.get_by_role("link", name="Restore")).to_be_visible(timeout=PATIENCE_MS)
    expect(page.get_by_role("button", name="Back up now")).to_be_enabled()
