"""The wizard without JavaScript, on a fake account."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from clickhouse_byoc.common.clouds import PUBLIC_CLOUDS, Cloud
from clickhouse_byoc.infra.accounts import stack_form_of
from clickhouse_byoc.server.console.wizard.clouds import WIZARDS
from clickhouse_byoc.server.console.wizard.steps import OTHER_PLACES, changes_of, region_groups
from clickhouse_byoc.server.database.tables.infrastructure import RunState
from tests.server.conftest import PASSWORD, Api, found, no_cluster
from tests.server.console.conftest import signed_in
from tests.server.console.fake_browser import Document, FakeBrowser
from tests.server.identity.holders import result, role_id
from tests.server.provisioning.fake_account import (
    DENIED,
    NETWORK_ERROR,
    NO_ADDRESSES,
    READY,
    FakeAccount,
    fake_account,
)

AWS = {"displayName": "production", "accountId": "111111111111", "regionId": "us-west-2"}


@pytest.fixture
def account(
    tmp_path: Path, empty_database: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[FakeAccount]:
    yield from fake_account(tmp_path, empty_database, no_cluster, monkeypatch)


@pytest.fixture
def visitor(account: FakeAccount) -> FakeBrowser:
    return signed_in(account.api)


def step(browser: FakeBrowser) -> str:
    return browser.response.url.path.rpartition("/")[2]


def go_to_access(browser: FakeBrowser) -> Document:
    browser.press("Continue", cloudProvider="aws")
    browser.press("Continue", **AWS)
    return browser.press("Continue")


def test_an_organization_starts_in_the_wizard_until_it_has_an_infrastructure(api: Api) -> None:
    assert step(signed_in(api)) == "new"
    api.add_infrastructure(state="infra-provisioning")
    assert step(signed_in(api)) == "services"


def test_a_member_is_told_whom_to_ask(api: Api) -> None:
    invitation = {"email": "bob@acme.example", "assignedRoleIds": [role_id(api, "Developer")]}
    link = result(api.client.post(f"{api.organization}/invitations", json=invitation))["link"]
    bob = FakeBrowser(api)
    acceptance = {"token": link.partition("token=")[2], "name": "Bob", "password": PASSWORD}
    first = Document(bob.client.post("/join", data=acceptance).text)
    for page in (first, bob.open("/infrastructure")):
        assert "Ask an administrator" in page.text
        assert [each for each in page.links if "mailto" in each] == ["mailto:ada@acme.example"]


def test_a_wrong_value_stays_beside_its_problem_and_closes_later_steps(
    visitor: FakeBrowser,
) -> None:
    visitor.press("Continue", cloudProvider="aws")
    page = visitor.press("Continue", **AWS | {"accountId": "123"})
    assert (step(visitor), visitor.response.status_code) == ("account", 400)
    assert page.form_with("Continue")[0].values["accountId"] == ["123"]
    assert 'id="accountId-problem"' in visitor.response.text
    visitor.open(visitor.response.url.path.replace("/account", "/review"))
    assert step(visitor) == "account"


def test_going_back_keeps_what_was_entered(visitor: FakeBrowser) -> None:
    go_to_access(visitor)
    visitor.press("Back")
    visitor.press("Back", network="existing", vpcId="vpc-1", availabilityZoneSuffixes=["a", "d"])
    assert visitor.page.form_with("Continue")[0].values["regionId"] == ["us-west-2"]
    values = visitor.press("Continue").form_with("Continue")[0].values
    assert (values["network"], values["vpcId"]) == (["existing"], ["vpc-1"])
    assert values["availabilityZoneSuffixes"] == ["a", "d"]


def test_it_is_resumed_in_another_browser_with_the_same_template(
    visitor: FakeBrowser, account: FakeAccount
) -> None:
    def template(browser: FakeBrowser) -> str:
        [form] = [each for each in browser.page.forms if each.attributes.get("id") == "download"]
        sent = form.values | {"tool": ["cloudformation"]}
        text = browser.client.post(form.attributes["action"], data=sent).raise_for_status().text
        assert form.values["externalId"][0] in text
        return text

    go_to_access(visitor)
    first = template(visitor)
    assert "production" in visitor.press("Finish later").text
    later = signed_in(account.api)
    [resume] = [each for each in later.page.links if "/infrastructure/new/" in each]
    later.open(resume)
    assert (step(later), template(later)) == ("access", first)


def test_choosing_a_cloud_twice_leaves_one_draft(
    visitor: FakeBrowser, account: FakeAccount
) -> None:
    for cloud in PUBLIC_CLOUDS:
        visitor.open("/infrastructure/new")
        visitor.press("Continue", cloudProvider=cloud.value)
    drafts = f"{account.api.organization}/byocInfrastructureDrafts"
    assert len(result(account.api.client.get(drafts))) == 1
    visitor.press("Discard")
    assert result(account.api.client.get(drafts)) == []


def test_only_a_passed_check_leads_to_the_price_and_the_build(
    visitor: FakeBrowser, account: FakeAccount
) -> None:
    account.results = (READY, NO_ADDRESSES, DENIED)
    go_to_access(visitor)
    text = visitor.press("Check the account").text
    order = ("not ready: 2 problems", NO_ADDRESSES.remedy, "eks:CreateCluster", READY.found)
    assert sorted(order, key=text.index) == list(order)
    review = visitor.response.url.path.replace("/check", "/review")
    visitor.open(review)
    assert step(visitor) == "check"
    account.results = (READY,)
    assert "The account is ready" in visitor.press("Check again").text
    assert "a month" in visitor.open(review).text
    assert "Waiting for a worker" in visitor.press("Build").text
    visitor.open(review)
    assert step(visitor) == "build"


def test_a_failed_build_shows_the_cloud_s_error_and_is_retried(
    visitor: FakeBrowser, account: FakeAccount
) -> None:
    go_to_access(visitor)
    visitor.press("Check the account")
    visitor.open(visitor.response.url.path.replace("/check", "/review"))
    visitor.press("Build")
    account.end_run(RunState.FAILED)
    assert NETWORK_ERROR in visitor.reload().text
    assert "Building" in visitor.press("Retry").text
    account.end_run(RunState.SUCCEEDED)
    assert "The infrastructure is ready" in visitor.reload().text


def test_lists_are_separated_by_commas_or_spaces() -> None:
    form = {"network": "existing", "privateSubnetIds": "a, b c", "externalId": "of another step"}
    changes = changes_of("network", form, (), WIZARDS["aws"])
    assert changes["privateSubnetIds"] == ["a", "b", "c"]
    assert "externalId" not in changes


@pytest.mark.parametrize("cloud", PUBLIC_CLOUDS)
def test_a_wizard_knows_the_regions_and_tools_of_its_cloud(cloud: Cloud) -> None:
    form, wizard = stack_form_of(cloud).FORM, WIZARDS[cloud]
    assert region_groups(wizard, [*form.regions, "new"])[OTHER_PLACES] == {"new": "new"}
    assert tuple(each.tool for each in wizard.templates) == form.tools


def test_only_a_single_organization_is_offered_another_external_id(
    visitor: FakeBrowser, account: FakeAccount
) -> None:
    assert "The roles exist already" in go_to_access(visitor).text
    found(account.api.plane, "Other")
    assert "The roles exist already" not in visitor.open(visitor.response.url.path).text


def test_several_organizations_are_not_offered_the_servers_credentials(api: Api) -> None:
    found(api.plane, "Other")
    assert "each account needs a template" in go_to_access(signed_in(api)).text
