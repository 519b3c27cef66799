"""What only a browser shows: scripts and style sheets. Services have no controller here."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page

from tests.browser import launch_chromium
from tests.server.conftest import Api
from tests.server.console.chromium.visits import signed_in


@pytest.fixture(scope="package")
def chromium(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with launch_chromium(tmp_path_factory.mktemp("browser")) as launched:
        yield launched


@pytest.fixture
def page(chromium: Browser, cluster_api: Api) -> Iterator[Page]:
    """Of the administrator, with one infrastructure. Mark its tests with `cluster`."""
    cluster_api.add_infrastructure()
    with signed_in(chromium, cluster_api) as opened:
        yield opened
