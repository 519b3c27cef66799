"""A versioned bucket in memory, whose client can crash after any request."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from clickhouse_byoc.clouds.data_bucket import MAX_BATCH, Deletion, ListedObject
from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.collector.layout import Layout
from clickhouse_byoc.seeding.pointers import StoredObject

LAYOUT = Layout(prefix="ch-s3-lake-0a1b2c3d")
START = datetime(2026, 3, 1, tzinfo=UTC)


class CrashError(Exception):
    pass


def server_key(replica: str, number: int, layout: Layout = LAYOUT) -> str:
    letters = "".join(chr(97 + byte % 26) for byte in hashlib.sha256(b"%d" % number).digest())
    return f"{layout.data}{replica}/{letters[:3]}/{letters[3:]}".replace("//", "/")


@dataclass(kw_only=True)
class FakeBucket:
    now: datetime = START
    live: dict[str, tuple[bytes, datetime]] = field(default_factory=dict)
    deleted: dict[str, tuple[bytes, datetime]] = field(default_factory=dict)
    versioned: bool = True
    after_request: Callable[[], None] = lambda: None
    written: int = 0

    def write(self, replica: str, size_bytes: int = 1, layout: Layout = LAYOUT) -> StoredObject:
        """As a server does."""
        self.written += 1
        key = server_key(replica, self.written, layout)
        self.live[key] = (b"x" * size_bytes, self.now)
        return StoredObject(key=key, size_bytes=size_bytes)

    def objects(self, prefix: str) -> Iterator[ListedObject]:
        """Not atomic: in pages, between which the bucket may change."""
        last = ""
        while page := sorted(k for k in self.live if k.startswith(prefix) and k > last)[:20]:
            listed = [(key, *self.live[key]) for key in page]
            self.after_request()
            for last, content, written_at in listed:
                yield ListedObject(key=last, size_bytes=len(content), written_at=written_at)

    def download(self, key: str, file: Path) -> None:
        if key not in self.live:
            raise StoreError(f"no such key: {key}")
        file.write_bytes(self.live[key][0])
        self.after_request()

    def upload(self, key: str, file: Path) -> None:
        self.live[key] = (file.read_bytes(), self.now)
        self.after_request()

    def delete(self, keys: Sequence[str]) -> None:
        assert 0 < len(keys) <= MAX_BATCH
        for key in keys:
            if (gone := self.live.pop(key, None)) and self.versioned:
                self.deleted[key] = gone
            self.after_request()

    def why_irreversible(self) -> str:
        return "" if self.versioned else "the bucket has no versioning"

    def deletions(self, prefix: str) -> Iterator[Deletion]:
        return (Deletion(key=k, version="1") for k in sorted(self.deleted) if k.startswith(prefix))

    def restore(self, deletions: Sequence[Deletion]) -> None:
        for each in deletions:
            self.live[each.key] = self.deleted.pop(each.key)
            self.after_request()

    def has(self, *objects: StoredObject) -> bool:
        return all(each.key in self.live for each in objects)

    def crash_after(self, requests: int) -> None:
        left = iter(range(requests - 1, -1, -1))

        def count() -> None:
            if next(left, None) == 0:
                raise CrashError

        self.after_request = count
