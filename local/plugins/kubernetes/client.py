"""Requests to one API server, with retries, and errors in the server's own words."""

from __future__ import annotations

import os
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import httpx2

from clickhouse_byoc.common.kubeconfig.access import ApiAccess
from clickhouse_byoc.common.kubeconfig.context import Context
from clickhouse_byoc.common.kubeconfig.transport import http_client
from clickhouse_byoc.errors import KubeconfigError
from clickhouse_byoc.local.plugins.provider import PluginError

RETRY_PAUSES_S = (0, 0.4, 0.8, 1.6, 3.2, 5)
TOO_MANY_REQUESTS = 429
UNAVAILABLE = (502, 503, 504)
NOT_SENT = (httpx2.ConnectError, httpx2.ConnectTimeout, httpx2.ProxyError)
INTERNAL_ERROR_PAUSES_S = (0.2, 0.5, 1.0)
WRONG_FIELD = "typed patch object"
"""What the API server says, with status 500, of an apply that has an unknown field."""

REQUEST_TIMEOUT_S = 60
APPLY = "application/apply-patch+yaml"
JSON_PATCH = "application/json-patch+json"


class Unreachable(PluginError):  # noqa: N818 (reads as the state of the cluster)
    """The API server does not answer."""


class ApiError(PluginError):
    """The API server refuses a request."""

    def __init__(self, code: int, status: Mapping[str, Any]) -> None:
        super().__init__(str(status.get("message") or f"status {code}"))
        self.code = code
        self.reason = str(status.get("reason", ""))
        self.details: Mapping[str, Any] = status.get("details") or {}


@dataclass(frozen=True, kw_only=True)
class Answer:
    body: dict[str, Any]
    warnings: tuple[str, ...] = ()


class Client:
    """Safe for many threads."""

    def __init__(self, access: Context) -> None:
        self.access = access
        try:
            api = ApiAccess(access, os.environ)
            api.tls(api.credential())  # reports a fault of the kubeconfig before any request
        except KubeconfigError as error:
            raise PluginError(error.problem) from error
        self._http = http_client(api, httpx2.Timeout(REQUEST_TIMEOUT_S))

    def get(self, path: str, **query: str) -> dict[str, Any]:
        return self.request("GET", path, query=query).body

    def delete(self, path: str, options: Mapping[str, Any]) -> dict[str, Any]:
        return self.request("DELETE", path, body=options).body

    def create(self, path: str, body: Mapping[str, Any], query: Mapping[str, str]) -> Answer:
        return self.request("POST", path, body=body, query=query)

    def apply(self, path: str, body: Mapping[str, Any], query: Mapping[str, str]) -> Answer:
        return self.request("PATCH", path, body=body, query=query, content_type=APPLY)

    def request(
        self,
        method: str,
        path: str,
        *,
        body: Mapping[str, Any] | list[Any] | None = None,
        query: Mapping[str, str] | None = None,
        content_type: str = "application/json",
    ) -> Answer:
        headers = {"Accept": "application/json", "Content-Type": content_type}
        request = self._http.build_request(
            method, path, params=query or None, json=body, headers=headers
        )
        for pause_s in INTERNAL_ERROR_PAUSES_S:
            try:
                return _answer(self._send(request))
            except ApiError as error:
                if error.code != 500 or WRONG_FIELD in str(error):
                    raise
            time.sleep(pause_s)
        return _answer(self._send(request))

    def _send(self, request: httpx2.Request) -> httpx2.Response:
        """A creation is repeated only if the server cannot have carried it out. Otherwise the
        second answer would be that the object exists."""
        repeatable = request.method != "POST"
        retried = (TOO_MANY_REQUESTS, *(UNAVAILABLE if repeatable else ()))
        pauses = list(RETRY_PAUSES_S)
        while True:
            asked_s = ""
            try:
                response = self._http.send(request)
                if not pauses or response.status_code not in retried:
                    return response
                asked_s = response.headers.get("Retry-After", "")
            except KubeconfigError as error:
                raise PluginError(error.problem) from error
            except httpx2.TransportError as error:
                if not pauses or not (repeatable or isinstance(error, NOT_SENT)):
                    raise Unreachable(
                        f"the cluster at {self.access.server} cannot be reached: {error}"
                    ) from error
            time.sleep(max(pauses.pop(0), int(asked_s) if asked_s.isdecimal() else 0))


def _answer(response: httpx2.Response) -> Answer:
    try:
        body = response.json()
    except ValueError:
        body = {"message": response.text.strip()}
    if response.is_error:
        raise ApiError(response.status_code, body if isinstance(body, dict) else {})
    return Answer(body=body, warnings=tuple(_warnings(response)))


def _warnings(response: httpx2.Response) -> list[str]:
    """The texts of the `Warning: 299 - "text"` headers."""
    values = response.headers.get_list("Warning")
    return [value.split('"')[1] for value in values if value.count('"') >= 2]
