"""Which tokens of Entra ID, Okta, Google and Keycloak prove an address."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

import pytest
from pydantic import ValidationError

from clickhouse_byoc.server import settings
from clickhouse_byoc.server.api.problems import ApiError
from clickhouse_byoc.server.identity.open_id import Checks, Identity, OpenIdClient
from tests.server.identity.open_id_provider import CLIENT_SECRET, OpenIdProvider
from tests.server.identity.provider_products import (
    CLIENT_ID,
    ENTRA,
    ENTRA_COMMON,
    ENTRA_ORGANIZATIONS,
    GOOGLE,
    KEYCLOAK,
    OKTA_DEFAULT,
    OKTA_ORG,
    OTHER_TENANT,
    STANDARD,
    TENANT,
    Product,
)

GRACE = "grace@example.com"
GUEST = {"idp": f"https://sts.windows.net/{OTHER_TENANT}/"}


class Login:
    def __init__(self, provider: OpenIdProvider, secret: Path, patch: pytest.MonkeyPatch) -> None:
        self.provider, self.secret, self.patch = provider, secret, patch

    def at(
        self, product: Product, claims: dict, *, trust: bool = False, domains: tuple[str, ...] = ()
    ) -> Identity:
        provider = self.provider
        provider.product, provider.claims = product, claims
        if product is GOOGLE:
            self.patch.setattr(settings, "GOOGLE_ISSUER", provider.issuer)
        known = settings.OpenIdProvider(
            issuer=provider.issuer,
            client_id=CLIENT_ID,
            client_secret_file=self.secret,
            trust_email_addresses=trust,
            trusted_domains=domains,
        )
        client = OpenIdClient(known, "http://testserver/sign-in/open-id")
        checks = Checks(state="state", nonce="nonce", code_verifier="v" * 64)
        back = provider.authorize(dict(parse_qsl(urlsplit(client.address(checks)).query)))
        return client.identity(dict(parse_qsl(urlsplit(back).query))["code"], checks)


@pytest.fixture
def login(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Login]:
    (tmp_path / "secret").write_text(CLIENT_SECRET)
    with OpenIdProvider() as provider:
        yield Login(provider, tmp_path / "secret", monkeypatch)


ADDRESSES = {
    "Entra ID": (ENTRA, {}, None),
    "Entra ID, verified domain": (ENTRA, {"xms_edov": True}, GRACE),
    "Entra ID, verified domain as text": (ENTRA, {"xms_edov": "1"}, GRACE),
    "Entra ID, unverified domain": (ENTRA, {"xms_edov": False}, None),
    "any tenant": (ENTRA_COMMON, {}, None),
    "any tenant, verified domain": (ENTRA_COMMON, {"xms_edov": True}, GRACE),
    "any organization, verified domain": (ENTRA_ORGANIZATIONS, {"xms_edov": True}, GRACE),
    "any tenant, with a claim of its own": (ENTRA_COMMON, {"email_verified": True}, None),
    "Okta's org server": (OKTA_ORG, {}, GRACE),
    "Okta's default server": (OKTA_DEFAULT, {}, GRACE),
    "Google Workspace": (GOOGLE, {}, GRACE),
    "Google Workspace, unverified": (GOOGLE, {"email_verified": False}, None),
    "Gmail": (GOOGLE, {"hd": None, "email": "grace@gmail.com"}, "grace@gmail.com"),
    "Google, address hosted elsewhere": (GOOGLE, {"hd": None}, None),
    "Keycloak": (KEYCLOAK, {}, GRACE),
    "Keycloak, unverified": (KEYCLOAK, {"email_verified": False}, None),
}


@pytest.mark.parametrize(("product", "claims", "email"), ADDRESSES.values(), ids=ADDRESSES.keys())
def test_the_address_that_a_token_proves(
    login: Login, product: Product, claims: dict, email: str | None
) -> None:
    assert login.at(product, claims).email == email


TRUSTED = {
    "a member of the tenant": (ENTRA, {}, GRACE),
    "a member, with idp": (ENTRA, {"idp": f"https://sts.windows.net/{TENANT}/"}, GRACE),
    "a guest": (ENTRA, GUEST, None),
    "a guest, verified domain": (ENTRA, GUEST | {"xms_edov": True}, GRACE),
    "an unverified domain": (ENTRA, {"xms_edov": False}, None),
    "an unverified address": (KEYCLOAK, {"email_verified": False}, None),
}


@pytest.mark.parametrize(("product", "claims", "email"), TRUSTED.values(), ids=TRUSTED.keys())
def test_the_address_that_a_trusted_issuer_proves(
    login: Login, product: Product, claims: dict, email: str | None
) -> None:
    assert login.at(product, claims, trust=True).email == email


UNVERIFIED = {"email_verified": False}
DIRECTORY = replace(OKTA_ORG, user_info=UNVERIFIED)
IN_DOMAINS = {
    "a user of Okta's directory": (DIRECTORY, {}, GRACE),
    "in capitals": (DIRECTORY, {"email": "Grace@Example.com"}, GRACE),
    "another domain": (DIRECTORY, {"email": "grace@notexample.com"}, None),
    "a subdomain": (DIRECTORY, {"email": "grace@guests.example.com"}, None),
    "two domains": (DIRECTORY, {"email": "grace@home.example@example.com"}, None),
    "a guest": (ENTRA, GUEST, None),
    "an unverified domain": (ENTRA, {"xms_edov": False}, None),
}


@pytest.mark.parametrize(("product", "claims", "email"), IN_DOMAINS.values(), ids=IN_DOMAINS.keys())
def test_the_address_that_a_trusted_domain_admits(
    login: Login, product: Product, claims: dict, email: str | None
) -> None:
    login.provider.user_info = {"email": claims.get("email", GRACE)}
    assert login.at(product, claims).email is None
    assert login.at(product, claims, domains=("example.com",)).email == email


@pytest.mark.parametrize(
    "issuer",
    [
        "https://login.microsoftonline.com/common/v2.0",
        "https://login.microsoftonline.us/Organizations/v2.0",
        "https://login.microsoftonline.com/consumers/v2.0",
        "https://login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0",
        "https://accounts.google.com",
    ],
)
def test_the_addresses_of_a_multi_tenant_issuer_cannot_be_trusted(issuer: str) -> None:
    known = {"issuer": issuer, "clientId": CLIENT_ID, "clientSecretFile": "secret"}
    settings.OpenIdProvider.model_validate(known)
    for name, value in (("trustEmailAddresses", True), ("trustedDomains", ["example.com"])):
        with pytest.raises(ValidationError, match=f"{name} needs the issuer of your own tenant"):
            settings.OpenIdProvider.model_validate(known | {name: value})


def test_userinfo_can_say_that_an_address_is_not_verified(login: Login) -> None:
    login.provider.user_info = {"email_verified": False}
    assert login.at(OKTA_DEFAULT, {}, trust=True).email is None


def test_userinfo_of_another_user_is_refused(login: Login) -> None:
    login.provider.user_info = {"sub": "eve"}
    with pytest.raises(ApiError, match="different user"):
        login.at(OKTA_DEFAULT, {})


def test_a_verification_does_not_count_for_an_address_from_elsewhere(login: Login) -> None:
    login.provider.user_info = {"email_verified": None}
    assert login.at(STANDARD, {"email": None}).email is None
    login.provider.user_info = {"email": None}
    assert login.at(OKTA_ORG, {}).email is None


def test_only_google_may_omit_the_scheme_of_its_issuer(login: Login) -> None:
    short = {"iss": login.provider.issuer.removeprefix("http://")}
    with pytest.raises(ApiError, match="iss"):
        login.at(STANDARD, short)
    assert login.at(GOOGLE, short) == login.at(GOOGLE, {})


def test_the_same_subject_in_another_tenant_is_another_person(login: Login) -> None:
    own = login.at(ENTRA_COMMON, {}).subject
    assert own == login.at(ENTRA, {}).subject
    assert own != login.at(ENTRA_COMMON, {"tid": OTHER_TENANT}).subject


@pytest.mark.parametrize("product", [ENTRA, ENTRA_COMMON], ids=["one tenant", "any tenant"])
def test_the_issuer_of_another_tenant_is_refused(login: Login, product: Product) -> None:
    with pytest.raises(ApiError, match="iss"):
        login.at(product, {"iss": f"{login.provider.origin}/{OTHER_TENANT}/v2.0"})


@pytest.mark.parametrize("tenant", [None, "common"])
def test_a_token_of_any_tenant_needs_the_id_of_one(login: Login, tenant: str | None) -> None:
    with pytest.raises(ApiError, match="invalid response"):
        login.at(ENTRA_COMMON, {"tid": tenant})


def test_the_key_of_one_tenant_does_not_sign_for_another(login: Login) -> None:
    login.provider.key_issuer = f"{login.provider.origin}/{OTHER_TENANT}/v2.0"
    with pytest.raises(ApiError, match="signing key"):
        login.at(ENTRA_COMMON, {})
