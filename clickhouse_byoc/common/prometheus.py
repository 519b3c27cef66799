"""Reads from the Prometheus HTTP API, with limits on time and size."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import httpx2
import structlog

from clickhouse_byoc.common.connection_pool import shared_client

TIMEOUT_S = 20.0
MAX_RESPONSE_BYTES = 96 * 1024 * 1024


log = structlog.get_logger("prometheus")


class MetricsError(Exception):
    """Prometheus is unavailable or its response is not valid, so there is no data now."""


@dataclass(frozen=True, kw_only=True)
class Series:
    """One series; `points` are unmodified pairs of (Unix seconds, value)."""

    labels: Mapping[str, str]
    points: Sequence[tuple[float, str]]


class Prometheus:
    """`history` is a Thanos querier, which also has samples that Prometheus has deleted."""

    def __init__(
        self, url: str, *, client: httpx2.Client | None = None, history: Prometheus | None = None
    ) -> None:
        self.url = url.rstrip("/")
        self.history = history
        self.client = client or shared_client(timeout=httpx2.Timeout(TIMEOUT_S, connect=3))

    def range(self, query: str, *, start_s: int, end_s: int, step_s: int) -> Iterator[Series]:
        """Uses POST, because the names of many services do not fit into a URL."""
        form = {
            "query": query,
            "start": str(start_s),
            "end": str(end_s),
            "step": str(step_s),
            "timeout": f"{int(TIMEOUT_S)}s",
        }
        for found in result_of(self._ask_history("/api/v1/query_range", form)):
            yield Series(labels=found["metric"], points=found["values"])

    def now(self, query: str) -> Iterator[tuple[Mapping[str, str], float]]:
        """The current value of an expression, with the labels of each series."""
        found = self.ask("/api/v1/query", {"query": query, "timeout": f"{int(TIMEOUT_S)}s"})
        for each in result_of(found, "vector"):
            yield each["metric"], float(each["value"][1])

    def alerts(self) -> list[Any]:
        """Returns the alerts that fire or are pending, with their annotations filled in."""
        try:
            found: list[Any] = self.ask("/api/v1/alerts")["data"]["alerts"]
        except (KeyError, TypeError) as error:
            raise MetricsError(f"a Prometheus response has no {error}") from error
        return found

    def latest(self, selector: str) -> str:
        """The newest sample of each series, in Prometheus' text format."""
        url = f"{self.url}/federate"
        try:
            with self.client.stream("GET", url, params={"match[]": selector}) as reply:
                text = read_limited(reply).decode()
                if reply.is_error:
                    raise MetricsError(f"{url} returned {reply.status_code}: {text[:300]}")
                return text
        except httpx2.HTTPError as error:
            raise MetricsError(
                f"Prometheus at {self.url} does not respond: {error or type(error).__name__}"
            ) from error

    def close(self) -> None:
        self.client.close()
        if self.history is not None:
            self.history.close()

    def _ask_history(self, path: str, form: Mapping[str, str]) -> Any:
        """Falls back to Prometheus, which still has the recent samples. A querier that does not
        find Prometheus has an empty answer."""
        if self.history is not None:
            try:
                found = self.history.ask(path, {**form, "partial_response": "false"})
                if result_of(found):
                    return found
            except MetricsError as error:
                log.warning("the Thanos querier is not used", error=str(error))
        return self.ask(path, form)

    def ask(self, path: str, form: Mapping[str, str] | None = None) -> Any:
        method = "GET" if form is None else "POST"
        try:
            with self.client.stream(method, f"{self.url}{path}", data=form) as reply:
                body = read_limited(reply)
                code = reply.status_code
        except httpx2.HTTPError as error:
            raise MetricsError(
                f"Prometheus at {self.url} does not respond: {error or type(error).__name__}"
            ) from error
        try:
            document = json.loads(body)
        except ValueError as error:
            raise MetricsError(
                f"Prometheus at {self.url} returned {code} without valid JSON: {body[:200]!r}"
            ) from error
        if not isinstance(document, dict) or document.get("status") != "success":
            why = document.get("error", "") if isinstance(document, dict) else ""
            raise MetricsError(f"Prometheus at {self.url} rejected the query ({code}): {why[:300]}")
        return document


def read_limited(reply: httpx2.Response) -> bytes:
    parts, size = [], 0
    for part in reply.iter_bytes():
        size += len(part)
        if size > MAX_RESPONSE_BYTES:
            raise MetricsError(f"a Prometheus response exceeds {MAX_RESPONSE_BYTES} bytes")
        parts.append(part)
    return b"".join(parts)


def result_of(document: Any, wanted: str = "matrix") -> list[Any]:
    try:
        if document["data"]["resultType"] != wanted:
            raise MetricsError(
                f"expected a {wanted} from Prometheus, not {document['data']['resultType']}"
            )
        found: list[Any] = document["data"]["result"]
    except (KeyError, TypeError) as error:
        raise MetricsError(f"a Prometheus response has no {error}") from error
    return found
