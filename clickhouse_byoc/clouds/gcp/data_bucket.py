"""The data bucket in Cloud Storage. Soft delete keeps what is deleted."""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

from google.api_core.exceptions import NotFound, PreconditionFailed
from google.cloud.storage import Blob, Bucket

from clickhouse_byoc.clouds.data_bucket import Deletion, ListedObject
from clickhouse_byoc.clouds.gcp.backup_store import translate_errors
from clickhouse_byoc.clouds.gcp.storage import RETRIES, TIMEOUT_S, NewClient

PATIENT: dict[str, Any] = {"timeout": TIMEOUT_S, "retry": RETRIES.with_timeout(120)}
"""A listing of millions of objects has thousands of requests, and one failure ends it."""
FIELDS = "items(name,size,timeCreated,generation),nextPageToken"
CHUNK_BYTES = 8 << 20
"""The library would hold 100 MiB of an upload in memory."""
REQUESTS_AT_ONCE = 8
"""Single requests, because the library does not repeat the failed parts of a batch."""
T = TypeVar("T")


@dataclass(frozen=True)
class GcsBucket:
    bucket: Bucket

    def objects(self, prefix: str) -> Iterator[ListedObject]:
        for each in self.listing(prefix):
            yield ListedObject(key=each.name, size_bytes=each.size, written_at=each.time_created)

    def read(self, key: str) -> bytes | None:
        with translate_errors(f"read gs://{self.bucket.name}/{key}"), suppress(NotFound):
            return bytes(self.bucket.blob(key).download_as_bytes(**PATIENT))
        return None

    def write(self, key: str, content: bytes) -> None:
        with translate_errors(f"write gs://{self.bucket.name}/{key}"):
            self.bucket.blob(key).upload_from_string(content, "application/octet-stream", **PATIENT)

    def download(self, key: str, file: Path) -> None:
        with translate_errors(f"read gs://{self.bucket.name}/{key}"), file.open("wb") as target:
            self.bucket.blob(key).download_to_file(target, **PATIENT)

    def upload(self, key: str, file: Path) -> None:
        with translate_errors(f"write gs://{self.bucket.name}/{key}"):
            blob = self.bucket.blob(key, chunk_size=CHUNK_BYTES)
            blob.upload_from_filename(str(file), "application/octet-stream", **PATIENT)

    def delete(self, keys: Sequence[str]) -> None:
        def delete_one(key: str) -> None:
            with suppress(NotFound):
                self.bucket.delete_blob(key, **PATIENT)

        self.for_each("delete", delete_one, keys)

    def why_irreversible(self) -> str:
        name = self.bucket.name
        with translate_errors(f"read the settings of gs://{name}"):
            self.bucket.reload(**PATIENT)
        if self.bucket.versioning_enabled:
            return f"the bucket {name} has versioning, and only soft delete can undo a sweep"
        kept_s = self.bucket.soft_delete_policy.retention_duration_seconds
        return "" if kept_s else f"the bucket {name} has no soft delete"

    def deletions(self, prefix: str) -> Iterator[Deletion]:
        for each in self.listing(prefix, soft_deleted=True):
            yield Deletion(key=each.name, version=str(each.generation))

    def restore(self, deletions: Sequence[Deletion]) -> None:
        def restore_one(deletion: Deletion) -> None:
            with suppress(NotFound, PreconditionFailed):  # it has expired, or is already back
                self.bucket.restore_blob(
                    deletion.key, generation=int(deletion.version), if_generation_match=0, **PATIENT
                )

        self.for_each("restore", restore_one, deletions)

    def listing(self, prefix: str, **options: bool) -> Iterator[Blob]:
        with translate_errors(f"list gs://{self.bucket.name}/{prefix}"):
            yield from self.bucket.list_blobs(prefix=prefix, fields=FIELDS, **options, **PATIENT)

    def for_each(self, verb: str, request: Callable[[T], None], subjects: Sequence[T]) -> None:
        with (
            translate_errors(f"{verb} objects in gs://{self.bucket.name}"),
            ThreadPoolExecutor(REQUESTS_AT_ONCE) as threads,
        ):
            list(threads.map(request, subjects))


def gcs_bucket(name: str, client: NewClient) -> GcsBucket:
    with translate_errors(f"reach gs://{name}"):
        return GcsBucket(client().bucket(name))
