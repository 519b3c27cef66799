"""The objects that the pointers on a replica's volume refer to, also while its server runs.

A walk is not atomic. A mutation links the files of a part into a new folder and later removes the
old one, so a long walk can miss both. Further rounds therefore read the folders that have changed,
until two rounds in a row were much shorter than the eight minutes for which an old part stays.
"""

import os
import time
from collections.abc import Callable, Generator, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from clickhouse_byoc.clouds.data_bucket import DataBucket
from clickhouse_byoc.collector.errors import CollectorError
from clickhouse_byoc.collector.layout import Layout
from clickhouse_byoc.collector.sorted_rows import Row, scratch_folder, sort_rows, write_rows
from clickhouse_byoc.seeding.pointers import PointerError, StoredObject, parse_pointer

POINTERS = "disks/objects"
"""This folder also has the pointers of the cached and the encrypted disk, and of any disk that a
user layers on them."""
SERVER_FILE = "uuid"
"""A server writes it at its first start."""
NOT_POINTERS = frozenset({"frozen_metadata.txt", "revision.txt"})
"""Plain files that FREEZE writes."""
WAREHOUSE_PREFIX = "ch-s3-"
MAX_QUICK_ROUND_S, QUICK_ROUNDS, MAX_ROUNDS = 60, 2, 12
SETTLED_NS = 2 * 10**9
"""A folder can change again within one tick of the file system's clock, and keep its time."""


def store_list(
    bucket: DataBucket, layout: Layout, name: str, references: Iterable[StoredObject]
) -> None:
    """Stores nothing unless all references could be read."""
    with scratch_folder() as folder:
        file = write_rows(folder / "list", sort_rows(own_rows(layout, references)))
        bucket.upload(layout.volume_list(name), file)


def own_rows(layout: Layout, references: Iterable[StoredObject]) -> Iterator[Row]:
    """A retained volume can be from an earlier warehouse of the same name."""
    data, warehouse = layout.data, f"{layout.prefix}/"
    for each in references:
        if layout.relative_keys:
            yield data + each.key, str(each.size_bytes)
        elif each.key.startswith(data):
            yield each.key, str(each.size_bytes)
        elif each.key.startswith(warehouse) or not each.key.startswith(WAREHOUSE_PREFIX):
            raise CollectorError(f"a pointer refers to {each.key}, which is not below {data}")


def read_references(
    volume: Path, clock: Callable[[], float] = time.monotonic
) -> Iterator[StoredObject]:
    """Yields the objects in no order, and possibly more than once."""
    if not (volume / POINTERS).is_dir():
        if volume.is_dir() and not (volume / SERVER_FILE).exists():
            return
        raise CollectorError(f"{volume} has no folder {POINTERS}")
    walk, quick = Walk(), 0
    for _ in range(MAX_ROUNDS):
        began, walk.problem = clock(), ""
        yield from walk.read_folder(str(volume / POINTERS))
        quick = quick + 1 if clock() - began <= MAX_QUICK_ROUND_S and not walk.problem else 0
        if quick == QUICK_ROUNDS:
            return
    raise CollectorError(walk.problem or "the volume changes faster than it can be read")


@dataclass(kw_only=True)
class Walk:
    """A walk's memory use grows with the folders, which are parts, and not with the files."""

    known: dict[str, tuple[tuple[int, int], tuple[str, ...]]] = field(default_factory=dict)
    """Folders that were read completely: their inode and time, and the folders in them."""
    problem: str = ""
    """Describes a file that could not be parsed in this round, perhaps while being written."""

    def read_folder(self, folder: str) -> Iterator[StoredObject]:
        try:
            status = Path(folder).stat()
            state = (status.st_ino, status.st_ctime_ns)
            known, folders = self.known.get(folder, (None, ()))
            if known != state:
                settled = time.time_ns() - status.st_ctime_ns > SETTLED_NS
                with os.scandir(folder) as listing:
                    entries = list(listing)
                folders = tuple(each.name for each in entries if each.is_dir())
                files = [each for each in entries if not each.is_dir()]
                complete = yield from self.read_files(files)
                if complete and settled:
                    self.known[folder] = state, folders
        except FileNotFoundError:  # renamed or removed; the next round finds the new name
            return
        except OSError as error:
            self.problem = f"cannot read {error.filename}: {error.strerror}"
            return
        for name in folders:
            yield from self.read_folder(f"{folder}/{name}")

    def read_files(self, files: list[os.DirEntry[str]]) -> Generator[StoredObject, None, bool]:
        """Returns False if the files must be read again. A pointer is briefly empty when its count
        of links changes, and for good if its server was killed while it created it."""
        complete = True
        for file in (each for each in files if each.name not in NOT_POINTERS):
            try:
                content = Path(file.path).read_bytes()
                complete &= bool(content)
                yield from parse_pointer(content).objects if content else ()
            except FileNotFoundError:
                complete = False
            except PointerError as error:
                complete, self.problem = False, f"{file.path} is not a known pointer: {error}"
        return complete
