"""A parsed request to an API."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from clickhouse_byoc.local.gcp.discovery import Document, Match, Method
from clickhouse_byoc.local.gcp.errors import ApiError
from clickhouse_byoc.local.gcp.store import Entry, Store

if TYPE_CHECKING:
    from clickhouse_byoc.local.gcp.cloud import Cloud


@dataclass(frozen=True, kw_only=True)
class Request:
    """A request as it arrives: `path` has no leading slash, and its parts are still quoted."""

    http: str
    path: str
    query: Mapping[str, str]
    body: bytes = b""
    headers: Mapping[str, str]


@dataclass(frozen=True, kw_only=True)
class Answer:
    """`again_in_s` tells the server to wait that long and then repeat the request."""

    status: int = 200
    body: Document | bytes | None = None
    content_type: str = "application/json; charset=UTF-8"
    again_in_s: float = 0


@dataclass(frozen=True, kw_only=True)
class Call:
    cloud: Cloud
    service: str
    match: Match
    query: Mapping[str, str]
    body: Document
    caller: str
    """The member as IAM writes it, such as user:a@example.com."""
    project: str
    raw: bytes = b""
    content_type: str = ""

    @property
    def method(self) -> Method:
        return self.match.method

    @property
    def store(self) -> Store:
        return self.cloud.store

    @property
    def resource(self) -> str:
        """The path of the resource that the URL names, below the service."""
        return self.match.resource

    @property
    def location(self) -> str:
        names = self.match.names
        return names.get("locationsId") or names.get("region") or names.get("zone") or "global"

    def entry(self, path: str = "") -> Entry | None:
        return self.store.find(f"{self.service}/{path or self.resource}")

    def require_entry(self, message: str = "") -> Entry:
        """Returns the resource that the URL names, or raises a 404 error."""
        found = self.entry()
        if found is None:
            raise ApiError(404, message or f"The resource '{self.resource}' was not found")
        return found

    def done_at(self) -> float:
        """Returns the time at which an operation that starts now ends."""
        return self.store.clock() + self.cloud.settings.operations_take.total_seconds()


Handler = Callable[[Call], Answer | Document]
