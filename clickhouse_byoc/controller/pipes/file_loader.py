"""Lists the bucket of one pipe, and hands its waiting files to the replicas.

A listing or a load can take much longer than a pass may, so they run in threads. A loader keeps
nothing that its successor needs: the position is in Keeper.
"""

import threading
import time
from collections import Counter, deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from functools import partial
from queue import Empty, SimpleQueue

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, SqlError
from clickhouse_byoc.controller.cluster import Peer
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession
from clickhouse_byoc.controller.pipes.file_checks import FileChecker
from clickhouse_byoc.controller.pipes.file_writes import FileWriter, InsertError
from clickhouse_byoc.controller.pipes.ledger import Ledger
from clickhouse_byoc.controller.pipes.session import Session
from clickhouse_byoc.controller.pipes.source import PipeRefusedError, Site, StepPendingError
from clickhouse_byoc.warehouses.pipes import files, loads, samples
from clickhouse_byoc.warehouses.pipes.failures import find_load_failure, find_mismatch, summary
from clickhouse_byoc.warehouses.pipes.fields import Layout, by_name
from clickhouse_byoc.warehouses.pipes.files import File, Files
from clickhouse_byoc.warehouses.pipes.loads import Load
from clickhouse_byoc.warehouses.pipes.reading import Problem
from clickhouse_byoc.warehouses.pipes.tables import Names

OpenKeeper = Callable[[Warehouse], AbstractContextManager[KeeperSession]]
LISTING_INTERVAL, MIN_PAUSE_S = timedelta(seconds=10), 1.0
LOADS_PER_REPLICA, FILES_PER_REPLICA = 2, 16
MAX_ATTEMPTS = 3
"""A file that has failed this often for a reason outside of it is reported."""
ABANDONED_S = 600
"""Without a pass for this long, a loader ends, because its pipe may be gone."""
READ, WRITE = "read-", "write-"

log = structlog.get_logger("pipes")


@dataclass(kw_only=True, eq=False)
class Task:
    peer: Peer
    files: Sequence[File]
    is_staged: bool
    error: Exception | None = None


@dataclass(kw_only=True)
class FileLoader:
    site: Site
    """Its serving replicas are those that have answered."""
    digest: str
    open_keeper: OpenKeeper
    sparse: set[str]
    writing: set[str]
    """The tokens of the loads that are being written, also by earlier loaders of the pipe."""
    lock: threading.Lock = field(default_factory=threading.Lock)
    renewed_s: float = field(default_factory=time.monotonic)
    has_ended: bool = False
    listing: tuple[Files, datetime] | None = None
    ignored: dict[str, str] = field(default_factory=dict)
    unreachable: Problem | None = None
    trouble: Problem | None = None
    failure: Problem | None = None
    written: deque[tuple[float, int]] = field(default_factory=partial(deque, maxlen=10_000))
    """The monotonic time and the rows of recent loads."""
    expansion: float = 8
    """The bytes that the last files took in memory, for each of their bytes in the bucket."""
    insert_errors: list[str] = field(default_factory=list)
    attempts: Counter[str] = field(default_factory=Counter)
    tasks: list[Task] = field(default_factory=list)
    done: SimpleQueue[Task | None] = field(default_factory=SimpleQueue)

    def start(self) -> None:
        threading.Thread(target=self.run, name="list files", daemon=True).start()

    def renew(self, site: Site) -> None:
        self.site, self.renewed_s = site, time.monotonic()

    def end(self) -> None:
        """No load begins to write afterwards."""
        with self.lock:
            self.has_ended = True
        self.done.put(None)

    def run(self) -> None:
        pause_s = 0.0
        while not self.has_ended and not self.failure:
            started_s = time.monotonic()
            if started_s > self.renewed_s + ABANDONED_S:
                self.end()
                return
            waiting, unfinished = self.survey()
            spent_s = time.monotonic() - started_s
            chosen_ms = self.setting("object_storage_polling_interval_ms", 0)
            longest_s = chosen_ms / 1000 or LISTING_INTERVAL.total_seconds()
            # A backlog is listed rarely, because no load begins during a listing.
            loaded = self.work(waiting, unfinished, max(longest_s, 10 * spent_s))
            pause_s = 0 if loaded else min(pause_s + MIN_PAUSE_S, longest_s)
            self.collect(max(pause_s, spent_s) if pause_s else 0)

    def survey(self) -> tuple[list[File], list[Load]]:
        """Lists the files. Returns those that wait, and the loads that have to be repeated."""
        site, busy = self.site, {each.name for task in self.tasks for each in task.files}
        assert site.warehouse is not None
        try:
            if not site.serving:
                raise SqlError(f"no replica of {site.pipe.service} answers")
            with self.ledger() as ledger:
                progress, unfinished = ledger.read_progress()
                query = files.listing_query(site.pipe, self.digest)
                rows = self.session(site.serving[0], READ).stream(query)
                found = files.count_files((File(**row) for row in rows), progress)
                ledger.describe_bad_files(found)
                ledger.compare_versions(found, progress)
                self.ignored = ledger.record_ignored({})
        except Exception as error:
            self.unreachable = self.problem_of(error, "SourceUnreachable")
            return [], []
        found.overflow = files.keeper_overflow(
            len(progress.loaded), site.warehouse.keeper.memory_gib
        )
        self.listing, self.unreachable = (replace(found, planned=[], versions={}), site.now), None
        waiting = [each for each in found.planned if each.name not in busy]
        names = {*(each.name for each in found.planned), *progress.unfinished}
        self.attempts = Counter({n: count for n, count in self.attempts.items() if n in names})
        if not self.attempts:
            self.trouble, self.insert_errors = None, []
        waiting.sort(key=lambda each: self.attempts[each.name])
        idle = (each for each in unfinished if each.token not in self.writing)
        return waiting, [each for each in idle if each.files[0].name not in busy]

    def work(self, waiting: list[File], unfinished: list[Load], time_s: float) -> bool:
        """Starts tasks for that long. Returns whether one has succeeded, and none has failed.

        Unfinished loads go first and alone, because new rows displace their hashes.
        """
        ends_s, outcomes = time.monotonic() + time_s, list[Task]()
        waiting = [] if unfinished else waiting
        while not self.has_ended and not self.failure and time.monotonic() < ends_s:
            if (waiting or unfinished) and (peer := self.free_replica()):
                load = unfinished.pop() if unfinished else None
                batch = load.files if load else self.take_batch(waiting)
                task = Task(peer=peer, files=batch, is_staged=self.fits_stage(batch[0]))
                self.tasks.append(task)
                threading.Thread(target=self.perform, args=(task, load), daemon=True).start()
            elif not self.tasks:
                break
            elif ended := self.collect(ends_s - time.monotonic()):
                outcomes.append(ended)
                waiting = [] if isinstance(ended.error, InsertError) else waiting
        return bool(outcomes or self.tasks) and not any(each.error for each in outcomes)

    def free_replica(self) -> Peer | None:
        busy = Counter(task.peer.rid for task in self.tasks)
        peer = min(self.site.serving, key=lambda each: busy[each.rid], default=None)
        return peer if peer and busy[peer.rid] < self.slots else None

    def take_batch(self, waiting: list[File]) -> list[File]:
        """Files that have failed come in smaller batches, so that one cannot hold up the others."""
        count = self.setting("object_storage_max_file_count", loads.BATCH_FILES)
        count = min(count, loads.MAX_BATCH_FILES) >> 3 * self.attempts[waiting[0].name]
        small = [each for each in waiting[: 4 * count + 1] if self.fits_stage(each)]
        batch = waiting[:1]
        if self.fits_stage(waiting[0]):
            batch = loads.take_batch(small, count, self.stage_bytes / 8 / self.expansion)
        taken = set(batch)
        waiting[:] = [each for each in waiting if each not in taken]
        return batch

    def fits_stage(self, file: File) -> bool:
        """A wrong estimate costs only time: the stage has a memory limit."""
        return file.size * self.expansion <= self.stage_bytes / 4

    def collect(self, time_s: float) -> Task | None:
        """Waits for the end of a task, and notes its error."""
        try:
            task = self.done.get(timeout=max(time_s, 0))
        except Empty:
            return None
        if task is not None:
            self.tasks.remove(task)
        if task is None or task.error is None:
            return task
        self.attempts.update(each.name for each in task.files)
        problem, first = self.problem_of(task.error, "FileFailing"), task.files[0]
        if isinstance(task.error, InsertError):
            self.insert_errors = [*self.insert_errors[-9:], str(task.error)]
            self.trouble = replace(problem, reason="InsertFailing")
            self.failure = self.failure or find_load_failure(self.insert_errors)
        elif self.attempts[first.name] >= MAX_ATTEMPTS:
            self.trouble = replace(problem, message=f"{first.key}: {problem.message}")
        return task

    def problem_of(self, error: Exception, reason: str) -> Problem:
        """`reason` is for an error that a server has answered with."""
        if isinstance(error, PipeRefusedError):
            self.failure = error.problem
        elif not isinstance(error, ClusterError):
            log.error("loading files failed", pipe=self.site.pipe.name, exc_info=error)
        own = reason if isinstance(error, RejectedError) else type(error).__name__
        return Problem(reason=own, message=summary(str(error)))

    def perform(self, task: Task, unfinished: Load | None) -> None:
        try:
            with self.ledger() as ledger:
                if unfinished is None:
                    self.load(task, ledger)
                    return
                layout = self.read_layout(task, unfinished.as_checked(self.site.pipe))
                plain = self.session(task.peer, WRITE)
                with self.permission(unfinished.token), plain.with_temporary_tables() as session:
                    writer = FileWriter(session=session, ledger=ledger, digest=self.digest)
                    writer.repeat(unfinished, layout)
        except Exception as error:  # `collect` reports it
            task.error = error
        finally:
            self.done.put(task)

    def load(self, task: Task, ledger: Ledger) -> None:
        def reject(file: File, error: str) -> None:
            with self.permission(file.name):
                ledger.reject(file, error)
            left.remove(file)

        left = set(task.files)
        layout, plain = self.read_layout(task, self.site.pipe), self.session(task.peer, READ)
        with plain.with_temporary_tables() as session:
            session.run(loads.create_trial(layout.pipe))
            checker = FileChecker(
                plain=plain,
                session=session,
                digest=self.digest,
                stage_bytes=self.stage_bytes,
                sparse=self.sparse,
                reject=reject,
            )
            own = replace(session, label=self.session(task.peer, WRITE).label)
            writer = FileWriter(session=own, ledger=ledger, digest=self.digest)
            for checked in checker.check(task.files, layout, stage=task.is_staged):
                self.expansion = max(1, checked.size / sum(each.size for each in checked.files))
                if checker.ignored:
                    with self.lock:
                        ledger.record_ignored(checker.ignored)
                load = writer.plan(checked)
                with self.permission(load.token):
                    writer.write(load, checked)
                self.written.append((time.monotonic(), checked.rows))
                left -= set(checked.files)
        if left:
            raise RejectedError("the file was changed or deleted while it was checked")

    @contextmanager
    def permission(self, token: str) -> Iterator[None]:
        """Keeps the pipe from counting as halted while it changes the table or its position."""
        with self.lock:
            if self.has_ended:
                raise StepPendingError("the pipe has been halted")
            self.writing.add(token)
        try:
            yield
        finally:
            self.writing.discard(token)

    def read_layout(self, task: Task, pipe: Pipe) -> Layout:
        table = by_name(self.session(task.peer, READ).rows(samples.columns_query(pipe)))
        if not table and (problem := find_mismatch(pipe.destination, table)):
            raise SqlError(problem.message)
        names = {each.name for each in Layout(pipe=pipe).fields}
        return Layout(pipe=pipe, table=table, folders=task.files[0].folders & names)

    def session(self, peer: Peer, kind: str) -> Session:
        assert self.site.login is not None
        threads = self.setting("object_storage_concurrency", FILES_PER_REPLICA) // self.slots
        return Session(
            login=self.site.login,
            address=peer.address,
            label=Names(self.site.pipe).prefix + kind,
            settings={**loads.READING, "max_threads": threads},
        )

    @contextmanager
    def ledger(self) -> Iterator[Ledger]:
        assert self.site.warehouse is not None
        with self.open_keeper(self.site.warehouse) as keeper:
            yield Ledger(keeper, self.site.pipe)

    def setting(self, name: str, default: int) -> int:
        return dict(self.site.pipe.settings).get(name) or default

    @property
    def slots(self) -> int:
        return min(LOADS_PER_REPLICA, self.setting("object_storage_concurrency", FILES_PER_REPLICA))

    @property
    def stage_bytes(self) -> int:
        """The memory that reading the rows of one batch may take."""
        assert self.site.service is not None
        return min(loads.MAX_STAGE_BYTES, self.site.service.size.memory_bytes // 8)
