"""Signs people in with an OpenID Connect provider: authorization code with PKCE."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import httpx2
from authlib.common.errors import AuthlibBaseError
from authlib.integrations.httpx_client import OAuth2Client
from authlib.oidc.core import CodeIDToken
from joserfc import jwt
from joserfc.errors import JoseError
from joserfc.jwk import KeySet
from joserfc.jws import JWSRegistry

from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.settings import OpenIdProvider

TIMEOUT_S = 10
MAX_CLOCK_SKEW_S = 60
SIGNATURES = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "EdDSA"]
"""Asymmetric algorithms only. With HS256, anyone who knows the client secret could sign."""


@dataclass(frozen=True, kw_only=True)
class Checks:
    """Random values that bind the response to this request."""

    state: str
    nonce: str
    code_verifier: str


@dataclass(frozen=True, kw_only=True)
class Identity:
    subject: str
    """The subject includes the issuer, so that it stays unique after a change of the provider."""
    email: str
    """The address in lower case, verified by the provider."""
    name: str


class OpenIdClient:
    """A client for one sign-in. It reads the provider's current addresses and keys."""

    def __init__(self, provider: OpenIdProvider, redirect_uri: str) -> None:
        self.provider = provider
        self.client = OAuth2Client(
            client_id=provider.client_id,
            client_secret=provider.client_secret_file.read_text(encoding="utf-8").strip(),
            scope="openid email profile",
            redirect_uri=redirect_uri,
            code_challenge_method="S256",
            timeout=TIMEOUT_S,
        )

    def address(self, checks: Checks) -> str:
        """Returns the URL at which the browser signs in."""
        url, _ = self.client.create_authorization_url(
            self.metadata()["authorization_endpoint"],
            state=checks.state,
            code_verifier=checks.code_verifier,
            nonce=checks.nonce,
        )
        return str(url)

    def identity(self, code: str, checks: Checks) -> Identity:
        """Returns who has signed in. Raises ApiError."""
        metadata = self.metadata()
        try:
            token = self.client.fetch_token(
                metadata["token_endpoint"], code=code, code_verifier=checks.code_verifier
            )
            claims = self.claims(token, metadata, checks.nonce)
            if "email" not in claims and (endpoint := metadata.get("userinfo_endpoint")):
                claims |= self.user_info(endpoint, claims["sub"])
        except (AuthlibBaseError, JoseError, KeyError, ValueError) as error:
            raise forbidden_error(
                f"{self.provider.name} returned an invalid response: {error}"
            ) from error
        except httpx2.HTTPError as error:
            raise self.unreachable_error(error) from error
        if claims.get("email_verified") not in (True, "true") or not claims.get("email"):
            raise forbidden_error(f"{self.provider.name} has not verified your email address.")
        email = str(claims["email"]).lower()
        return Identity(
            subject=f"{self.provider.issuer} {claims['sub']}",
            email=email,
            name=str(claims.get("name") or email),
        )

    def metadata(self) -> dict[str, Any]:
        issuer = self.provider.issuer
        found = self.get(f"{issuer.rstrip('/')}/.well-known/openid-configuration")
        if found.get("issuer") != issuer:
            raise forbidden_error(
                f"{self.provider.name} names another issuer: {found.get('issuer')}."
            )
        return found

    def claims(self, token: dict[str, Any], metadata: dict[str, Any], nonce: str) -> dict[str, Any]:
        keys = KeySet.import_key_set({"keys": self.get(metadata["jwks_uri"])["keys"]})
        registry = JWSRegistry(algorithms=SIGNATURES, strict_check_header=False)
        decoded = jwt.decode(token["id_token"], keys, registry=registry)
        client_id = self.provider.client_id
        claims = CodeIDToken(
            decoded.claims,
            decoded.header,
            {
                "iss": {"essential": True, "value": self.provider.issuer},
                "aud": {"essential": True, "value": client_id},
                "nonce": {"essential": True, "value": nonce},
            },
            {"nonce": nonce, "client_id": client_id, "access_token": token.get("access_token")},
        )
        claims.validate(leeway=MAX_CLOCK_SKEW_S)
        return dict(claims)

    def user_info(self, endpoint: str, subject: str) -> dict[str, Any]:
        """Some providers put the email address here only."""
        answer = self.client.get(endpoint)
        answer.raise_for_status()
        found: dict[str, Any] = answer.json()
        if found.get("sub") != subject:
            raise ValueError("userinfo describes a different user")
        return found

    def get(self, url: str) -> dict[str, Any]:
        try:
            answer = httpx2.get(url, timeout=TIMEOUT_S)
            answer.raise_for_status()
            found: dict[str, Any] = answer.json()
        except (httpx2.HTTPError, ValueError) as error:
            raise self.unreachable_error(error) from error
        return found

    def unreachable_error(self, error: Exception) -> UnreachableError:
        return UnreachableError(f"{self.provider.name} does not respond.", f"{error}")


def forbidden_error(text: str) -> ApiError:
    return ApiError(Problem.FORBIDDEN, text)
