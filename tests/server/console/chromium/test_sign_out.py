"""Nothing of the console is left in the browser after a sign-out."""

from playwright.sync_api import Browser, expect

from tests.server.conftest import Api
from tests.server.console.chromium.visits import signed_in


def test_no_page_and_no_stored_sql_survives(chromium: Browser, api: Api) -> None:
    with signed_in(chromium, api) as page:
        page.goto("keys")
        expect(page.get_by_text("first key", exact=True)).to_be_visible()
        page.goto("members")
        page.evaluate("localStorage.setItem('sql:ada:shop', '[]')")
        page.get_by_role("button", name="Switch between light and dark").click()
        other = page.context.new_page()
        other.goto("keys")
        page.get_by_role("button", name="Sign out").click()
        for each in (page, other):
            each.wait_for_url("**/sign-in")
        assert page.evaluate("Object.keys(localStorage)") == ["theme"]
        for name in ("members", "keys"):
            page.go_back()
            assert "/sign-in?next=" in page.url and page.url.endswith(name)
            expect(page.get_by_role("button", name="Sign in")).to_be_visible()
            assert "first key" not in page.content()
