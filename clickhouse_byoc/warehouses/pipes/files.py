"""Which files of a bucket pipe are loaded, waiting or bad: a listing, compared with Keeper."""

import json
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource
from clickhouse_byoc.contract.pipes.status import BadFile
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading
from clickhouse_byoc.warehouses.pipes.tables import Names, function_name
from clickhouse_byoc.warehouses.server.statements import identifier, literal

LISTING_TIMEOUT_S = 1800
MAX_COMPARED_FILES, MAX_PLANNED_FILES = 200_000, 20_000
"""Further files are only counted, to bound the memory of the controller."""
FILE_KEY = "substring(_path, position(_path, '/') + 1)"
"""The path begins with the bucket."""
ETAG = "replaceRegexpAll(_etag, '^W/|\"', '')"
"""Some stores quote an ETag, or mark it as weak, in only some of their answers."""
FOLDER = re.compile(r"/([^/=]+)=(?=[^/]*/)")
MAX_FILES_PER_GIB = 500_000
"""The limit is per GiB of Keeper's memory. The files' nodes take about a quarter of it."""


@dataclass(frozen=True, kw_only=True, slots=True)
class File:
    """One version of a file."""

    name: str
    """The name of its nodes in Keeper, which is the hash of its key."""
    path: str
    etag: str
    etag_hash: int
    size: int
    written_s: int
    """Unix time of its last change."""
    age_s: int

    @property
    def key(self) -> str:
        return self.path.partition("/")[2]

    @property
    def folders(self) -> frozenset[str]:
        """The names of the fields in its path, as in day=2026-01-05/."""
        return frozenset(FOLDER.findall(self.path))


@dataclass(frozen=True, kw_only=True)
class Progress:
    """The names of the files that Keeper knows."""

    loaded: Collection[str] = ()
    failed: Collection[str] = ()
    unfinished: Collection[str] = ()
    """The files of the loads that have begun to write."""


@dataclass(kw_only=True)
class Files:
    """The counts are of listed files, and each file is in one of them."""

    loaded: int = 0
    waiting: int = 0
    oldest_waiting_s: int = 0
    failed: dict[str, str] = field(default_factory=dict)
    """The keys of the bad files, by name."""
    planned: list[File] = field(default_factory=list)
    """The first of the waiting files that no load has claimed."""
    versions: dict[str, tuple[int, int]] = field(default_factory=dict)
    """The hash of the ETag and the time of the last change of the first loaded files, by name."""
    overwritten: int | None = None
    """It is None if there are too many files to compare."""
    overwritten_keys: tuple[str, ...] | None = None
    bad: tuple[BadFile, ...] = ()
    overflow: Problem | None = None


def listing_query(pipe: Pipe, digest: str, among: Sequence[File] = ()) -> str:
    """Selects the attributes of `File`. The format One does not read the files."""
    return f"""
SELECT toString(sipHash64({FILE_KEY})) AS name, _path AS path, {ETAG} AS etag,
    sipHash64(_etag) AS etag_hash, _size AS size, ifNull(toUnixTimestamp(_time), 0) AS written_s,
    ifNull(dateDiff('second', _time, now()), 0) AS age_s
FROM {function_name(pipe)}({identifier(Names(pipe).collection(digest))},
    format = 'One', structure = 'dummy UInt8')
WHERE {is_among(among) if among else "_size > 0"}
SETTINGS max_execution_time = {LISTING_TIMEOUT_S}, s3_retry_attempts = 2, use_hive_partitioning = 0
"""  # noqa: S608 - the names are quoted


def is_among(files: Sequence[File]) -> str:
    """With this condition, the server asks for these files instead of listing the bucket. It
    passes over a file that is gone."""
    return f"_path IN ({', '.join(literal(each.path) for each in files)})"


def count_files(listed: Iterable[File], progress: Progress) -> Files:
    """An unfinished file waits even if it is no longer listed."""
    found = Files(waiting=len(progress.unfinished))
    for each in listed:
        if each.name in progress.failed:
            found.failed[each.name] = each.key
        elif each.name in progress.loaded:
            found.loaded += 1
            if found.loaded <= MAX_COMPARED_FILES:
                found.versions[each.name] = (each.etag_hash, each.written_s)
        else:
            found.oldest_waiting_s = max(found.oldest_waiting_s, each.age_s)
            if each.name not in progress.unfinished:
                found.waiting += 1
                if len(found.planned) < MAX_PLANNED_FILES:
                    found.planned.append(each)
    return found


def file_node(key: str, **facts: str | int) -> bytes:
    """Returns the data of a file's node, in the form in which S3Queue writes it."""
    return json.dumps({"file_path": key, **facts}, ensure_ascii=False).encode()


def facts_in(node: bytes) -> Mapping[str, str]:
    return dict(json.loads(node or b"{}"))


def keeper_overflow(loaded: int, keeper_gib: int) -> Problem | None:
    if loaded <= MAX_FILES_PER_GIB * keeper_gib:
        return None
    return Problem(
        reason="TooManyFiles",
        message=f"Keeper holds an entry for each of {loaded:,} loaded files. Raise"
        " keeper.memoryGib, or replace this pipe with one whose URL covers only new files",
    )


def with_files(reading: Reading, files: Files, source: BucketSource) -> Reading:
    figures = replace(
        reading.figures,
        files_loaded=files.loaded,
        files_waiting=files.waiting,
        files_failed=len(files.failed),
        files_overwritten=files.overwritten,
        lag_seconds=files.oldest_waiting_s,
    )
    counted = replace(
        reading, figures=figures, bad_files=files.bad, overwritten_files=files.overwritten_keys
    )
    if source.continuous or files.waiting:
        return replace(counted, failure=reading.failure or files.overflow)
    failure = reading.failure or failure_at_end(files, source)
    return replace(counted, failure=failure, complete=failure is None)


def failure_at_end(files: Files, source: BucketSource) -> Problem | None:
    """Returns the failure, if any, of a pipe that runs once and has no file left to read."""
    if failed := len(files.failed):
        first = files.bad[0]
        count = f"{failed} of {failed + files.loaded} files could not be loaded"
        return Problem(reason="BadFiles", message=f"{count}; {first.path}: {first.error}")
    if not files.loaded:
        return Problem(reason="NoFiles", message=f"no file matches {source.url}")
    return None
