import pytest

from tests.server.conftest import Api
from tests.server.console.fake_browser import FakeBrowser


def signed_in(api: Api, email: str = "ada@acme.example") -> FakeBrowser:
    made = FakeBrowser(api)
    made.sign_in(email=email)
    assert made.response.status_code == 200, made.page.text
    return made


@pytest.fixture
def browser(api: Api) -> FakeBrowser:
    """Of the administrator, without a cluster."""
    return signed_in(api)


@pytest.fixture
def cluster_browser(cluster_api: Api) -> FakeBrowser:
    """Of the administrator, with one infrastructure on the API server of the tests."""
    cluster_api.add_infrastructure()
    return signed_in(cluster_api)
