"""Calls of Azure's data services, repeated while a service is unavailable or throttles."""

import os
import re
import ssl
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from email.utils import formatdate
from functools import cached_property
from typing import Any

import httpx2

from clickhouse_byoc.clouds.azure.identity import STORAGE_SCOPE, Credential, CredentialError
from clickhouse_byoc.common.connection_pool import shared_client
from clickhouse_byoc.common.http_statuses import TRANSIENT_STATUSES

STORAGE_VERSION = "2023-11-03"
TIMEOUT = httpx2.Timeout(30, connect=5)
BRIEFLY, PATIENTLY = (0.3, 1.0, 3.0), (0.5, 2.0, 4.0, 8.0, 15.0, 30.0, 60.0)
"""Pauses in seconds. The controller has other work; one failure ends a listing of millions."""
MESSAGE = re.compile(r'<Message>([^<\n]*)|"message":\s*"(.*?)(?:\\[rn]|")')


class AzureCallError(Exception):
    """`status` is None if there was no response. Only the storage services give a `code`."""

    def __init__(self, message: str, status: int | None = None, code: str = "") -> None:
        super().__init__(message)
        self.status, self.code = status, code


@dataclass(frozen=True, kw_only=True)
class Api:
    """Threads may share it. All its requests can be repeated without harm."""

    token: Callable[[], str] = field(repr=False)
    headers: Mapping[str, str] = field(default_factory=dict)
    pauses_s: tuple[float, ...] = BRIEFLY
    environment: Mapping[str, str] = field(default_factory=lambda: os.environ, repr=False)

    @cached_property
    def http(self) -> httpx2.Client:
        trusted = self.environment.get("SSL_CERT_FILE")
        verify = ssl.create_default_context(cafile=trusted) if trusted else True
        return shared_client(timeout=TIMEOUT, verify=verify)

    def call(
        self, method: str, url: str, headers: Mapping[str, str] | None = None, **request: Any
    ) -> httpx2.Response:
        """Raises AzureCallError."""
        for pause_s in self.pauses_s:
            try:
                return self.call_once(method, url, headers or {}, request)
            except AzureCallError as error:
                if error.status not in TRANSIENT_STATUSES and not isinstance(
                    error.__cause__, httpx2.HTTPError
                ):
                    raise
            time.sleep(pause_s)
        return self.call_once(method, url, headers or {}, request)

    def call_once(
        self, method: str, url: str, headers: Mapping[str, str], request: Mapping[str, Any]
    ) -> httpx2.Response:
        own = {"Authorization": self.authorization(), "x-ms-date": formatdate(usegmt=True)}
        try:
            answer = self.http.request(
                method, url, headers={**self.headers, **own, **headers}, **request
            )
        except (httpx2.HTTPError, httpx2.InvalidURL) as error:
            raise AzureCallError(str(error) or type(error).__name__) from error
        if answer.is_success:
            return answer
        code, found = answer.headers.get("x-ms-error-code", ""), MESSAGE.search(answer.text)
        said = (found[1] or found[2]) if found else answer.reason_phrase
        message = " ".join(filter(None, (str(answer.status_code), code, said)))
        raise AzureCallError(message, answer.status_code, code)

    def authorization(self) -> str:
        try:
            return f"Bearer {self.token()}"
        except CredentialError as error:
            raise AzureCallError(str(error)) from error


def storage_api(client_id: str | None = None, pauses_s: tuple[float, ...] = BRIEFLY) -> Api:
    token = Credential(STORAGE_SCOPE, client_id)
    return Api(token=token, headers={"x-ms-version": STORAGE_VERSION}, pauses_s=pauses_s)


@contextmanager
def translate_errors(kind: Callable[[str], Exception], failure: str) -> Iterator[None]:
    try:
        yield
    except AzureCallError as error:
        raise kind(f"{failure}: {error}") from error
