"""Calls of Google's REST APIs, repeated while a service is unavailable."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from google.auth.credentials import Credentials
from google.auth.exceptions import GoogleAuthError
from google.auth.transport.requests import AuthorizedSession
from requests import RequestException, Response
from requests.adapters import HTTPAdapter
from urllib3.util.retry import Retry

from clickhouse_byoc.clouds.gcp.endpoints import endpoint
from clickhouse_byoc.common.http_statuses import TRANSIENT_STATUSES

TIMEOUT_S = (3, 10)
"""Timeouts for connecting and for each response."""
RETRIES = Retry(
    total=3, backoff_factor=0.3, status_forcelist=TRANSIENT_STATUSES, allowed_methods=None
)
CredentialsOf = Callable[[], Credentials]


class GoogleCallError(Exception):
    """`status` is None if there was no response."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


@dataclass(frozen=True)
class Api:
    service: str
    credentials: CredentialsOf = field(repr=False)

    def get(self, path: str) -> Mapping[str, Any]:
        return self.call("GET", path)

    def post(self, path: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
        return self.call("POST", path, body)

    def call(
        self, method: str, path: str, body: Mapping[str, Any] | None = None
    ) -> Mapping[str, Any]:
        """Raises GoogleCallError."""
        url = f"{endpoint(self.service)}/v1/{path}"
        try:
            with AuthorizedSession(self.credentials()) as session:
                session.mount(url, HTTPAdapter(max_retries=RETRIES))
                answer = session.request(method, url, json=body, timeout=TIMEOUT_S)
                return parse_response(answer)
        except (GoogleAuthError, RequestException) as error:
            raise GoogleCallError(str(error)) from error


def parse_response(answer: Response) -> Mapping[str, Any]:
    try:
        document = answer.json()
    except ValueError:
        document = None
    if answer.ok and isinstance(document, Mapping):
        return document
    error = document.get("error") if isinstance(document, Mapping) else None
    said = error.get("message") if isinstance(error, Mapping) else None
    raise GoogleCallError(f"{answer.status_code} {said or answer.reason}", answer.status_code)
