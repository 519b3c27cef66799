"""Interface to the buckets with backups."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple, Protocol

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup_plan import Place

READS_AT_ONCE, COPIES_AT_ONCE = 8, 32


class Span(NamedTuple):
    """Some bytes of an object, which may end before them all."""

    path: str
    first: int
    size: int

    @property
    def last(self) -> int:
        return self.first + self.size - 1


class File(NamedTuple):
    path: str
    size: int


class StoreError(ClusterError):
    """A request to a bucket failed."""


class ObjectStore(Protocol):
    """The buckets with backups. `keys` are the credentials for a customer's own bucket, if any."""

    scheme: str
    """The URL scheme of its objects."""

    def read(self, place: Place, keys: Mapping[str, str], path: str) -> Iterable[bytes]: ...

    def read_all(self, place: Place, keys: Mapping[str, str], paths: Sequence[str]) -> list[bytes]:
        """The content of many small objects."""
        ...

    def read_spans(
        self, place: Place, keys: Mapping[str, str], spans: Sequence[Span]
    ) -> list[bytes]: ...

    def size(self, place: Place, keys: Mapping[str, str], path: str) -> int | None: ...

    def put(self, place: Place, keys: Mapping[str, str], path: str, content: bytes) -> None: ...

    def folders(self, place: Place, keys: Mapping[str, str], start: str) -> list[str]:
        """Names of the folders directly in the place that start like this."""
        ...

    def erase(self, place: Place, keys: Mapping[str, str], folder: str) -> bool:
        """Delete some of the objects in the folder; True once none are left."""
        ...

    # These use the identity of this process.

    def list_files(self, place: Place, folder: str) -> Iterable[File]:
        """Lists the objects in the folder, in the order of their names."""
        ...

    def copy(self, source: Place, target: Place, files: Sequence[File]) -> None:
        """Lets the cloud copy objects of any size."""
        ...

    def is_empty(self, place: Place) -> bool:
        """Deleted objects count, if servers could read or restore them."""
        ...


def copy_in_parallel(copy: Callable[[File], object], files: Iterable[File]) -> None:
    with ThreadPoolExecutor(COPIES_AT_ONCE) as threads:
        list(threads.map(copy, files))


def read_in_parallel[Wanted](
    read: Callable[[Wanted], bytes], wanted: Iterable[Wanted]
) -> list[bytes]:
    with ThreadPoolExecutor(READS_AT_ONCE) as threads:
        return list(threads.map(read, wanted))
