"""An API server, replicas and Pulumi in memory, of which one read can fail."""

from __future__ import annotations

import json
import subprocess
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import product
from types import SimpleNamespace
from typing import Any
from uuid import UUID

import httpx2

from clickhouse_byoc.contract.names import COLLECT, GROUP
from clickhouse_byoc.operations import cluster as kinds
from clickhouse_byoc.operations.cluster import Cluster, Kind
from clickhouse_byoc.operations.kube_client import Connection
from clickhouse_byoc.operations.verification.ownership import NETWORK_POLICY
from clickhouse_byoc.warehouses.server import user_statements
from tests.controller.memory_kube import MemoryKube, merge

Document = dict[str, Any]
TIMEOUT = 0
STATUSES = (429, 503, 403, TIMEOUT)
KINDS = {
    (each.group, each.plural): f"{GROUP}/{each.name}" if each.group == GROUP else each.name
    for each in (*vars(kinds).values(), NETWORK_POLICY)
    if isinstance(each, Kind)
}
USERS = [
    {"name": name, "id": str(UUID(int=number)), "methods": []}
    for number, name in enumerate(("ada", "default"))
]
OUTAGE = 5
"""So many requests of a read fail in a row, which is more than any command repeats them."""


@dataclass(frozen=True, kw_only=True)
class Fault:
    read: str
    first: int
    """The number of its first request that fails."""
    count: int
    status: int


@dataclass(kw_only=True)
class World:
    kube: MemoryKube
    fault: Fault | None = None
    resources: list[Document] = field(default_factory=list)
    """The state of the stack."""
    controller: Callable[[World], None] = lambda world: None
    """Runs after each patch."""
    reads: Counter[str] = field(default_factory=Counter)
    changes: list[str] = field(default_factory=list)
    questions: list[str] = field(default_factory=list)
    has_succeeded: bool = False

    def document(self, kind: str, name: str) -> Document:
        return self.kube.present(f"{GROUP}/{kind}", "clickhouse", name)

    def failure(self, read: str) -> int | None:
        number, fault = self.reads[read], self.fault
        self.reads[read] += 1
        if fault and fault.read == read and 0 <= number - fault.first < fault.count:
            return fault.status
        return None

    def refusal(self, read: str) -> httpx2.Response | None:
        status = self.failure(read)
        if status == TIMEOUT:
            raise httpx2.ReadTimeout("timed out")
        return httpx2.Response(status, json={"message": "try again"}) if status else None

    def cluster(self) -> Cluster:
        def new_client(*_: object) -> httpx2.Client:
            transport = httpx2.MockTransport(self.answer_api)
            return httpx2.Client(base_url="https://mock.invalid", transport=transport)

        class MemoryConnection(Connection):
            def new_client(self, *_: object) -> httpx2.Client:
                return new_client()

        access = SimpleNamespace(context=SimpleNamespace(namespace="clickhouse"))
        return Cluster(MemoryConnection(access=access, requests=new_client()))

    def answer_api(self, request: httpx2.Request) -> httpx2.Response:
        path, is_review = request.url.path, request.url.path.endswith("reviews")
        if (request.method == "GET" or is_review) and (refusal := self.refusal(str(request.url))):
            return refusal
        if is_review or path == "/version":
            return httpx2.Response(200, json={"gitVersion": "v1.35.0", "status": {"allowed": True}})
        words = path.split("/")[1:]
        group, rest = (words[1], words[3:]) if words[0] == "apis" else ("", words[2:])
        namespace, plural, *name = rest[1:] if rest[0] == "namespaces" else ["", *rest]
        kind = KINDS[group, plural]
        if request.method == "POST":
            self.changes.append(f"POST {path}")
            return httpx2.Response(201, json=self.kube.create(json.loads(request.content)))
        if not name:
            pairs = filter(None, request.url.params.get("labelSelector", "").split(","))
            found = self.kube.list(kind, namespace, dict(each.split("=") for each in pairs))
            return httpx2.Response(200, json={"items": found})
        document = self.kube.documents.get(key := (kind, namespace, name[0]))
        if document is None:
            return httpx2.Response(404, json={"message": "not found"})
        if request.method == "DELETE":
            self.changes.append(f"DELETE {plural}/{name[0]}")
            del self.kube.documents[key]
        if request.method == "PATCH" and "dryRun" not in request.url.params:
            change = json.loads(request.content)
            if isinstance(change, list):  # a JSON patch, whose last operation replaces the spec
                change = {"spec": change[-1]["value"]}
            fields = [*change.get("metadata", {}).get("annotations", ()), *change]
            self.changes.append(f"PATCH {plural}/{name[0]} {' '.join(fields)}")
            merge(document, change)
            self.controller(self)
        return httpx2.Response(200, json=document)

    def sql_client(self, _: object, end: Any) -> httpx2.Client:
        def answer(request: httpx2.Request) -> httpx2.Response:
            statement = request.content.decode()
            if statement.startswith("DROP"):
                self.changes.append(statement)
            elif refusal := self.refusal(f"{end.pod}: {statement}"):
                return refusal
            rows = USERS if statement == user_statements.USERS else []
            return httpx2.Response(200, text="".join(f"{json.dumps(row)}\n" for row in rows))

        return httpx2.Client(transport=httpx2.MockTransport(answer))

    def pulumi(self, words: Sequence[str], *_: object) -> subprocess.CompletedProcess[str]:
        assert words[:2] == ["stack", "export"]
        if (status := self.failure("pulumi stack export")) is not None:
            return subprocess.CompletedProcess(words, 255, "", f"error: {status or 'timed out'}")
        export = json.dumps({"deployment": {"resources": self.resources}})
        return subprocess.CompletedProcess(words, 0, export, "")


def faults_of(calm: World) -> Iterator[Fault]:
    """Each of the first requests of each read fails in each way, once and for a while."""
    for read, requests in calm.reads.items():
        for first, count, status in product(range(min(requests, 12)), (1, OUTAGE), STATUSES):
            yield Fault(read=read, first=first, count=count, status=status)


def check_failed_reads(run: Callable[[Fault | None], World], *, deletes: str | None) -> None:
    """`deletes` is a change that the command makes without a failure, or None if it refuses."""
    calm = run(None)
    assert calm.reads
    assert calm.has_succeeded == (deletes is not None)
    assert any(deletes in each for each in calm.changes) if deletes else not calm.changes
    for fault in faults_of(calm):
        failed = run(fault)
        assert set(failed.changes) <= set(calm.changes), f"it deletes more after {fault}"
        if any(COLLECT not in each for each in failed.changes):  # a pass runs daily without asking
            assert set(failed.questions) >= set(calm.questions), f"it asks less after {fault}"
        if failed.has_succeeded:
            assert calm.has_succeeded, f"it no longer refuses after {fault}"
            assert set(failed.changes) == set(calm.changes), f"it skips a step after {fault}"
