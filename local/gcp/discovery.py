"""Google's discovery documents: which method a request means, and the types of what it carries."""

from __future__ import annotations

import importlib.util
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

Document = dict[str, Any]

DOCUMENTS = {
    "cloudbilling": "cloudbilling.v1",
    "cloudkms": "cloudkms.v1",
    "cloudresourcemanager": "cloudresourcemanager.v1",
    "compute": "compute.v1",
    "container": "container.v1",
    "dns": "dns.v1",
    "iam": "iam.v1",
    "iamcredentials": "iamcredentials.v1",
    "pubsub": "pubsub.v1",
    "serviceusage": "serviceusage.v1",
    "storage": "storage.v1",
}
MORE_METHODS = {"serviceusage": "serviceusage.v1beta1"}
"""Methods that a client needs and that only an earlier version has."""


@dataclass(frozen=True, kw_only=True)
class Method:
    """`id` is such as compute.subnetworks.patch."""

    id: str
    http: str
    parameters: Mapping[str, Any]
    request: str | None
    response: str | None

    @property
    def collection(self) -> str:
        return self.id.rpartition(".")[0]

    @property
    def verb(self) -> str:
        return self.id.rpartition(".")[2]


@dataclass(frozen=True, kw_only=True)
class Match:
    """`resource` is the path up to its last name, and `path` is all of it but a custom verb."""

    method: Method
    names: Mapping[str, str]
    resource: str
    path: str


@dataclass
class Node:
    """A trie node with the methods whose paths share a prefix."""

    literals: dict[str, Node] = field(default_factory=dict)
    any: Node | None = None
    methods: dict[tuple[str, str], tuple[Method, tuple[str, ...]]] = field(default_factory=dict)


class Service:
    def __init__(self, name: str) -> None:
        self.name = name
        document = read(DOCUMENTS[name])
        self.schemas: Mapping[str, Document] = document["schemas"]
        self.regions = tuple(sorted(e["location"] for e in document.get("endpoints", ())))
        self.root = Node()
        if name in MORE_METHODS:
            more = read(MORE_METHODS[name])
            self.schemas = {**more["schemas"], **self.schemas}
            self.add_methods(more)
        self.add_methods(document)

    def add_methods(self, resource: Document) -> None:
        for method in resource.get("methods", {}).values():
            self.add(method)
        for inner in resource.get("resources", {}).values():
            self.add_methods(inner)

    def add(self, given: Document) -> None:
        method = Method(
            id=given["id"],
            http=given["httpMethod"],
            parameters=given.get("parameters", {}),
            request=given.get("request", {}).get("$ref"),
            response=given.get("response", {}).get("$ref"),
        )
        node, names = self.root, []
        *segments, last = without_version(str(given.get("flatPath") or given["path"])).split("/")
        last, _, custom = last.partition(":")
        for segment in (*segments, last):
            if segment.startswith("{"):
                names.append(segment.strip("{+}"))
                node.any = node.any or Node()
                node = node.any
            else:
                node = node.literals.setdefault(segment, Node())
        node.methods[method.http, custom] = method, tuple(names)

    def match(self, http: str, segments: Sequence[str]) -> Match | None:
        *before, last = segments
        name, colon, custom = last.rpartition(":")
        found = self.find(http, (*before, name), custom) if colon else None
        return found or self.find(http, segments, "")

    def find(self, http: str, segments: Sequence[str], custom: str) -> Match | None:
        node, values, last_name = self.root, [], 0
        for index, segment in enumerate(segments):
            following = node.literals.get(segment)
            if following is None:
                following = node.any
                values.append(segment)
                last_name = index + 1
            if following is None:
                return None
            node = following
        found = node.methods.get((http, custom))
        if found is None:
            return None
        method, names = found
        return Match(
            method=method,
            names=dict(zip(names, values, strict=True)),
            resource="/".join(segments[:last_name]),
            path="/".join(segments),
        )


@cache
def service(name: str) -> Service:
    return Service(name)


def read(document: str) -> Document:
    package = importlib.util.find_spec("googleapiclient")
    if package is None or package.origin is None:
        raise ModuleNotFoundError("the local Google Cloud needs google-api-python-client")
    file = Path(package.origin).parent / "discovery_cache/documents" / f"{document}.json"
    found: Document = json.loads(file.read_bytes())
    return found


def without_version(path: str) -> str:
    for prefix in ("dns/v1/", "v1/", "v1beta1/"):
        path = path.removeprefix(prefix)
    return path
