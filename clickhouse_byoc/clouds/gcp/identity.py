"""Credentials without a stored key: of the pod, or of a service account that it may act as."""

import functools
import os
from datetime import datetime
from typing import Any

import google.auth
from google.auth.credentials import Credentials
from google.auth.exceptions import RefreshError
from google.oauth2.credentials import Credentials as TokenCredentials

from clickhouse_byoc.clouds.gcp.rest import Api, GoogleCallError

SCOPE = "https://www.googleapis.com/auth/cloud-platform"
CLUSTER_SCOPES = (SCOPE, "https://www.googleapis.com/auth/userinfo.email")
"""Without the second scope, GKE knows a service account only by its number, which no role binding
names."""
GIVEN_TOKEN = "GOOGLE_OAUTH_ACCESS_TOKEN"  # noqa: S105 - the name of a variable
"""The Pulumi provider uses this token too, if it is set."""
ACTING_FOR = "3600s"


@functools.cache
def own_credentials(scopes: tuple[str, ...] = (SCOPE,)) -> Credentials:
    """A failure is not cached, because the metadata server may only be late.

    Raises GoogleAuthError.
    """
    found, _ = google.auth.default(scopes=list(scopes))
    return found


def given_or_own_credentials(scopes: tuple[str, ...] = (SCOPE,)) -> Credentials:
    """Prefers a token from the environment, for code that also runs on a workstation."""
    given = os.environ.get(GIVEN_TOKEN)
    return TokenCredentials(given) if given else own_credentials(scopes)


@functools.cache
def credentials_for(service_account: str | None) -> Credentials:
    return ActingCredentials(service_account) if service_account else own_credentials()


class ActingCredentials(Credentials):
    """Google's own class for this only accepts endpoints with TLS, and so no local one."""

    def __init__(self, service_account: str) -> None:
        super().__init__()  # type: ignore[no-untyped-call]
        self.service_account = service_account

    def refresh(self, request: Any) -> None:
        path = f"projects/-/serviceAccounts/{self.service_account}:generateAccessToken"
        try:
            answer = Api("iamcredentials", own_credentials).post(
                path, {"scope": [SCOPE], "lifetime": ACTING_FOR}
            )
        except GoogleCallError as error:
            raise RefreshError(f"cannot act as {self.service_account}: {error}") from error
        self.token = answer["accessToken"]
        expires_at = datetime.fromisoformat(answer["expireTime"])
        self.expiry = expires_at.replace(tzinfo=None)  # google-auth compares times without a zone
