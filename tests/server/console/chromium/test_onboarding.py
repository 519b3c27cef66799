"""Every step of the wizard on each cloud, from the first sign-in to the first query. The account is
a fake: tests/server/provisioning/test_wizard.py builds on the local clouds."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from axe_playwright_python.sync_playwright import Axe
from lightkube import Client
from lightkube.types import PatchType
from playwright.sync_api import Browser, Page, expect

from clickhouse_byoc.operations.cluster import SERVICE, Cluster
from clickhouse_byoc.server.database.tables.infrastructure import RunState
from tests.server.conftest import delete_objects
from tests.server.console.chromium.visits import DESKTOP, PATIENCE_MS, PHONE, signed_in
from tests.server.provisioning.fake_account import (
    DENIED,
    NETWORK_ERROR,
    READY,
    UNREADABLE,
    FakeAccount,
    fake_account,
)
from tests.server.provisioning.fake_subscription import CLIENT_IDS, SUBSCRIPTION, TENANT

pytestmark = pytest.mark.cluster

CASES = {
    "aws": ("AWS", "AWS account ID", "111111111111", "eu-central-1", DESKTOP, "light"),
    "gcp": ("Google Cloud", "Project ID", "acme-clickhouse", "europe-west4", PHONE, "dark"),
    "azure": ("Azure", "Subscription ID", SUBSCRIPTION, "westeurope", DESKTOP, "light"),
}


@pytest.fixture
def account(
    tmp_path: Path, empty_database: Path, monkeypatch: pytest.MonkeyPatch, kube_client: Client
) -> Iterator[FakeAccount]:
    yield from fake_account(tmp_path, empty_database, lambda _: Cluster(kube_client), monkeypatch)
    delete_objects(kube_client)


def look_at(page: Page, heading: str) -> None:
    expect(page.get_by_role("heading", name=heading)).to_be_visible(timeout=PATIENCE_MS)
    found = Axe().run(page)
    assert found.violations_count == 0, found.generate_report()
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth"), heading


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name).click()


@pytest.mark.parametrize("case", CASES.values(), ids=CASES.keys())
def test_from_the_first_sign_in_to_the_first_query(
    chromium: Browser, account: FakeAccount, kube_client: Client, case: tuple
) -> None:
    cloud, label, account_id, region, size, scheme = case
    with signed_in(chromium, account.api) as page:
        page.set_viewport_size(size)
        page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
        page.goto("/")
        look_at(page, "Where should ClickHouse run?")
        page.get_by_role("radio", name=cloud).check()
        press(page, "Continue")
        answer_questions(page, label, account_id, region)
        check(page, account, cloud)
        build(page, account)
        create_service(page, kube_client)


def answer_questions(page: Page, label: str, account_id: str, region: str) -> None:
    page.get_by_label("Name", exact=True).fill("production")
    page.get_by_label("Region").select_option(region)
    if account_id == SUBSCRIPTION:
        page.get_by_label("Tenant ID").fill(TENANT)
    with page.expect_response(lambda each: "=wrong%21" in (each.request.post_data or "")):
        page.get_by_label(label).fill("wrong!")
    page.reload()
    expect(page.get_by_label(label)).to_have_value("wrong!")
    page.get_by_label(label).press("Enter")
    expect(page.get_by_label(label)).to_have_attribute("aria-invalid", "true", timeout=PATIENCE_MS)
    look_at(page, "and region?")
    page.get_by_label(label).fill(account_id)
    press(page, "Continue")
    look_at(page, "Which network?")
    page.get_by_label("Use an existing network").check()
    expect(page.get_by_label("Address range")).to_be_hidden()
    page.get_by_label("Create a network").check()
    press(page, "Continue")


def check(page: Page, account: FakeAccount, cloud: str) -> None:
    look_at(page, "Give access")
    if cloud == "Azure":  # it has only one template
        printed = f'service_principal_client_id = "{CLIENT_IDS["provision"]}"'
        page.get_by_label("Client ID").fill(printed)
    else:
        page.get_by_role("tab", name="Terraform").click()
    with page.expect_download() as download:
        press(page, "clickhouse-access.tf.json")
    assert '"resource"' in Path(download.value.path()).read_text()
    account.results = (READY, DENIED, UNREADABLE)
    press(page, "Check the")
    look_at(page, "is not ready: 1 problem")
    expect(page.get_by_role("heading", name="is not ready")).to_be_in_viewport()
    account.results = (READY, UNREADABLE)
    press(page, "Check again")
    look_at(page, "is ready")
    page.get_by_role("link", name="Continue").click()


def build(page: Page, account: FakeAccount) -> None:
    look_at(page, "Review and build")
    press(page, "Build")
    page.wait_for_url("**/build")
    account.start_run()
    expect(page.locator("#progress")).to_contain_text("aws:ec2:Vpc", timeout=PATIENCE_MS)
    look_at(page, "Building")
    account.end_run(RunState.FAILED)
    look_at(page, "The build failed")
    expect(page.get_by_text(NETWORK_ERROR)).to_be_visible()
    press(page, "Retry")
    expect(page.get_by_text("Waiting for a worker")).to_be_visible(timeout=PATIENCE_MS)
    account.end_run(RunState.SUCCEEDED)
    look_at(page, "The infrastructure is ready")
    page.get_by_role("link", name="Create the first service").click()


def create_service(page: Page, kube_client: Client) -> None:
    look_at(page, "Create the first service")
    press(page, "Create service")
    look_at(page, "main is starting")
    password = page.locator("#password").inner_text()
    status = {"status": {"phase": "Running", "readyReplicas": 2}}
    kube_client.patch(
        SERVICE.resource().Status,
        "main",
        status,
        namespace="clickhouse",
        patch_type=PatchType.MERGE,
    )
    look_at(page, "main is ready")
    expect(page.locator("#password")).to_have_text(password)
    page.get_by_role("link", name="Run the first query").click()
    page.wait_for_url("**/services/*/sql")
