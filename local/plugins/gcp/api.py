"""Requests to Google's API, and the operations that they start."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Final, TypeVar
from urllib.parse import urlencode

import urllib3

from clickhouse_byoc.local.plugins.gcp.config import GcpConfig
from clickhouse_byoc.local.plugins.gcp.credentials import Tokens
from clickhouse_byoc.local.plugins.gcp.failures import RefusedError, is_busy, message_of
from clickhouse_byoc.local.plugins.provider import Call, PluginError

CONNECTIONS: Final = 64
TRIES: Final = 8
FIRST_LOOK: Final = timedelta(milliseconds=50)
SLOWEST_LOOK: Final = timedelta(seconds=10)
DEFAULT_TIMEOUT: Final = timedelta(minutes=40)

Found = TypeVar("Found")


class Api:
    """Shared by all requests of a provider."""

    def __init__(self, config: GcpConfig) -> None:
        self.config = config
        self.pool = urllib3.PoolManager(maxsize=CONNECTIONS, block=False)
        self.tokens = Tokens(config, self.impersonated)
        self.locks: dict[str, threading.Lock] = {}
        self.guard = threading.Lock()

    def upload(self, path: str, content: bytes, content_type: str, **query: Any) -> dict[str, Any]:
        """Uploads use a separate endpoint."""
        url = self.config.endpoints["storage"].replace("/storage/v1/", "/upload/storage/v1/")
        given = {"uploadType": "media", **query}
        token = self.tokens.token()
        return self.exchange("POST", f"{url}{path}", given, content, content_type, token)

    def impersonated(self, path: str, body: Any) -> Any:
        return self.send("POST", "iamcredentials", path, body, {}, self.tokens.own())

    def request(
        self, http: str, service: str, path: str, body: Any = None, **query: Any
    ) -> dict[str, Any]:
        """Returns the response, retrying transient failures."""
        for left in reversed(range(TRIES)):
            try:
                return self.send(http, service, path, body, query, self.tokens.token())
            except RefusedError as failure:
                passing = failure.status in (429, 500, 502, 503) or is_busy(failure)
                if not passing or not left:
                    raise
            time.sleep(0.1 * 1.8 ** (TRIES - left))
        raise AssertionError("the last try returns or raises")

    def send(
        self, http: str, service: str, path: str, body: Any, query: dict[str, Any], token: str
    ) -> dict[str, Any]:
        content = None if body is None else json.dumps(body).encode()
        url = f"{self.config.endpoints[service]}{path}"
        return self.exchange(http, url, query, content, "application/json", token)

    def exchange(
        self,
        http: str,
        url: str,
        query: dict[str, Any],
        content: bytes | None,
        content_type: str,
        token: str,
    ) -> dict[str, Any]:
        given = {name: value for name, value in query.items() if value is not None}
        headers = {"Authorization": f"Bearer {token}", "Content-Type": content_type}
        if self.config.user_project_override and self.config.billing_project:
            headers["X-Goog-User-Project"] = self.config.billing_project
        try:
            answer = self.pool.request(
                http,
                f"{url}?{urlencode(given, doseq=True)}" if given else url,
                body=content,
                headers=headers,
                retries=False,
                timeout=urllib3.Timeout(connect=10, read=300),
            )
        except urllib3.exceptions.HTTPError as error:
            raise PluginError(f"{http} {url}: {error}") from error
        if answer.status >= 400:
            raise RefusedError(answer.status, message_of(answer))
        return json.loads(answer.data) if answer.data else {}

    def lock(self, name: str) -> threading.Lock:
        """Returns the lock for a resource that several others change by read-modify-write."""
        with self.guard:
            return self.locks.setdefault(name, threading.Lock())


@dataclass(frozen=True, kw_only=True)
class Gcp:
    """What a resource sees of Google Cloud during one call."""

    api: Api
    call: Call
    service: str

    def get(self, path: str, **query: Any) -> dict[str, Any]:
        return self.api.request("GET", self.service, path, **query)

    def find(self, path: str, **query: Any) -> dict[str, Any] | None:
        """The resource, or None where it does not exist."""
        try:
            return self.get(path, **query)
        except RefusedError as failure:
            if failure.status == 404:
                return None
            raise

    def send(self, http: str, path: str, body: Any = None, **query: Any) -> dict[str, Any]:
        return self.api.request(http, self.service, path, body, **query)

    def do(self, http: str, path: str, body: Any = None, **query: Any) -> dict[str, Any]:
        """Send it and wait until the operation that it starts has ended."""
        return self.ended(self.send(http, path, body, **query))

    def ended(self, operation: dict[str, Any]) -> dict[str, Any]:
        def look() -> dict[str, Any] | None:
            nonlocal operation
            if not is_running(operation):
                return operation
            operation = self.get(operation_path(operation, self.service))
            return None if is_running(operation) else operation

        done = self.until(look, f"waiting for {operation.get('operationType', 'it')} to end")
        if error := done.get("error"):
            errors = error.get("errors") or [error]
            raise PluginError("; ".join(str(each.get("message", each)) for each in errors))
        return done

    def until(self, look: Callable[[], Found | None], what: str) -> Found:
        """Polls at growing intervals until there is a result."""
        within = self.call.timeout or DEFAULT_TIMEOUT
        deadline_s = time.monotonic() + within.total_seconds()
        interval = FIRST_LOOK
        while (found := look()) is None:
            if time.monotonic() > deadline_s:
                raise PluginError(f"gave up {what} after {within}")
            self.call.progress(what)
            self.call.wait(interval)
            interval = min(interval * 1.6, SLOWEST_LOOK)
        return found


def is_running(answer: dict[str, Any]) -> bool:
    """Whether an answer is an operation that has not ended."""
    if "/operations/" in str(answer.get("selfLink", "")):
        return answer.get("status") != "DONE"
    return "operations/" in str(answer.get("name", "")) and not answer.get("done")


def operation_path(operation: dict[str, Any], service: str) -> str:
    link = str(operation.get("selfLink") or operation["name"])
    path = link[link.find("projects/") :] if "projects/" in link else link
    return path.replace("/zones/", "/locations/") if service == "container" else path
