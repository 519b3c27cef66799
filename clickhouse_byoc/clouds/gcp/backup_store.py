"""Access backup buckets with the controller's identity."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial

from google.api_core.exceptions import NotFound
from google.cloud.storage import Bucket, Client

from clickhouse_byoc.clouds.gcp.storage import FAILURES, RETRIES, TIMEOUT_S, NewClient
from clickhouse_byoc.clouds.object_store import (
    File,
    Span,
    StoreError,
    copy_in_parallel,
    read_in_parallel,
)
from clickhouse_byoc.contract.backup_plan import Place

BATCHES_AT_ONCE = 20
"""Requests with which one pass deletes objects, so that other objects are not delayed."""
COPY_TIMEOUT_S = (5, 120)
BATCH = 100
"""Most deletions in one request."""


class GcsStore:
    scheme = "gs"

    def __init__(self, client: NewClient) -> None:
        self.client = client

    def size(self, place: Place, keys: Mapping[str, str], path: str) -> int | None:
        """Returns None if the object does not exist."""
        name = f"{place.prefix}{path}"
        with translate_errors(f"check gs://{place.bucket}/{name}"), self.bucket(place) as bucket:
            found = bucket.get_blob(name, timeout=TIMEOUT_S, retry=RETRIES)
            return int(found.size) if found else None

    def read(self, place: Place, keys: Mapping[str, str], path: str) -> Iterable[bytes]:
        """Reads the whole object at once, because only then can its checksum be compared."""
        name = f"{place.prefix}{path}"
        with translate_errors(f"read gs://{place.bucket}/{name}"), self.bucket(place) as bucket:
            yield bucket.blob(name).download_as_bytes(timeout=TIMEOUT_S, retry=RETRIES)

    def read_all(self, place: Place, keys: Mapping[str, str], paths: Sequence[str]) -> list[bytes]:
        with (
            translate_errors(f"read gs://{place.bucket}/{place.prefix}"),
            self.bucket(place) as bucket,
        ):
            blobs = [bucket.blob(f"{place.prefix}{path}") for path in paths]
            return [blob.download_as_bytes(timeout=TIMEOUT_S, retry=RETRIES) for blob in blobs]

    def read_spans(
        self, place: Place, keys: Mapping[str, str], spans: Sequence[Span]
    ) -> list[bytes]:
        def read(span: Span) -> bytes:
            content: bytes = bucket.blob(f"{place.prefix}{span.path}").download_as_bytes(
                start=span.first, end=span.last, checksum=None, timeout=TIMEOUT_S, retry=RETRIES
            )
            return content

        with (
            translate_errors(f"read gs://{place.bucket}/{place.prefix}"),
            self.bucket(place) as bucket,
        ):
            return read_in_parallel(read, spans)

    def put(self, place: Place, keys: Mapping[str, str], path: str, content: bytes) -> None:
        name = f"{place.prefix}{path}"
        with translate_errors(f"write gs://{place.bucket}/{name}"), self.bucket(place) as bucket:
            bucket.blob(name).upload_from_string(content, timeout=TIMEOUT_S, retry=RETRIES)

    def folders(self, place: Place, keys: Mapping[str, str], start: str) -> list[str]:
        prefix = f"{place.prefix}{start}"
        with translate_errors(f"list gs://{place.bucket}/{prefix}"), self.bucket(place) as bucket:
            listing = bucket.client.list_blobs(
                bucket, prefix=prefix, delimiter="/", timeout=TIMEOUT_S, retry=RETRIES
            )
            found = [each for page in listing.pages for each in page.prefixes]
        return [each.removeprefix(place.prefix).removesuffix("/") for each in found]

    def erase(self, place: Place, keys: Mapping[str, str], folder: str) -> bool:
        """Requires a folder, because an empty name would match everything."""
        if not folder.strip("/"):
            raise StoreError(
                f"refusing to delete all of gs://{place.bucket}/{place.prefix}: no folder given"
            )
        prefix = f"{place.prefix}{folder.strip('/')}/"
        with translate_errors(f"delete gs://{place.bucket}/{prefix}"), self.bucket(place) as bucket:
            for _ in range(BATCHES_AT_ONCE):
                if not delete_some(bucket, prefix):
                    return True
        return False

    def list_files(self, place: Place, folder: str) -> Iterator[File]:
        prefix = f"{place.prefix}{folder}/"
        with translate_errors(f"list gs://{place.bucket}/{prefix}"), self.bucket(place) as bucket:
            for each in bucket.list_blobs(prefix=prefix, timeout=TIMEOUT_S, retry=RETRIES):
                yield File(each.name.removeprefix(place.prefix), each.size)

    def copy(self, source: Place, target: Place, files: Sequence[File]) -> None:
        """A large object takes several requests, each of which continues the one before."""

        def copy(file: File) -> None:
            original = bucket.client.bucket(source.bucket).blob(source.prefix + file.path)
            wanted, token = bucket.blob(target.prefix + file.path), None
            while token := wanted.rewrite(original, token, timeout=COPY_TIMEOUT_S, retry=RETRIES)[
                0
            ]:
                pass

        doing = f"copy from gs://{source.bucket}/{source.prefix}"
        with translate_errors(doing), self.bucket(target) as bucket:
            copy_in_parallel(copy, files)

    def is_empty(self, place: Place) -> bool:
        """Google refuses to list soft-deleted objects of a bucket that keeps none."""
        with translate_errors(f"list gs://{place.bucket}"), self.bucket(place) as bucket:
            bucket.reload(timeout=TIMEOUT_S, retry=RETRIES)
            keeps_deleted = bucket.soft_delete_policy.retention_duration_seconds
            listing = partial(bucket.list_blobs, 1, prefix=place.prefix, timeout=TIMEOUT_S)
            kinds = ("versions", "soft_deleted") if keeps_deleted else ("versions",)
            return not any(list(listing(**{kind: True}, retry=RETRIES)) for kind in kinds)

    @contextmanager
    def bucket(self, place: Place) -> Iterator[Bucket]:
        with self.client() as client:
            yield client.bucket(place.bucket)


def delete_some(bucket: Bucket, prefix: str) -> int:
    client: Client = bucket.client
    found = list(
        client.list_blobs(
            bucket, prefix=prefix, max_results=BATCH, timeout=TIMEOUT_S, retry=RETRIES
        )
    )
    if found:
        try:
            with client.batch():
                for each in found:
                    # Delete by name: a locked bucket refuses to delete a generation.
                    bucket.delete_blob(each.name, timeout=TIMEOUT_S)
        except NotFound:  # deleted by somebody else meanwhile; the next list shows what is left
            pass
    return len(found)


@contextmanager
def translate_errors(doing: str) -> Iterator[None]:
    try:
        yield
    except FAILURES as error:
        raise StoreError(f"could not {doing}: {error}") from error
