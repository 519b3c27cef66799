"""Which files of a bucket pipe are loaded, waiting or bad: a listing, compared with Keeper."""

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from clickhouse_byoc.contract.pipes.model import BucketSource, Pipe
from clickhouse_byoc.contract.pipes.status import BadFile
from clickhouse_byoc.warehouses.pipes.failures import summary
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading
from clickhouse_byoc.warehouses.pipes.tables import QUEUE, Names
from clickhouse_byoc.warehouses.server.statements import identifier, literal

ERROR_WINDOW_S = 120
LISTING_TIMEOUT_S = 50
MAX_COMPARED_FILES = 200_000
"""More are only counted, to bound the memory of the controller."""


@dataclass(frozen=True, kw_only=True)
class Progress:
    """As Keeper has it. The name of a file's node is the hash of its key."""

    last_keys: Sequence[str] = ("",)
    """In the order of names: the last loaded key of each range of hashes."""
    loaded: Collection[str] = ()
    """In any order. Empty if there are too many."""
    loaded_count: int = 0
    failed: Collection[str] = ()
    bad: tuple[BadFile, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Files:
    loaded: int
    waiting: int
    oldest_waiting_s: int
    failed: int
    bad: tuple[BadFile, ...] = ()


def key_in(node: bytes) -> str:
    return str(json.loads(node or b"{}").get("file_path", ""))


def bad_file_from(node: bytes) -> BadFile:
    return BadFile(path=key_in(node), error=summary(json.loads(node).get("last_exception", "")))


def listing_query(pipe: Pipe, digest: str, progress: Progress) -> str:
    """The format One lists the files without reading them. `_path` begins with the bucket. The
    queue passes over empty files without a record."""
    last = ", ".join(map(literal, progress.last_keys))
    return f"""
WITH substring(_path, position(_path, '/') + 1) AS key, sipHash64(key) AS hash,
    key > [{last}][hash % {len(progress.last_keys)} + 1] AS open
SELECT count() AS listed, countIf(open) AS candidates,
    groupArrayIf({MAX_COMPARED_FILES})((hash, ifNull(dateDiff('second', _time, now()), 0)), open)
        AS ages
FROM s3({identifier(Names(pipe).collection(digest))}, format = 'One', structure = 'dummy UInt8')
WHERE _size > 0 SETTINGS max_execution_time = {LISTING_TIMEOUT_S}
"""  # noqa: S608 - the names are quoted


def count_files(listing: Mapping[str, Any], progress: Progress) -> Files:
    ended = {*progress.loaded, *progress.failed}
    ages_s = [age_s for name, age_s in listing["ages"] if str(name) not in ended]
    waiting, failed = len(ages_s), len(progress.failed)
    if max(listing["candidates"], progress.loaded_count) > MAX_COMPARED_FILES:
        ages_s, waiting = [], max(listing["candidates"] - progress.loaded_count - failed, 0)
    return Files(
        loaded=max(listing["listed"] - waiting - failed, 0),
        waiting=waiting,
        oldest_waiting_s=max([0, *ages_s]),
        failed=failed,
        bad=progress.bad,
    )


def errors_query(pipe: Pipe, now: datetime) -> str:
    """Since the last change of the pipe. Only the server's log has them."""
    changed_at = pipe.status.updated_at if pipe.is_current else None
    window_s = min(int((now - (changed_at or now)).total_seconds()), ERROR_WINDOW_S)
    return f"""
SELECT dateDiff('second', event_time, now()) AS age_s, message FROM system.text_log
WHERE event_date >= yesterday() AND event_time > now() - {window_s} AND level = 'Error'
    AND startsWith(logger_name, 'StorageS3Queue')
    AND position(logger_name, {literal(Names(pipe).local(QUEUE))}) > 0
ORDER BY event_time_microseconds DESC LIMIT 10
"""  # noqa: S608 - the name is quoted


def with_files(reading: Reading, files: Files, source: BucketSource) -> Reading:
    figures = replace(
        reading.figures,
        files_loaded=files.loaded,
        files_waiting=files.waiting,
        files_failed=files.failed,
        lag_seconds=files.oldest_waiting_s,
    )
    counted = replace(reading, figures=figures, bad_files=files.bad)
    if source.continuous or files.waiting:
        return counted
    failure = reading.failure or failure_at_end(files, source)
    return replace(counted, failure=failure, complete=failure is None)


def failure_at_end(files: Files, source: BucketSource) -> Problem | None:
    """For a pipe that runs once, and has no file left to read."""
    if files.failed:
        first = files.bad[0]
        count = f"{files.failed} of {files.failed + files.loaded} files could not be loaded"
        return Problem(reason="BadFiles", message=f"{count}; {first.path}: {first.error}")
    if not files.loaded:
        return Problem(reason="NoFiles", message=f"no file matches {source.url}")
    return None
