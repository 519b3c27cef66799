"""What the local Google Cloud holds, by names such as compute/projects/p/global/networks/n."""

from __future__ import annotations

import base64
import hashlib
import json
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime

from clickhouse_byoc.local.gcp.discovery import Document

Clock = Callable[[], float]


@dataclass
class Entry:
    """`ready_at` is when its creation ends, `gone_at` when its deletion does."""

    name: str
    collection: str
    document: Document
    ready_at: float
    gone_at: float | None = None


class Store:
    def __init__(self, clock: Clock = time.time) -> None:
        self.clock = clock
        self.entries: dict[str, Entry] = {}
        self.counter = 0

    def find(self, name: str) -> Entry | None:
        entry = self.entries.get(name)
        if entry and entry.gone_at is not None and entry.gone_at <= self.clock():
            self.entries.pop(name, None)  # Cloud Storage reads in threads of its own
            return None
        return entry

    def add(self, name: str, collection: str, document: Document, ready_at: float = 0) -> Entry:
        entry = Entry(name=name, collection=collection, document=document, ready_at=ready_at)
        self.entries[name] = entry
        return entry

    def remove(self, name: str, gone_at: float = 0) -> None:
        if gone_at <= self.clock():
            self.entries.pop(name, None)
        else:
            self.entries[name].gone_at = gone_at

    def all(self) -> Iterator[Entry]:
        for name in list(self.entries):
            if entry := self.find(name):
                yield entry

    def entries_of(self, collection: str, below: str = "") -> Iterator[Entry]:
        """Entries of a collection whose names begin with `below`."""
        for entry in self.all():
            if entry.collection == collection and entry.name.startswith(below):
                yield entry

    def new_id(self) -> str:
        """Returns a 19-digit number, like Google's IDs."""
        self.counter += 1
        return str(1_000_000_000_000_000_000 + int(self.clock() * 1000) * 1000 + self.counter)

    def now(self) -> str:
        return timestamp(self.clock())


def timestamp(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).isoformat(timespec="milliseconds")


def fingerprint(document: Document) -> str:
    """Changes with the content."""
    content = {k: v for k, v in document.items() if k not in ("fingerprint", "etag")}
    digest = hashlib.sha256(json.dumps(content, sort_keys=True).encode()).digest()
    return base64.b64encode(digest[:8]).decode()


def merge_patch(old: Document, patch: Document) -> Document:
    """Merges objects field by field; null clears a field, and any other value replaces it."""
    new = dict(old)
    for name, value in patch.items():
        before = old.get(name)
        if value is None:
            new.pop(name, None)
        elif isinstance(value, dict) and isinstance(before, dict):
            new[name] = merge_patch(before, value)
        else:
            new[name] = value
    return new
