"""The visitor's roles and password."""

from uuid import uuid4

import pytest

from clickhouse_byoc.server.console.grants import Grants
from clickhouse_byoc.server.console.role_texts import SYSTEM_ROLES, role_summary
from clickhouse_byoc.server.identity import system_roles
from clickhouse_byoc.server.identity.permissions import Permission
from tests.server.conftest import PASSWORD, Api
from tests.server.console.conftest import signed_in
from tests.server.console.fake_browser import FakeBrowser
from tests.server.identity.holders import SERVICE, new_key, new_role, policy, result

NEW = "another long password"


def test_a_new_password_ends_the_other_sessions(browser: FakeBrowser) -> None:
    other = signed_in(browser.api)
    browser.open("/account")
    page = browser.press("Change password", old=PASSWORD, new=NEW, repeated=NEW)
    assert "Your password was changed." in page.text
    other.open("/account")
    assert other.response.url.path == "/sign-in"
    assert "Sign out" in other.sign_in(NEW).text


@pytest.mark.parametrize(
    ("field", "typed"),
    [
        ("old", ("wrong", NEW, NEW)),
        ("new", (PASSWORD, "too short", "too short")),
        ("repeated", (PASSWORD, NEW, NEW + "!")),
    ],
)
def test_a_refused_password_marks_its_field_and_is_not_sent_back(
    browser: FakeBrowser, field: str, typed: tuple[str, str, str]
) -> None:
    browser.open("/account")
    page = browser.press("Change password", old=typed[0], new=typed[1], repeated=typed[2])
    inputs = page.form_with("Change password")[0].inputs
    assert [each["name"] for each in inputs if "aria-invalid" in each] == [field]
    assert typed[1] not in browser.response.text
    signed_in(browser.api)


def test_every_system_role_has_a_description() -> None:
    assert set(SYSTEM_ROLES) == {each.name for each in system_roles.SYSTEM_ROLES}


def test_own_permissions_follow_implications_and_denials(api: Api) -> None:
    secret, other = str(uuid4()), str(uuid4())
    allowed = policy(api, f"{SERVICE}:manage", on="instance/*")
    denied = policy(api, f"{SERVICE}:manage", on=f"instance/{secret}", allow=False)
    role = new_role(api, "ops", allowed, denied)
    assert role_summary(role) == "Allows: manage services. Denies: manage services."
    answer = api.client.get(f"{api.organization}/permissions", auth=new_key(api, "ops").auth)
    grants = Grants(**result(answer))
    assert grants.include(Permission.MANAGE_SERVICE, other)
    assert not grants.include(Permission.MANAGE_SERVICE, secret)
    assert grants.include(Permission.VIEW_SERVICE, secret)
    assert not grants.include(Permission.VIEW)
