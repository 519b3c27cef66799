"""The data container in Blob Storage. Soft delete keeps what is deleted."""

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from uuid import uuid4

from clickhouse_byoc.clouds.azure.backup_store import store_errors
from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.data_bucket import Deletion, ListedObject

PROBES = "ch-s3-any/collector/"
"""The collector's role allows this folder, which belongs to no warehouse."""
REQUESTS_AT_ONCE = 8


@dataclass(frozen=True)
class BlobBucket:
    container: Container

    @property
    def name(self) -> str:
        return self.container.bucket

    def objects(self, prefix: str) -> Iterator[ListedObject]:
        with store_errors("list", self.name, prefix):
            yield from self.container.listing(prefix)

    def read(self, key: str) -> bytes | None:
        with store_errors("read", self.name, key):
            found = self.container.find("GET", key)
        return found.content if found else None

    def write(self, key: str, content: bytes) -> None:
        with store_errors("write", self.name, key):
            self.container.write(key, content)

    def download(self, key: str, file: Path) -> None:
        with store_errors("read", self.name, key), file.open("wb") as target:
            target.writelines(self.container.chunks(key))

    def upload(self, key: str, file: Path) -> None:
        with store_errors("write", self.name, key), file.open("rb") as source:
            self.container.upload(key, source)

    def delete(self, keys: Sequence[str]) -> None:
        with store_errors("delete objects in", self.name):
            self.container.delete(keys)

    def why_irreversible(self) -> str:
        """Deletes an empty blob to find out. Reading the settings needs a role on the account."""
        key = f"{PROBES}{uuid4()}"
        with store_errors("test soft delete with", self.name, key):
            written = self.container.write(key, b"").headers
            deleted = self.container.delete_blob(key).headers
        if "x-ms-version-id" in written:
            return f"the bucket {self.name} has versioning, and only soft delete can undo a sweep"
        kept = deleted.get("x-ms-delete-type-permanent") == "false"
        return "" if kept else f"the bucket {self.name} has no soft delete"

    def deletions(self, prefix: str) -> Iterator[Deletion]:
        """Blob Storage restores a blob by its name alone."""
        with store_errors("list", self.name, prefix):
            for each in self.container.listing(prefix, deleted=True):
                yield Deletion(key=each.key, version="deleted")

    def restore(self, deletions: Sequence[Deletion]) -> None:
        def restore_one(deletion: Deletion) -> None:
            self.container.find("PUT", deletion.key, params={"comp": "undelete"})

        with (
            store_errors("restore objects in", self.name),
            ThreadPoolExecutor(REQUESTS_AT_ONCE) as threads,
        ):
            list(threads.map(restore_one, deletions))
