"""Follows the objects of one kind with a single watch instead of polling."""

from __future__ import annotations

import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

import httpx2
from lightkube import Client
from lightkube.types import on_error_retry

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.controller.kubernetes.client import RESOURCES

Document = dict[str, Any]
Hear = Callable[[Document], None]


class WatchCache:
    """Starts with the existing objects, and resumes a watch that was interrupted."""

    def __init__(self, client: Client, kind: str, hear: Hear = lambda document: None) -> None:
        patient = httpx2.Timeout(10, read=None)
        self.client = Client(client.config, timeout=patient)
        self.kind, self.hear = kind, hear
        self.documents: dict[str, Document] = {}
        threading.Thread(target=self.run, name=f"watch {kind}", daemon=True).start()

    def run(self) -> None:
        resource = RESOURCES[self.kind]
        with suppress(httpx2.TransportError):  # the API server has ended, and so has the benchmark
            # Without a version, the watch of a kind that does not change times out on etcd 3.4.
            for event, found in self.client.watch(
                resource, namespace=NAMESPACE, resource_version="0", on_error=on_error_retry
            ):
                self.take(event, dict(found))

    def take(self, event: str, document: Document) -> None:
        name = document["metadata"]["name"]
        if event == "DELETED":
            self.documents.pop(name, None)
            return
        self.documents[name] = document
        self.hear(document)

    def get(self, name: str) -> Document:
        return self.documents.get(name) or {}

    def select(self, labels: Mapping[str, str]) -> list[Document]:
        return [
            document
            for document in list(self.documents.values())
            if labels.items() <= (document["metadata"].get("labels") or {}).items()
        ]
