"""Copies a backup into the folder of the warehouse that restores it, whose servers may read no
other. The cloud moves the bytes."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from itertools import islice

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.warehouses.backups.manifest import ManifestError, read_manifest

FILES_AT_ONCE = 500
PATIENCE_S = 1
"""A pass waits so long for a batch. A large file takes minutes."""
NO_FILE = rb"(?!)"


class BackupCopy:
    """Copies one batch at a time in the background. Progress is the number of copied files, because
    a backup never changes, and a listing has a fixed order."""

    def __init__(self, files: BackupFiles, target: Place, copied: int) -> None:
        self.batches = copy_batches(files, target, copied)
        self.thread = ThreadPoolExecutor(1, thread_name_prefix="backup-copy")
        self.running = self.thread.submit(next, self.batches, None)

    def is_busy(self) -> bool:
        return bool(wait([self.running], PATIENCE_S).not_done)

    def advance(self) -> int | None:
        """Returns the progress and begins the next batch, or returns None at the end. Raises the
        StoreError of the last batch."""
        copied: int | None = self.running.result()
        if copied is not None:
            self.running = self.thread.submit(next, self.batches, None)
        return copied


def copy_batches(files: BackupFiles, target: Place, copied: int) -> Iterator[int]:
    store = files.store
    listed = (each for path in chain_of(files) for each in store.list_files(files.place, path))
    left = islice(listed, copied, None)
    while batch := list(islice(left, FILES_AT_ONCE)):
        store.copy(files.place, target, batch)
        copied += len(batch)
        yield copied


def chain_of(files: BackupFiles) -> Iterator[str]:
    """Yields the path of the backup, and those of its bases."""
    seen, path = set(), files.path
    while path and path not in seen:
        seen.add(path)
        yield path
        manifest = read_manifest(path, files.manifest_chunks(path), NO_FILE)
        try:
            path = manifest.base and manifest.base_path
        except ManifestError as error:
            raise StoreError(str(error)) from error
