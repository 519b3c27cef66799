"""Recorded conversations with Google, put to the local Google Cloud.

They are files of the public repository GoogleCloudPlatform/k8s-config-connector (Apache-2.0), in
pkg/test/resourcefixture/testdata/basic: request, answer and headers as text, with names and numbers
replaced by `${...}`.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl

from clickhouse_byoc.local.gcp.call import Answer, Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.discovery import DOCUMENTS, Document, service
from clickhouse_byoc.local.gcp.projects import number_of
from tests.local.gcp.clients import PROJECT

STATUS = re.compile(r"^(\d{3}) [A-Z]", re.MULTILINE)
MARK = re.compile(r"\$\{(\w+)\}")
KNOWN = {"projectId": PROJECT, "projectNumber": number_of(PROJECT), "uniqueId": "abcdef"}
CHANGING = ("etag", "fingerprint", "labelFingerprint", "resourceVersion")
"""Fields that a client repeats as it last saw them."""


@dataclass(frozen=True, kw_only=True)
class Exchange:
    http: str
    host: str
    path: str
    query: dict[str, str]
    body: Any
    status: int
    answer: Any

    @property
    def service(self) -> str:
        return self.host.partition(".")[0].replace("www", "compute")

    @property
    def name(self) -> str:
        return f"{self.http} {self.path}"


def exchanges(file: Path) -> Iterator[Exchange]:
    """Those with services that the local Google Cloud has; operations have names of its own."""
    for part in file.read_text().split("\n---\n"):
        text = MARK.sub(lambda mark: KNOWN.get(mark[1], mark[1].lower()), part.strip("\n"))
        http, _, url = text.partition("\n")[0].partition(" ")
        found = STATUS.search(text)
        if found is None or not url.startswith("https://"):
            continue
        host, _, path = url.removeprefix("https://").partition("/")
        path, _, query = path.partition("?")
        exchange = Exchange(
            http=http,
            host=host,
            path=path,
            query=dict(parse_qsl(query)),
            body=content(text[: found.start()]),
            status=int(found[1]),
            answer=content(text[found.start() :]),
        )
        if exchange.service in DOCUMENTS and "/operations/" not in path:
            yield exchange


def content(text: str) -> Any:
    body = text.partition("\n\n")[2].strip()
    return json.loads(body) if body.startswith(("{", "[")) else {}


@dataclass
class Replay:
    """`differences` has status codes that differ, and fields that only Google answers."""

    cloud: Cloud
    seen: dict[str, Any] = field(default_factory=dict)
    differences: list[str] = field(default_factory=list)

    def play(self, exchange: Exchange) -> None:
        answer = self.ask(exchange)
        if exchange.http == "GET" and (exchange.status, answer.status) == (200, 404):
            self.make(exchange)
            answer = self.ask(exchange)
        if answer.status != exchange.status:
            body = answer.body if isinstance(answer.body, dict) else {}
            reason = body.get("error", {}).get("message", "")
            self.differences.append(f"{exchange.name}: {answer.status}, {reason}")
        elif isinstance(answer.body, dict):
            self.seen |= dict(changing(answer.body))
            kind = exchange.path.split("/")[-1 if exchange.http == "POST" else -2]
            for missing in lacking(exchange.answer, answer.body):
                self.differences.append(f"{kind}: {missing}")

    def ask(self, exchange: Exchange) -> Answer:
        path = exchange.path
        if not path.startswith(f"{exchange.service}/"):
            path = f"{exchange.service}/{path}"
        body = known_fields(exchange.service, exchange, self.seen)
        return self.cloud.answer(
            Request(
                http=exchange.http,
                path=path,
                query=exchange.query,
                body=json.dumps(body).encode() if body else b"",
                headers={"Authorization": "Bearer local", "Content-Type": "application/json"},
            )
        )

    def make(self, exchange: Exchange) -> None:
        """Some conversations are about a network that was there before."""
        parent, _, name = exchange.path.rpartition("/")
        project = parent.split("/")[3] if parent.startswith("compute/") else ""
        if project and parent.endswith("/networks"):
            body = {"name": name, "autoCreateSubnetworks": True}
            made = {"http": "POST", "path": parent, "query": {}, "body": body, "answer": {}}
            self.ask(Exchange(host=exchange.host, status=200, **made))


def changing(document: Document) -> Iterator[tuple[str, Any]]:
    for name, value in document.items():
        if name in CHANGING:
            yield name, value
        elif name == "maintenancePolicy":
            yield from changing(value)


def known_fields(name: str, exchange: Exchange, seen: dict[str, Any]) -> Any:
    """The body without fields of the beta versions, and with today's fingerprints."""
    path = exchange.path.removeprefix(f"{name}/").partition("/")[2]
    found = service(name).match(exchange.http, path.split("/"))
    if found is None or found.method.request is None:
        return exchange.body
    return pruned(service(name).schemas, found.method.request, exchange.body, seen)


def pruned(schemas: Any, schema: str, value: Document, seen: dict[str, Any]) -> Document:
    known = schemas[schema].get("properties", {})
    new: Document = {}
    for name, item in value.items():
        if name not in known:
            continue
        inner = known[name].get("$ref") or known[name].get("items", {}).get("$ref")
        if name in CHANGING and name in seen:
            item = seen[name]
        elif inner and isinstance(item, dict):
            item = pruned(schemas, inner, item, seen)
        elif inner and isinstance(item, list):
            item = [pruned(schemas, inner, each, seen) for each in item]
        new[name] = item
    return new


def lacking(theirs: Any, ours: Any, where: str = "") -> Iterator[str]:
    """Paths of fields that are in their answer and not in ours."""
    if isinstance(theirs, list):
        for item, other in zip(theirs, ours if isinstance(ours, list) else [], strict=False):
            yield from lacking(item, other, where)
    elif isinstance(theirs, dict):
        for name, value in theirs.items():
            path = f"{where}.{name}" if where else name
            if not isinstance(ours, dict) or name not in ours:
                yield path
            else:
                yield from lacking(value, ours[name], path)
