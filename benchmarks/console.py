"""Server time and transferred bytes of the console's main pages with 1,000 services.

The services are objects on a genuine API server, with 31 days of costs and 10,000 activities.
Metrics are generated in this process. Chromium opens each page with an empty cache, which gives the
bytes and the requests that the page makes. The server time is the sum of those that are not static
files, without a network. The baseline fetches and parses the API's list of the services.
"""

from __future__ import annotations

import argparse
import logging
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from unittest import mock
from urllib.parse import urlsplit
from uuid import UUID

import structlog
from lightkube import Client
from playwright.sync_api import Page, Request

from benchmarks.measure import in_turn
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.server.database.tables.organization import Activity, ActorKind
from tests.browser import launch_chromium
from tests.cli.play import Play
from tests.kube_api import started_kube_api
from tests.kube_fixtures import prepared_client
from tests.server.conftest import create_database
from tests.server.console.busy_organization import (
    BusyOrganization,
    add_costs,
    busy_organization,
    service_status,
)
from tests.server.console.chromium.inspection import wait_for_parts
from tests.server.console.chromium.visits import signed_in
from tests.server.console.conftest import signed_in as fake_browser_of
from tests.server.console.fake_browser import FakeBrowser
from tests.server.identity.holders import result
from tests.server.openapi import answer_check
from tests.waiting import wait_for

SERVICES, ACTIVITIES = 1_000, 10_000
GOAL_MS, GOAL_KB = 300, 500
EDITOR = "codemirror"
PAGES = (
    "services", "services?search=service+99", "services/new", "infrastructure", "usage",
    "usage?days=31", "activity", "members", "keys", "access", "services/ID", "services/ID/sql",
    "services/ID/health", "services/ID/scaling", "services/ID/backups", "services/ID/settings",
)  # fmt: skip


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("pages", nargs="*", default=PAGES)
    arguments = parser.parse_args()
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    with tempfile.TemporaryDirectory() as folder, large_organization(Path(folder)) as busy:
        paths = {each: each.replace("ID", busy.ids["service_id"]) for each in arguments.pages}
        with launch_chromium(Path(folder)) as chromium, signed_in(chromium, busy.api) as page:
            visits = {name: visit(page, path) for name, path in paths.items()}
        browser = fake_browser_of(busy.api)
        baseline = partial(list_services, browser)
        print(f"goals: {GOAL_MS} ms, and {GOAL_KB} kB without the editor")
        print(f"{'page':<28}{'median ms':>10}{'baseline':>10}{'ratio':>7}{'CPU ms':>8}{'kB':>6}")
        for name, (requests, size) in visits.items():
            run = partial(repeat, browser, requests)
            own, bare = in_turn({"page": run, "list": baseline}, runs=arguments.runs)
            print(
                f"{name:<28}{own.median_s * 1000:>10.0f}{bare.median_s * 1000:>10.0f}"
                f"{own.median_s / bare.median_s:>7.1f}{cpu_ms(run):>8.0f}{size / 1000:>6.0f}"
            )


@contextmanager
def large_organization(folder: Path) -> Iterator[BusyOrganization]:
    for name in ("kube", "empty"):
        (folder / name).mkdir()
    with ExitStack() as stack:
        # The fixtures compare every answer with the OpenAPI document, which a server does not do.
        stack.enter_context(mock.patch.object(answer_check, "documented_path", lambda *_: None))
        client = prepared_client(stack.enter_context(started_kube_api(folder / "kube", "master")))
        database = create_database(folder / "empty")
        busy = stack.enter_context(busy_organization(folder, database, client))
        api = busy.api
        list_all = lambda: result(api.client.get(f"{api.organization}/services"))  # noqa: E731
        first = {each["id"] for each in list_all()}
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(partial(add_service, client), range(SERVICES - len(first))))
        wait_for(lambda: len(list_all()) == SERVICES, within_s=120, what="all services")
        added = [each for each in list_all() if each["id"] not in first]
        add_costs(api, UUID(busy.ids["infrastructure_id"]), added)
        with api.plane.database.write() as session:
            session.add_all(
                Activity(
                    organization_id=api.founded.organization_id,
                    type="service_update_name",
                    actor_kind=ActorKind.USER,
                    actor_id="",
                    actor_details="ada@acme.example",
                    service_id=UUID(added[number % len(added)]["id"]),
                    after={"name": f"Service {number}"},
                )
                for number in range(ACTIVITIES)
            )
        yield busy


def add_service(client: Client, number: int) -> None:
    play, name = Play(client=client), f"s{number}"
    play.make(WAREHOUSE, name, {})
    spec = {"warehouse": name, "displayName": f"Service {number}", "role": "primary", "replicas": 3}
    play.make(SERVICE, name, spec | {"memory": {"minGib": 16, "maxGib": 64}})
    ready = {"observedGeneration": 1, "readyReplicas": 3, "wantedReplicas": 3}
    play.report(SERVICE, name, service_status("Running") | ready)


def visit(page: Page, path: str) -> tuple[list[tuple[str, str, str]], int]:
    """Returns each request to the server's code (method, path, body), and the total bytes."""
    requests: dict[str, Request] = {}

    def note(request: Request) -> None:
        requests.setdefault(request.url, request)  # not the refreshes

    page.goto("about:blank")
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")
    page.on("requestfinished", note)
    answer = page.goto(path, wait_until="networkidle")
    wait_for_parts(page)
    page.remove_listener("requestfinished", note)
    assert answer is not None and answer.ok, path
    sizes = [each.sizes() for url, each in requests.items() if EDITOR not in url]
    dynamic = [
        (each.method, f"{address.path}?{address.query}", each.post_data or "")
        for url, each in requests.items()
        if not (address := urlsplit(url)).path.startswith("/static/")
    ]
    return dynamic, sum(each["responseHeadersSize"] + each["responseBodySize"] for each in sizes)


def repeat(browser: FakeBrowser, requests: list[tuple[str, str, str]]) -> None:
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    for method, path, body in requests:
        answer = browser.client.request(method, path, content=body, headers=form if body else {})
        assert answer.status_code < 500, path


def list_services(browser: FakeBrowser) -> None:
    assert len(result(browser.client.get(f"/v1{browser.home}/services"))) == SERVICES


def cpu_ms(run: Callable[[], None]) -> float:
    """Returns this process's CPU time per run. Unlike the median, it holds on a busy machine."""
    started_s = time.process_time()
    for _ in range(3):
        run()
    return (time.process_time() - started_s) * 1000 / 3


if __name__ == "__main__":
    main()
