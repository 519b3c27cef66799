"""A person who has signed in to the control plane of a test."""

from collections.abc import Iterator
from contextlib import contextmanager

from playwright.sync_api import Browser, Page

from tests.server.conftest import PASSWORD, Api
from tests.server.listening import listening

PATIENCE_MS = 60_000
DESKTOP = {"width": 1280, "height": 800}
PHONE = {"width": 390, "height": 844}


@contextmanager
def signed_in(chromium: Browser, api: Api) -> Iterator[Page]:
    """Relative addresses are those of the organization. No script may fail."""
    errors: list[Exception] = []
    with listening(api) as url:
        home = f"{url}{api.organization.removeprefix('/v1')}/"
        with chromium.new_context(
            base_url=home, viewport=DESKTOP, reduced_motion="reduce"
        ) as context:
            page = context.new_page()
            page.set_default_timeout(PATIENCE_MS)
            page.on("pageerror", lambda error: errors.append(error))
            page.goto("services")
            page.get_by_label("Email").fill("ada@acme.example")
            page.get_by_label("Password").fill(PASSWORD)
            page.get_by_role("button", name="Sign in").click()
            page.wait_for_url(home + "services")
            yield page
    assert errors == []
