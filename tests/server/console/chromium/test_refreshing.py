"""Parts of a page that refresh themselves, in Chromium, when the server's answer is a failure."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect
from werkzeug.middleware.shared_data import SharedDataMiddleware
from werkzeug.utils import redirect
from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.gcp.storage.serving import serve_in_threads
from clickhouse_byoc.server.console.rendering import render_template
from clickhouse_byoc.server.console.static_files import STATIC
from tests.server.console.chromium.visits import PATIENCE_MS

PART = '<p id="a" hx-get="/a" hx-trigger="every 50ms" hx-select="#a" hx-swap="outerMorph">{}</p>'


@pytest.fixture
def page(chromium: Browser) -> Iterator[Page]:
    with chromium.new_context() as context:
        yield context.new_page()


@pytest.mark.parametrize(
    ("status", "shown"), [(503, "refreshed"), (404, "loaded again"), (303, "loaded again")]
)
def test_a_page_recovers_from_a_failed_refresh(page: Page, status: int, shown: str) -> None:
    bodies, failures = iter([PART.format("first")]), [status]

    @Request.application
    def fake_console(request: Request) -> Response:
        if request.path == "/":
            html = render_template("base.html").replace(
                "<body>", "<body>" + next(bodies, "loaded again")
            )
            return Response(html, mimetype="text/html")
        if request.path != "/a":
            return Response("Sign in")
        if not failures and status == 503:
            return Response(PART.format("refreshed"), mimetype="text/html")
        failures.clear()
        return redirect("/sign-in", 303) if status == 303 else Response("Failed", status)

    with serve_in_threads(
        SharedDataMiddleware(fake_console, {"/static": str(STATIC)}), "127.0.0.1"
    ) as url:
        page.goto(url, wait_until="commit")
        expect(page.locator("body")).to_have_text(shown, timeout=PATIENCE_MS)
        page.goto("about:blank")
