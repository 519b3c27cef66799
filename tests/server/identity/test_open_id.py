"""Against a genuine, small provider on this machine."""

from collections.abc import Iterator
from urllib.parse import parse_qsl, urlsplit

import pytest
from joserfc.jwk import RSAKey
from starlette.testclient import TestClient

from clickhouse_byoc.server import settings
from tests.server.conftest import PASSWORD, Api, no_cluster, open_plane
from tests.server.identity.holders import result, role_id
from tests.server.identity.open_id_provider import (
    CLIENT_ID,
    CLIENT_SECRET,
    OpenIdProvider,
)
from tests.server.shared_routes import app_of

SITE = "http://testserver"


@pytest.fixture
def provider() -> Iterator[OpenIdProvider]:
    with OpenIdProvider() as running:
        yield running


@pytest.fixture
def browser(api: Api, provider: OpenIdProvider) -> Iterator[TestClient]:
    folder = api.plane.settings.data_folder
    (folder / "secret").write_text(f"{CLIENT_SECRET}\n")
    known = settings.OpenIdProvider(
        issuer=provider.issuer, client_id=CLIENT_ID, client_secret_file=folder / "secret"
    )
    plane = open_plane(folder, no_cluster, open_id=known, public_url=SITE)
    with TestClient(app_of(plane), follow_redirects=False) as client:
        yield client


def sign_in(browser: TestClient, provider: OpenIdProvider, **query: str) -> object:
    """The answer to the browser's return from the provider."""
    departure = browser.get("/auth/open-id", params=query)
    assert departure.status_code == 303, departure.text
    request = dict(parse_qsl(urlsplit(departure.headers["location"]).query))
    return browser.get(provider.authorize(request))


def is_refused(answer: object) -> bool:
    """The form appears again, with the reason."""
    return answer.status_code == 401 and 'role="alert"' in answer.text


def invitation(api: Api, email: str = "grace@example.com") -> str:
    body = {"email": email, "assignedRoleIds": [role_id(api, "Member")]}
    found = result(api.client.post(f"{api.organization}/invitations", json=body))
    return found["link"].partition("token=")[2]


def test_the_first_sign_in_needs_an_invitation_and_later_ones_do_not(
    api: Api, browser: TestClient, provider: OpenIdProvider
) -> None:
    assert is_refused(sign_in(browser, provider))
    wanted = "/services?sort=name"
    answer = sign_in(browser, provider, invitation=invitation(api), return_to=wanted)
    assert (answer.status_code, answer.headers["location"]) == (303, wanted)
    known = result(browser.get("/v1/whoami"))
    assert (known["email"], len(known["organizations"])) == ("grace@example.com", 1)
    browser.cookies.clear()
    provider.claims = {"email": "grace.hopper@example.com"}
    assert sign_in(browser, provider, return_to="//evil.example").headers["location"] == "/"
    assert result(browser.get("/v1/whoami"))["userId"] == known["userId"]


def test_an_invitation_is_for_its_address_only(
    api: Api, browser: TestClient, provider: OpenIdProvider
) -> None:
    answer = sign_in(browser, provider, invitation=invitation(api, "ada@example.com"))
    assert is_refused(answer)


def test_the_password_of_an_account_ends_with_its_first_single_sign_on(
    browser: TestClient, provider: OpenIdProvider
) -> None:
    """Whoever set it may not own the address."""
    ada = {"email": "ada@acme.example", "password": PASSWORD}
    provider.claims = {"email": "ada@acme.example", "sub": "ada-1"}
    assert browser.post("/auth/sign-in", json=ada).status_code == 200
    assert sign_in(browser, provider).status_code == 303
    assert browser.post("/auth/sign-in", json=ada).status_code == 401


BAD_TOKENS = {
    "address not verified": {"email_verified": False},
    "address without a word on it": {"email_verified": None},
    "for another client": {"aud": "another"},
    "of another issuer": {"iss": "https://evil.example"},
    "expired": {"exp": 1_000_000_000},
    "another nonce": {"nonce": "another"},
    "no nonce": {"nonce": None},
}


@pytest.mark.parametrize("claims", BAD_TOKENS.values(), ids=BAD_TOKENS.keys())
def test_a_token_is_refused_that_is(
    api: Api, browser: TestClient, provider: OpenIdProvider, claims: dict
) -> None:
    provider.claims = claims
    answer = sign_in(browser, provider, invitation=invitation(api))
    assert is_refused(answer)


def test_a_token_signed_by_others_is_refused(
    api: Api, browser: TestClient, provider: OpenIdProvider
) -> None:
    provider.signing_key = RSAKey.generate_key(2048, parameters={"kid": "1"})
    answer = sign_in(browser, provider, invitation=invitation(api))
    assert is_refused(answer)


def test_the_address_may_come_from_userinfo(
    api: Api, browser: TestClient, provider: OpenIdProvider
) -> None:
    provider.claims = {"email": None, "email_verified": None}
    provider.user_info = {"sub": "grace-1", "email": "grace@example.com", "email_verified": True}
    assert sign_in(browser, provider, invitation=invitation(api)).status_code == 303


def test_only_the_browser_that_left_comes_back_and_once(
    api: Api, browser: TestClient, provider: OpenIdProvider
) -> None:
    departure = browser.get("/auth/open-id", params={"invitation": invitation(api)})
    request = dict(parse_qsl(urlsplit(departure.headers["location"]).query))
    back = provider.authorize(request)
    stranger = TestClient(browser.app)
    assert is_refused(stranger.get(back))
    cookie = browser.cookies["byoc_open_id"]
    assert browser.get(back).status_code == 303
    browser.cookies.set("byoc_open_id", cookie)
    assert is_refused(browser.get(back))


def test_a_refusal_of_the_provider_is_shown(browser: TestClient) -> None:
    browser.get("/auth/open-id")
    answer = {"state": browser.cookies["byoc_open_id"], "error": "<b>access_denied"}
    found = browser.get("/sign-in/open-id", params=answer)
    assert found.status_code == 401
    assert "The sign-in was refused: &lt;b&gt;access_denied" in found.text
