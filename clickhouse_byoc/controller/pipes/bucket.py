"""Drives a pipe from a bucket. Its position is the list of loaded files in Keeper.

A replica locks the files that it reads, and a killed one leaves its locks behind. So whenever the
replicas change, all queues stop, the locks are removed, and the queues start again.
"""

import hashlib
import json
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass, field, replace
from datetime import timedelta
from functools import partial
from operator import attrgetter
from typing import Any

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource
from clickhouse_byoc.contract.pipes.status import (
    IGNORED_FILES_NOTE,
    MAX_BAD_FILES,
    UNCHECKED_NOTE,
    Figures,
)
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql, SqlError
from clickhouse_byoc.controller.cluster import Peer
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession
from clickhouse_byoc.controller.pipes.file_audit import MISREAD, FileAuditor
from clickhouse_byoc.controller.pipes.file_checks import compare_versions, examine_omissions
from clickhouse_byoc.controller.pipes.queue_tables import FOLDERS_NOTE, QueueTables
from clickhouse_byoc.controller.pipes.recent import Recent
from clickhouse_byoc.controller.pipes.source import PipeRefusedError, Site
from clickhouse_byoc.warehouses.pipes import files, tables
from clickhouse_byoc.warehouses.pipes.connection import bucket_connection
from clickhouse_byoc.warehouses.pipes.decision import FIGURES_INTERVAL
from clickhouse_byoc.warehouses.pipes.failures import find_failure, is_insert_error, summary
from clickhouse_byoc.warehouses.pipes.fields import (
    LONG_NOTE,
    REQUIRED_NOTE,
    SPARSE_NOTE,
    Layout,
    names_noted,
)
from clickhouse_byoc.warehouses.pipes.new_fields import ignored_note, noted_fields
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading

LISTING_INTERVAL, LISTING_INTERVAL_ONCE = timedelta(seconds=10), timedelta(seconds=1)
TRACKED = "tracked"
"""This note records that Keeper has had the list of loaded files."""
FRESH_S = 30
MAX_RETRIED_FILES = 1000


@dataclass(frozen=True, kw_only=True)
class BucketDriver:
    sql: Sql
    slow_sql: Sql
    """This client waits long enough for a listing."""
    keeper: Callable[[Warehouse], AbstractContextManager[KeeperSession]]
    listed: Recent[files.Files | Problem] = field(default_factory=Recent)
    written: Recent[int] = field(default_factory=Recent)

    def observe(self, site: Site) -> Reading:
        queues, pipe = QueueTables(sql=self.sql, site=site), site.pipe
        readers = queues.readers
        # A pipe has to stop also while its bucket does not answer.
        if not readers or pipe.deleting or pipe.stop_wanted or pipe.has_ended:
            before = pipe.status.figures
            kept = Figures(
                files_loaded=before.files_loaded,
                files_failed=before.files_failed,
                files_identical=before.files_identical,
                files_overwritten=before.files_overwritten,
            )
            notes = {TRACKED: "true"} if readers else {}
            if not readers and not pipe.is_current:
                notes |= {SPARSE_NOTE: "", REQUIRED_NOTE: "true"}
            if TRACKED not in pipe.status.notes:
                notes[REQUIRED_NOTE] = "true"
            return Reading(halted=queues.halted, figures=kept, notes=notes)
        query = files.errors_query(pipe, site.now)
        rows = [row for peer in readers for row in queues.logged(peer, query)]
        errors = sorted(((row["age_s"], row["message"]) for row in rows), reverse=True)
        failing = [text for age_s, text in errors if age_s <= FRESH_S and is_insert_error(text)]
        measure = partial(queues.rows_per_minute, tables.FEED, readers)
        written = self.written.of(pipe.uid, queues.digest, site.now, FIGURES_INTERVAL, measure)
        reading = Reading(
            in_place=queues.are_in_place(mark_of(queues, queues.read_layout())),
            failure=queues.mismatch(readers) or find_failure([text for _, text in errors]),
            trouble=Problem(reason="InsertFailing", message=summary(failing[-1]))
            if failing
            else None,
            figures=Figures(replicas=len(readers), rows_per_minute=written),
            measured_at=self.written.taken_at(pipe.uid),
            notes={TRACKED: "true"} | ({} if pipe.strict else {REQUIRED_NOTE: "true"}),
        )
        interval = LISTING_INTERVAL if source_of(pipe).continuous else LISTING_INTERVAL_ONCE
        listing = partial(self.list_files, queues, readers)
        found = self.listed.of(pipe.uid, queues.digest, site.now, interval, listing)
        if isinstance(found, Problem):
            return replace(reading, trouble=found)
        times = (self.listed.taken_at(pipe.uid), self.written.taken_at(pipe.uid))
        reading = replace(reading, measured_at=min(times))
        is_only_checking = found.audit.unchecked and not (found.waiting or found.audit.error)
        if is_only_checking and not source_of(pipe).continuous:
            self.listed.forget(pipe.uid)  # the pipe ends with the check, so that gets no pauses
        return with_fields(pipe, files.with_files(reading, found, source_of(pipe)), found)

    def list_files(self, queues: QueueTables, readers: Sequence[Peer]) -> files.Files | Problem:
        query = files.listing_query(queues.site.pipe, queues.digest)
        try:
            [listing] = self.slow_sql.rows(queues.login, readers[0].address, query)
        except RejectedError as error:
            return Problem(reason="SourceUnreachable", message=summary(str(error)))
        except SqlError as error:
            if not isinstance(error.__cause__, TimeoutError):
                raise
            late = f"the bucket was not listed within {files.LISTING_TIMEOUT_S} seconds"
            return Problem(reason="SourceUnreachable", message=late)
        return self.compare(queues, readers[0], listing)

    def compare(self, queues: QueueTables, peer: Peer, listing: Mapping[str, Any]) -> files.Files:
        """Keeper is read after the bucket, so a file that waits was listed before its load."""
        pipe, warehouse = queues.site.pipe, queues.site.warehouse
        assert warehouse is not None  # it has replicas
        listed, count, keys = files.versions_in(listing), None, None
        slow = replace(queues, sql=self.slow_sql)
        with self.keeper(warehouse) as keeper:
            progress = read_progress(keeper, pipe)
            loads_copies = loads_file_by_file(keeper, pipe)
            newest = listing["newest"] or ""
            auditor = FileAuditor(queues=slow, peer=peer, keeper=keeper, newest=newest)
            if files.has_too_many_files(listing, progress):
                audit = auditor.audit_newest()
            else:
                count, keys = compare_versions(keeper, pipe, listed, progress)
                audit = auditor.audit(listed, progress.loaded)
        longs = auditor.long_fields(progress)
        omissions, source = examine_omissions(slow, peer, progress), source_of(pipe)
        keeper_gib = warehouse.keeper.memory_gib
        counted = files.count_files(listing, progress, source, omissions, audit, keeper_gib)
        counted = replace(counted, identical=0) if loads_copies else counted
        return replace(counted, overwritten=count, overwritten_keys=keys, long_fields=longs)

    def start(self, site: Site) -> None:
        queues, pipe = QueueTables(sql=self.sql, site=site), site.pipe
        assert site.warehouse is not None
        found = self.listed.last(pipe.uid, queues.digest)
        examined = found.omissions.bad if isinstance(found, files.Files) else {}
        self.listed.forget(pipe.uid)
        for peer in queues.present:
            queues.clear(peer)
        connection = bucket_connection(source_of(pipe), site.credentials, site.warehouse.uid)
        queues.prepare(connection, tables.managed_tables(pipe))
        with self.keeper(site.warehouse) as keeper:
            require_progress(keeper, pipe)
            # A pipe keeps its kind of token, by which the table knows a file that is read again.
            is_new = keeper.get(queues.names.keeper_path) is None
            if is_new and tables.may_load_file_by_file(pipe) and self.may_meet_copies(queues):
                keeper.put(queues.names.file_by_file_path, b"")
            defaults = tables.FILE_BY_FILE if loads_file_by_file(keeper, pipe) else {}
            if not queues.silent:
                release_files(keeper, pipe)
            progress = read_progress(keeper, pipe)
            give_up_files(keeper, pipe, progress, examined)
            if progress.loaded_count <= files.MAX_COMPARED_FILES:
                # Drops the versions of waiting files, which may have changed while nothing read.
                compare_versions(keeper, pipe, {}, progress)
        keep = queues.names.collection(queues.digest)
        layout = queues.read_layout()
        statements = tables.bucket_tables(layout, queues.digest, mark_of(queues, layout), defaults)
        for peer in (each for each in site.serving if each in queues.present):
            try:
                queues.create(peer, statements)
            except (PipeRefusedError, RejectedError) as error:  # a long error loses its code
                if "differs in columns" not in str(error):
                    raise
                with self.keeper(site.warehouse) as keeper:
                    record_columns(keeper, queues, peer, layout)
                queues.create(peer, statements)
        with suppress(RejectedError):  # at the latest with the pipe
            queues.drop_collections(queues.answering_replica(), keep=keep)

    def may_meet_copies(self, queues: QueueTables) -> bool:
        """Checks whether two files of the pipe may have the same bytes."""
        pipe = queues.site.pipe
        if source_of(pipe).continuous:
            return True
        query, peer = files.listing_query(pipe, queues.digest), queues.answering_replica()
        try:
            [listing] = self.slow_sql.rows(queues.login, peer.address, query)
        except SqlError:  # the next listing reports it
            return True
        return bool(listing["listed"] > listing["contents"])

    def halt(self, site: Site) -> None:
        QueueTables(sql=self.sql, site=site).halt()

    def remove(self, site: Site) -> bool:
        self.listed.forget(site.pipe.uid)
        self.written.forget(site.pipe.uid)
        if not QueueTables(sql=self.sql, site=site).remove_collections():
            return False
        if site.warehouse is not None and not site.warehouse.deleting:
            with self.keeper(site.warehouse) as keeper:
                keeper.delete_tree(tables.Names(site.pipe).keeper_folder)
        return True


def source_of(pipe: Pipe) -> BucketSource:
    assert isinstance(pipe.source, BucketSource)
    return pipe.source


def loads_file_by_file(keeper: KeeperSession, pipe: Pipe) -> bool:
    node = tables.Names(pipe).file_by_file_path
    return tables.may_load_file_by_file(pipe) and keeper.get(node) is not None


def with_fields(pipe: Pipe, reading: Reading, found: files.Files) -> Reading:
    """Notes what the files have shown about their fields."""
    notes, audit = pipe.status.notes, found.audit
    taken = {each.name for each in Layout(pipe=pipe).fields}
    folders = taken & {*found.folders, *notes.get(FOLDERS_NOTE, "").split("/")}
    noted = {FOLDERS_NOTE: "/".join(sorted(folders))}
    for note, new in ((SPARSE_NOTE, found.omissions.sparse), (LONG_NOTE, found.long_fields)):
        names = sorted({*names_noted(pipe, note), *new})
        noted[note] = json.dumps(names) if names else ""
    # Files may have failed for what is new in these notes.
    if any(value != notes.get(name, "") for name, value in noted.items()):
        reading = Reading(
            figures=reading.figures, measured_at=reading.measured_at, notes=reading.notes
        )
    noted |= ignored_note(pipe, [*noted_fields(pipe), *audit.ignored])
    noted[IGNORED_FILES_NOTE] = json.dumps(audit.ignored) if audit.ignored else ""
    noted[UNCHECKED_NOTE] = str(audit.unchecked or "")
    return replace(reading, notes={**reading.notes, **noted})


def mark_of(queues: QueueTables, layout: Layout) -> str:
    """The mark changes with the definition, and with the replicas that could hold locks."""
    serving = sorted(peer.rid for peer in queues.present if peer in queues.site.serving)
    replicas = hashlib.sha256(repr((serving, sorted(queues.silent))).encode()).hexdigest()
    return f"{queues.mark_for(layout)} {replicas[:8]}"


def record_columns(keeper: KeeperSession, queues: QueueTables, peer: Peer, layout: Layout) -> None:
    """Keeper has the columns of a queue beside its loaded files, and the server refuses others. A
    queue without a view reads nothing, and shows how the server writes the new ones."""
    names = queues.names
    trial, path = f"{names.keeper_folder}/trial", f"{names.keeper_path}/metadata"
    keeper.delete_tree(trial)
    queues.define(peer, tables.create_bucket_queue(layout, queues.digest, trial, {}))
    new, old = keeper.get(f"{trial}/metadata"), keeper.get(path)
    queues.define(peer, tables.remove_table(layout.pipe, tables.QUEUE))
    if new and old:
        columns = {"columns": json.loads(new.data)["columns"]}
        keeper.set(path, json.dumps(json.loads(old.data) | columns).encode())


def read_progress(keeper: KeeperSession, pipe: Pipe) -> files.Progress:
    root = tables.Names(pipe).keeper_path
    names = keeper.children(f"{root}/failed")
    failed = [name for name in names if not name.endswith(files.RETRIED)]
    tried = sorted({name.removesuffix(files.RETRIED) for name in names} - set(failed))
    tried = tried[:MAX_RETRIED_FILES]
    attempts = keeper.get_all([f"{root}/failed/{name}{files.RETRIED}" for name in tried])
    retried = {name: node.data for name, node in zip(tried, attempts, strict=True) if node}
    nodes = keeper.get_all([f"{root}/failed/{name}" for name in failed[:MAX_BAD_FILES]])
    bad = sorted((files.bad_file_from(node.data) for node in nodes if node), key=attrgetter("path"))
    folder = keeper.get(f"{root}/processed")
    count = folder.children if folder else 0
    loaded = keeper.children(f"{root}/processed") if count <= files.MAX_COMPARED_FILES else ()
    return files.Progress(
        loaded=loaded,
        loaded_count=count,
        held=keeper.children(f"{root}/processing"),
        failed=failed,
        retried=retried,
        bad=tuple(bad),
    )


def give_up_files(
    keeper: KeeperSession, pipe: Pipe, progress: files.Progress, examined: Mapping[str, bytes]
) -> None:
    """A new queue skips a file that has a failure node. A running queue does not check for one."""
    bad = {name: node for name, node in examined.items() if name in progress.retried}
    for name, node in (bad | files.hopeless_files(progress, source_of(pipe))).items():
        keeper.create(f"{tables.Names(pipe).keeper_path}/failed/{name}", node)


def require_progress(keeper: KeeperSession, pipe: Pipe) -> None:
    if TRACKED in pipe.status.notes and keeper.get(tables.Names(pipe).keeper_path) is None:
        raise PipeRefusedError(
            "ProgressLost",
            "Keeper no longer has the list of loaded files, so every file would be loaded again."
            " Replace this pipe with one whose URL covers only new files",
        )


def release_files(keeper: KeeperSession, pipe: Pipe) -> None:
    """No queue may be running. Bad files are tried again once for each request of a user."""
    names = tables.Names(pipe)
    keeper.delete_children(f"{names.keeper_path}/processing")
    restarted = f"{names.keeper_folder}/restarted"
    learned = (pipe.status.notes.get(note, "") for note in (FOLDERS_NOTE, LONG_NOTE))
    token = "".join((pipe.restart_token, *learned)).encode()
    last = keeper.get(restarted)
    if last is None or last.data != token:
        keeper.delete_children(f"{names.keeper_path}/failed")
        keeper.delete_children(f"{names.keeper_folder}/{MISREAD}")
        keeper.put(restarted, token)
