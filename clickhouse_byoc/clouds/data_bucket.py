"""Interface to the bucket with the data of warehouses, for the collector and for seeds."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Protocol

MAX_BATCH = 1000
"""Most objects in one call that deletes or restores. It is the limit of S3."""


@dataclass(frozen=True, kw_only=True, slots=True)
class ListedObject:
    key: str
    size_bytes: int
    written_at: datetime


@dataclass(frozen=True, kw_only=True, slots=True)
class Deletion:
    """A delete marker of S3, or a soft-deleted generation of Cloud Storage."""

    key: str
    version: str


class DataBucket(Protocol):
    """Listings are in the order of their keys. All methods raise StoreError."""

    def objects(self, prefix: str) -> Iterator[ListedObject]: ...

    def read(self, key: str) -> bytes | None:
        """A small object; None if it does not exist. Threads may call this and `write` at once."""
        ...

    def write(self, key: str, content: bytes) -> None: ...

    def download(self, key: str, file: Path) -> None: ...

    def upload(self, key: str, file: Path) -> None:
        """Readers see all of the file or nothing of it."""
        ...

    def delete(self, keys: Sequence[str]) -> None:
        """Never deletes a version for good. An object that is already gone is no error."""
        ...

    def why_irreversible(self) -> str:
        """Returns why `restore` could not undo a deletion; empty if it can."""
        ...

    def deletions(self, prefix: str) -> Iterator[Deletion]: ...

    def restore(self, deletions: Sequence[Deletion]) -> None:
        """An object is back once all its deletions are undone, unless its content has expired."""
        ...
