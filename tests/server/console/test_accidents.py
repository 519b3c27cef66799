"""One click destroys nothing, and a reload repeats nothing."""

import re

import pytest

from clickhouse_byoc.server.console.navigation import MAIN, SERVICE_TABS
from clickhouse_byoc.server.console.rendering import TEMPLATES
from tests.server.console.fake_browser import FakeBrowser
from tests.server.identity.holders import activities, role_id

BUTTON = re.compile(r"<button(?P<attributes>[^>]*)>(?:{{ icon[^}]*}})?(?P<text>[^<]*)</button>")
DESTRUCTIVE = ("Stop", "Remove", "Delete", "Withdraw", "End ", "Reset", "Deny", "Disable", "Revoke")


def test_every_destructive_button_asks_first() -> None:
    found = [
        (file.name, each["text"], each["attributes"])
        for file in TEMPLATES.glob("*.html")
        if file.name not in ("parts.html", "layout.html")  # they have the dialogs
        for each in BUTTON.finditer(file.read_text())
        if each["text"].startswith(DESTRUCTIVE) or "danger" in each["attributes"]
    ]
    assert {"Stop", "Remove", "Delete service"} <= {text for _, text, _ in found}
    assert [each for each in found if not re.search("data-(confirm|opens)=", each[2])] == []


@pytest.mark.cluster
def test_reloading_the_answer_of_any_form_changes_nothing(cluster_browser: FakeBrowser) -> None:
    """Sends each form of each page, except those that leave nothing to go on with."""
    browser, api = cluster_browser, cluster_browser.api
    browser.open("/services/new")
    [service] = [e for e in browser.press("Create service", name="shop").links if "/services/" in e]
    assert "already sent" in browser.reload().text
    typed = {"name": "made", "email": "bob@acme.example", "roles": role_id(api, "Admin")}
    answered_with_a_page = set()
    pages = [service + each.path for each in SERVICE_TABS if each.text != "SQL"]
    for path in (*pages, *(each.path for each in MAIN if each.path != "/services")):
        for form in browser.open(path).forms:
            action = form.attributes.get("action", "")
            if not form.buttons or not action or action.endswith(("/sign-out", "/delete")):
                continue
            button = form.buttons[0]
            if "data-confirm" in button.attributes:
                continue
            names = {each["name"] for each in form.inputs}
            browser.submit(form, button, **{k: v for k, v in typed.items() if k in names})
            assert browser.response.status_code < 500, action
            if browser.response.request.method == "POST" and browser.response.is_success:
                answered_with_a_page.add(button.text)
                before = activities(api)
                assert "already sent" in browser.reload().text, action
                assert activities(api) == before, action
    assert answered_with_a_page == {"Reset password", "Create key", "Invite"}

    browser.open(f"{service}/settings")
    for _ in range(2):  # on purpose, from the page that shows the password
        assert "This password is shown only once" in browser.press("Reset password").text
