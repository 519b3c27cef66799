"""Access backup containers with the controller's identity."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from urllib.parse import quote

from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.azure.rest import Api, translate_errors
from clickhouse_byoc.clouds.object_store import (
    File,
    Span,
    StoreError,
    copy_in_parallel,
    read_in_parallel,
)
from clickhouse_byoc.contract.backup_plan import Place

SCHEME = "az"
MAX_PAGES = 2
"""One pass erases at most this many pages, so that other objects are not delayed."""


@dataclass
class BlobStore:
    api: Api
    scheme: str = SCHEME
    markers: dict[tuple[str, str], str] = field(default_factory=dict)
    """Positions at which erasures continue. A new listing would pass over all that is
    soft-deleted."""

    def size(self, place: Place, keys: Mapping[str, str], path: str) -> int | None:
        with store_errors("check", place.bucket, place.prefix + path):
            found = Container(place.bucket, self.api).find("HEAD", place.prefix + path)
        return int(found.headers["content-length"]) if found else None

    def read(self, place: Place, keys: Mapping[str, str], path: str) -> Iterable[bytes]:
        with store_errors("read", place.bucket, place.prefix + path):
            yield from Container(place.bucket, self.api).chunks(place.prefix + path)

    def read_all(self, place: Place, keys: Mapping[str, str], paths: Sequence[str]) -> list[bytes]:
        container = Container(place.bucket, self.api)
        with store_errors("read", place.bucket, place.prefix):
            return [container.call("GET", place.prefix + path).content for path in paths]

    def read_spans(
        self, place: Place, keys: Mapping[str, str], spans: Sequence[Span]
    ) -> list[bytes]:
        container = Container(place.bucket, self.api)

        def read(span: Span) -> bytes:
            name, wanted = place.prefix + span.path, f"bytes={span.first}-{span.last}"
            with store_errors("read", place.bucket, name):
                return container.call("GET", name, headers={"x-ms-range": wanted}).content

        return read_in_parallel(read, spans)

    def put(self, place: Place, keys: Mapping[str, str], path: str, content: bytes) -> None:
        with store_errors("write", place.bucket, place.prefix + path):
            Container(place.bucket, self.api).write(place.prefix + path, content)

    def folders(self, place: Place, keys: Mapping[str, str], start: str) -> list[str]:
        with store_errors("list", place.bucket, place.prefix + start):
            found = list(Container(place.bucket, self.api).folders(place.prefix + start))
        return [each.removeprefix(place.prefix).removesuffix("/") for each in found]

    def erase(self, place: Place, keys: Mapping[str, str], folder: str) -> bool:
        """Requires a folder, because an empty name would match everything."""
        if not folder.strip("/"):
            whole = f"{SCHEME}://{place.bucket}/{place.prefix}"
            raise StoreError(f"refusing to delete all of {whole}: no folder given")
        container, prefix = Container(place.bucket, self.api), f"{place.prefix}{folder.strip('/')}/"
        marker = self.markers.pop((place.bucket, prefix), "")
        with store_errors("delete", place.bucket, prefix):
            for _ in range(MAX_PAGES):
                found, marker = container.page(prefix, marker)
                container.delete([each.key for each in found])
                if not marker:
                    return True
        self.markers[place.bucket, prefix] = marker
        return False

    def list_files(self, place: Place, folder: str) -> Iterator[File]:
        with store_errors("list", place.bucket, place.prefix + folder):
            for each in Container(place.bucket, self.api).listing(f"{place.prefix}{folder}/"):
                yield File(each.key.removeprefix(place.prefix), each.size_bytes)

    def copy(self, source: Place, target: Place, files: Sequence[File]) -> None:
        def copy(file: File) -> None:
            url = f"{Container(source.bucket, self.api).url}/{quote(source.prefix + file.path)}"
            Container(target.bucket, self.api).copy(target.prefix + file.path, url, file.size)

        with store_errors("copy from", source.bucket, source.prefix):
            copy_in_parallel(copy, files)

    def is_empty(self, place: Place) -> bool:
        listing = Container(place.bucket, self.api).listing
        with store_errors("list", place.bucket, place.prefix):
            return not any(any(listing(place.prefix, deleted=each)) for each in (False, True))


def store_errors(verb: str, bucket: str, key: str = "") -> AbstractContextManager[None]:
    return translate_errors(StoreError, f"could not {verb} {SCHEME}://{bucket}/{key}")
