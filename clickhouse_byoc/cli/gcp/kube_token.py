"""`byoc kube-token --google`: the caller's Google identity as a bearer token, like
gke-gcloud-auth-plugin."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from contextlib import suppress
from importlib import import_module
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.errors import CliError

if TYPE_CHECKING:
    from google.auth.credentials import Credentials

LOG_IN = "Log in (`gcloud auth application-default login`), or set GOOGLE_APPLICATION_CREDENTIALS."


def token(arguments: Sequence[str]) -> str:
    return access_token(parser().parse_args(arguments).service_account)


def preload() -> None:
    """Does the slow part of `token`, which reports a missing library."""
    with suppress(ImportError):
        import_module("clickhouse_byoc.clouds.gcp.identity")


def parser() -> argparse.ArgumentParser:
    made = argparse.ArgumentParser(
        prog="byoc kube-token",
        description="Print a token for the cluster's API server. kubectl runs this.",
    )
    made.add_argument("--google", action="store_true", help="for a cluster on Google Cloud")
    made.add_argument("--service-account", metavar="EMAIL", help="service account to impersonate")
    return made


def access_token(service_account: str | None) -> str:
    try:
        from google.auth.exceptions import GoogleAuthError

        from clickhouse_byoc.clouds.gcp.rest import GoogleCallError
    except ImportError as error:
        raise CliError(
            f"Cannot get a Google identity: {error}", "Install clickhouse-byoc with the extra gcp."
        ) from error
    try:
        own = own_credentials()
        return own_token(own) if service_account is None else token_of(service_account, own)
    except (GoogleAuthError, GoogleCallError) as error:
        raise CliError(f"Cannot get a Google identity: {error}", LOG_IN) from error


def own_credentials() -> Credentials:
    from clickhouse_byoc.clouds.gcp import identity

    return identity.given_or_own_credentials(identity.CLUSTER_SCOPES)


def own_token(own: Credentials) -> str:
    from google.auth.transport.requests import Request

    if not own.token:
        own.refresh(Request())
    return str(own.token)


def token_of(service_account: str, own: Credentials) -> str:
    from clickhouse_byoc.clouds.gcp.identity import ACTING_FOR, CLUSTER_SCOPES
    from clickhouse_byoc.clouds.gcp.rest import Api

    path = f"projects/-/serviceAccounts/{service_account}:generateAccessToken"
    answer = Api("iamcredentials", lambda: own).post(
        path, {"scope": list(CLUSTER_SCOPES), "lifetime": ACTING_FOR}
    )
    return str(answer["accessToken"])
