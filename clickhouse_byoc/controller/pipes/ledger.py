"""What Keeper holds about the files of a bucket pipe.

A load claims its files by creating their nodes in `processed`, in one transaction with its own
record. So no file is in two loads, even if two controllers run. Deleting the record ends the load.
"""

import json
import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.status import MAX_BAD_FILES, BadFile
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession
from clickhouse_byoc.controller.pipes.source import PipeRefusedError
from clickhouse_byoc.warehouses.pipes import file_versions
from clickhouse_byoc.warehouses.pipes.failures import summary
from clickhouse_byoc.warehouses.pipes.files import (
    MAX_COMPARED_FILES,
    File,
    Files,
    Progress,
    facts_in,
    file_node,
)
from clickhouse_byoc.warehouses.pipes.loads import Load
from clickhouse_byoc.warehouses.pipes.tables import Names

PROCESSED, FAILED = "queue/processed", "queue/failed"
"""S3Queue of earlier releases has written the same nodes."""
LOADS, INTERRUPTED, IGNORED, RESTARTED = "loads", "interrupted", "ignored", "restarted"
FORMER_NOTES = ("fieldsInPaths", "fieldsWithLargeIntegers")
"""Earlier releases have stored these notes in the node RESTARTED too."""
MAX_IGNORED_FIELDS, MAX_PLACE_CHARS = 100, 300


@dataclass(frozen=True)
class Ledger:
    keeper: KeeperSession
    pipe: Pipe

    def path(self, *parts: str) -> str:
        return "/".join((Names(self.pipe).keeper_folder, *parts))

    def exists(self, name: str) -> bool:
        return self.keeper.get(self.path(name)) is not None

    def nodes(self, folder: str, names: Sequence[str] | None = None) -> dict[str, bytes]:
        names = self.keeper.children(self.path(folder)) if names is None else names
        found = self.keeper.get_all([self.path(folder, name) for name in names])
        return {name: node.data for name, node in zip(names, found, strict=True) if node}

    def create_folders(self) -> None:
        for name in (PROCESSED, FAILED, INTERRUPTED, LOADS):
            self.keeper.create(self.path(name), b"")

    def require_progress(self) -> None:
        if not self.exists("queue"):
            raise PipeRefusedError(
                "ProgressLost",
                "Keeper no longer has the list of loaded files, so every file would be loaded"
                " again. Replace this pipe with one whose URL covers only new files",
            )

    def release_bad_files(self, *folders: str) -> None:
        """Bad files are tried again once for each request of a user."""
        notes = (self.pipe.status.notes.get(name, "") for name in FORMER_NOTES)
        token = "".join((self.pipe.restart_token, *notes)).encode()
        last = self.keeper.get(self.path(RESTARTED))
        if last is None or last.data != token:
            for name in folders:
                self.keeper.delete_children(self.path(name))
            self.keeper.put(self.path(RESTARTED), token)

    def read_progress(self) -> tuple[Progress, list[Load]]:
        """The loads are read after the claims, so a file never counts as loaded too early."""
        self.require_progress()
        claimed, failed, interrupted = (
            set(self.keeper.children(self.path(name))) for name in (PROCESSED, FAILED, INTERRUPTED)
        )
        loads = [Load.unpack(node) for node in self.nodes(LOADS).values()]
        unfinished = {each.name for load in loads for each in load.files}
        claimed -= unfinished
        return Progress(loaded=claimed, failed=failed | interrupted, unfinished=unfinished), loads

    def claim(self, load: Load) -> None:
        now_s = int(time.time())
        nodes = {
            self.path(PROCESSED, each.name): file_node(
                each.key, version=each.etag_hash, last_processed_timestamp=now_s
            )
            for each in load.files
        }
        nodes |= {load.marker_in(folder): b"" for folder in load.hash_folders}
        self.keeper.commit(create={self.path(LOADS, load.token): load.pack(), **nodes}, replace={})

    def finish(self, load: Load) -> None:
        for path in (self.path(LOADS, load.token), *map(load.marker_in, load.hash_folders)):
            self.keeper.delete_tree(path)

    def withdraw(self, load: Load, files: Collection[File], error: str = "") -> Load:
        """Takes files out of a load. With an error, they stay bad even if they are deleted."""
        rest = replace(load, files=[each for each in load.files if each not in files])
        record, claims = self.path(LOADS, load.token), [self.path(PROCESSED, f.name) for f in files]
        self.keeper.commit(
            create={
                self.path(INTERRUPTED, each.name): file_node(each.key, last_exception=error)
                for each in files
                if error
            },
            replace={record: rest.pack()} if rest.files else {},
            delete=claims if rest.files else [*claims, record],
        )
        return rest

    def reject(self, file: File, error: str) -> None:
        self.keeper.create(self.path(FAILED, file.name), file_node(file.key, last_exception=error))

    def existing(self, paths: Sequence[str]) -> list[str]:
        return [path for path, node in zip(paths, self.keeper.get_all(paths), strict=True) if node]

    def is_remembered(self, load: Load) -> bool:
        """Checks whether the tables still have the hashes of all blocks that the load has written.
        A table forgets its oldest hashes first, and the load's marker is older than those."""
        markers = list(map(load.marker_in, self.existing(load.hash_folders)))
        return self.existing(markers) == markers

    def describe_bad_files(self, files: Files) -> None:
        interrupted = self.nodes(INTERRUPTED)
        keys = {name: facts_in(node).get("file_path", "") for name, node in interrupted.items()}
        files.failed = keys | files.failed
        first = sorted(files.failed, key=lambda name: (name not in keys, files.failed[name]))
        nodes = self.nodes(FAILED, first[:MAX_BAD_FILES]) | interrupted
        files.bad = tuple(
            BadFile(
                path=files.failed[name],
                error=summary(facts_in(nodes.get(name, b"")).get("last_exception", "")),
            )
            for name in first[:MAX_BAD_FILES]
        )

    def compare_versions(self, files: Files, progress: Progress) -> None:
        """The version of a loaded file stays recorded even if the file is deleted."""
        paths = [self.path("versions", str(n)) for n in range(file_versions.SHARDS)]
        if len(progress.loaded) > MAX_COMPARED_FILES:
            return
        packed = [node.data if node else b"" for node in self.keeper.get_all(paths)]
        recorded = file_versions.unpack_versions(packed)
        versions = {name: each for name, each in recorded.items() if name in progress.loaded}
        new = self.nodes(PROCESSED, list(files.versions.keys() - versions.keys()))
        for name, node in new.items():
            versions[name] = file_versions.loaded_version(node, *files.versions[name])
        for path, old, data in zip(
            paths, packed, file_versions.pack_versions(versions), strict=True
        ):
            if data != old:
                self.keeper.put(path, data)
        changed = file_versions.overwritten_files(versions, files.versions)
        latest = self.nodes(PROCESSED, changed[:MAX_BAD_FILES]).values()
        files.overwritten = len(changed)
        files.overwritten_keys = tuple(sorted(facts_in(node)["file_path"] for node in latest))

    def record_ignored(self, places: Mapping[str, str]) -> dict[str, str]:
        """Returns the fields without a column that any file has had, each with such a file."""
        node = self.keeper.get(self.path(IGNORED))
        known: dict[str, str] = json.loads(node.data) if node else {}
        count = len(known)
        for name, place in places.items():
            if len(known) < MAX_IGNORED_FIELDS:
                known.setdefault(name[:MAX_PLACE_CHARS], place[:MAX_PLACE_CHARS])
        if len(known) > count:
            self.keeper.put(self.path(IGNORED), json.dumps(known).encode())
        return known
