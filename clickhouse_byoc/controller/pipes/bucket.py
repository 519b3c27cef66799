"""Drives a pipe from a bucket: starts and ends its loader, and reports what that has found."""

import json
import time
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource
from clickhouse_byoc.contract.pipes.status import IGNORED_FILES_NOTE, Figures
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql
from clickhouse_byoc.controller.pipes.file_loader import READ, FileLoader, OpenKeeper
from clickhouse_byoc.controller.pipes.file_writes import prepare_targets
from clickhouse_byoc.controller.pipes.handover import take_over
from clickhouse_byoc.controller.pipes.ledger import FAILED, INTERRUPTED, LOADS, Ledger
from clickhouse_byoc.controller.pipes.queue_tables import QueueTables
from clickhouse_byoc.controller.pipes.source import PipeRefusedError, Site
from clickhouse_byoc.warehouses.pipes import files, loads, surveys, tables
from clickhouse_byoc.warehouses.pipes.connection import bucket_connection
from clickhouse_byoc.warehouses.pipes.failures import is_passing, summary
from clickhouse_byoc.warehouses.pipes.field_notes import REQUIRED_NOTE, SPARSE_NOTE, names_noted
from clickhouse_byoc.warehouses.pipes.new_fields import ignored_note, noted_fields
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading

TRACKED = "tracked"
"""This note records that Keeper has had the list of loaded files."""
LISTING = Problem(reason="Listing", message="waiting for the list of files")


@dataclass(frozen=True, kw_only=True)
class BucketDriver:
    sql: Sql
    keeper: OpenKeeper
    loaders: dict[str, FileLoader] = field(default_factory=dict)
    writing: dict[str, set[str]] = field(default_factory=partial(defaultdict, set))
    takeovers: dict[str, datetime] = field(default_factory=dict)

    def observe(self, site: Site) -> Reading:
        queues, pipe = QueueTables(sql=self.sql, site=site), site.pipe
        loader, before = self.loaders.get(pipe.uid), pipe.status.figures
        peers = tuple(peer for peer in site.serving if peer in queues.present)
        kept = Figures(
            files_loaded=before.files_loaded,
            files_failed=before.files_failed,
            # Only the queues of earlier releases have skipped such files.
            files_identical=before.files_identical if pipe.is_current else 0,
            files_overwritten=before.files_overwritten,
        )
        is_wanted = not (pipe.deleting or pipe.stop_wanted or pipe.has_ended)
        if not (loader and site.serving and site.login and is_wanted) or (
            loader.digest != queues.digest
        ):
            notes = {TRACKED: "true"} if loader else {}
            if not pipe.is_current and (is_wanted or not loader):
                notes |= {SPARSE_NOTE: "", REQUIRED_NOTE: "true"}
            if TRACKED not in pipe.status.notes:
                notes[REQUIRED_NOTE] = "true"
            is_idle = not loader and not self.writing[pipe.uid]
            halted = is_idle and queues.halted and not is_being_read(queues)
            return Reading(halted=halted, figures=kept, notes=notes)
        loader.renew(replace(site, serving=peers))
        listing, since_s = loader.listing, time.monotonic() - 60
        rows = sum(count for time_s, count in list(loader.written) if time_s > since_s)
        reading = Reading(
            in_place=not loader.has_ended,
            starting=None if listing else LISTING,
            failure=queues.mismatch(peers) or loader.failure,
            trouble=loader.unreachable or loader.trouble,
            figures=replace(kept, replicas=len(peers), rows_per_minute=rows),
            notes=notes_of(pipe, loader),
        )
        if listing is None:
            return reading
        found, listed_at = listing
        return files.with_files(replace(reading, measured_at=listed_at), found, source_of(pipe))

    def start(self, site: Site) -> None:
        queues, pipe = QueueTables(sql=self.sql, site=site), site.pipe
        assert site.warehouse is not None
        self.end_loader(queues)
        with self.keeper(site.warehouse) as keeper:
            ledger = Ledger(keeper, pipe)
            if TRACKED in pipe.status.notes:
                ledger.require_progress()
            if ledger.exists("queue/metadata") and not ledger.exists(LOADS):
                take_over(queues, ledger, self.takeovers.setdefault(pipe.uid, site.now))
                ledger.release_bad_files(FAILED)  # nobody has seen the interrupted files yet
            else:
                ledger.release_bad_files(FAILED, INTERRUPTED)
            ledger.create_folders()
        connection = bucket_connection(source_of(pipe), site.credentials, site.warehouse.uid)
        queues.prepare(connection, tables.managed_tables(pipe))
        peers = tuple(peer for peer in site.serving if peer in queues.present)
        for peer in peers:
            queues.create(peer, ())
        loader = FileLoader(
            site=replace(site, serving=peers),
            digest=queues.digest,
            open_keeper=self.keeper,
            sparse=set(names_noted(pipe, SPARSE_NOTE)),
            writing=self.writing[pipe.uid],
        )
        check_definition(queues, loader)
        with suppress(RejectedError):  # at the latest with the pipe
            queues.drop_collections(peers[0], keep=queues.names.collection(queues.digest))
        self.loaders[pipe.uid] = loader
        loader.start()

    def halt(self, site: Site) -> None:
        """A load that has begun to write goes on, so that its files are whole."""
        queues = QueueTables(sql=self.sql, site=site)
        self.end_loader(queues)
        queues.halt()

    def end_loader(self, queues: QueueTables) -> None:
        if loader := self.loaders.pop(queues.site.pipe.uid, None):
            loader.end()
        for peer in queues.present:
            statement = surveys.kill_queries(queues.names.prefix + READ)
            self.sql.run(queues.login, peer.address, statement)

    def remove(self, site: Site) -> bool:
        self.writing.pop(site.pipe.uid, None)
        if not QueueTables(sql=self.sql, site=site).remove_collections():
            return False
        if site.warehouse is not None and not site.warehouse.deleting:
            with self.keeper(site.warehouse) as keeper:
                keeper.delete_tree(tables.Names(site.pipe).keeper_folder)
        return True


def source_of(pipe: Pipe) -> BucketSource:
    assert isinstance(pipe.source, BucketSource)
    return pipe.source


def is_being_read(queues: QueueTables) -> bool:
    """A query outlives the controller that has sent it."""
    query = surveys.queries_query(queues.names.prefix)
    return any(queues.rows(peer, query) for peer in queues.present)


def notes_of(pipe: Pipe, loader: FileLoader) -> dict[str, str]:
    sparse, ignored = sorted(loader.sparse.copy()), loader.ignored
    notes = {TRACKED: "true", SPARSE_NOTE: json.dumps(sparse) if sparse else ""}
    notes |= {} if pipe.strict else {REQUIRED_NOTE: "true"}
    if ignored:
        notes |= ignored_note(pipe, [*noted_fields(pipe), *ignored])
        notes[IGNORED_FILES_NOTE] = json.dumps(ignored)
    return notes


def check_definition(queues: QueueTables, loader: FileLoader) -> None:
    """Refuses what would otherwise look like a fault of every file."""
    layout, session = queues.read_layout(), loader.session(queues.answering_replica(), READ)
    try:
        session.run(f"DESCRIBE ({loads.rows_query(layout, queues.digest, ())})", layout.settings)
        prepare_targets(session, layout.pipe)
    except RejectedError as error:
        if is_passing(str(error)):
            raise RejectedError(summary(str(error))) from error
        raise PipeRefusedError("DefinitionRefused", summary(str(error))) from error
