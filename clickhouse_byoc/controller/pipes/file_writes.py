"""Writes checked files into the table and its views, once: see decision 0183."""

import uuid
from dataclasses import dataclass

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError
from clickhouse_byoc.controller.pipes.file_checks import Checked, unchanged_files
from clickhouse_byoc.controller.pipes.ledger import Ledger
from clickhouse_byoc.controller.pipes.session import Session
from clickhouse_byoc.controller.pipes.source import PipeRefusedError
from clickhouse_byoc.warehouses.pipes import loads, targets
from clickhouse_byoc.warehouses.pipes.failures import MAY_BE_LOADED
from clickhouse_byoc.warehouses.pipes.field_notes import CONVERTED_NOTE, LONG_NOTE, SPARSE_NOTE
from clickhouse_byoc.warehouses.pipes.fields import Layout
from clickhouse_byoc.warehouses.pipes.formats import Settings
from clickhouse_byoc.warehouses.pipes.loads import Load
from clickhouse_byoc.warehouses.pipes.tables import Names

NOTES = (CONVERTED_NOTE, LONG_NOTE, SPARSE_NOTE)
GONE = f"the file was changed or deleted before its load could be completed. {MAY_BE_LOADED}"
FORGOTTEN = (
    "its load was interrupted for longer than the deduplication window of a table. " + MAY_BE_LOADED
)


class InsertError(ClusterError):
    """The table or a view has refused rows of a load."""


@dataclass(frozen=True, kw_only=True)
class FileWriter:
    session: Session
    ledger: Ledger
    digest: str

    def plan(self, checked: Checked) -> Load:
        pipe = checked.layout.pipe
        blocks: Settings = {}
        if not checked.is_staged:
            query = f"SELECT 1 FROM system.settings WHERE name = '{loads.EXACT_BLOCKS}'"  # noqa: S608
            can_cut = bool(self.session.rows(query))
            blocks = loads.streamed_blocks(checked.rows, checked.size, can_cut=can_cut)
        return Load(
            token=uuid.uuid4().hex,
            files=checked.files,
            blocks=blocks,
            notes={name: pipe.status.notes.get(name, "[]") for name in NOTES},
            format_options=dict(pipe.format_options),
            hash_folders=self.ledger.existing(prepare_targets(self.session, pipe)),
        )

    def write(self, load: Load, checked: Checked) -> None:
        """Makes the first attempt. A file that has just changed fails before its first row, or has
        no rows, so it can wait for the next check."""
        self.ledger.claim(load)
        try:
            written = self.insert(load, checked.layout)
        except InsertError as error:
            if f"Exception: {loads.CHANGED}" not in str(error):
                raise
            self.ledger.withdraw(load, load.files)
            return
        if checked.rows and not written:
            self.ledger.withdraw(load, load.files)
        else:
            self.ledger.finish(load)

    def repeat(self, load: Load, layout: Layout) -> None:
        """Completes a load of which any part may have been written."""
        prepare_targets(self.session, layout.pipe)
        if not self.ledger.is_remembered(load):
            self.ledger.withdraw(load, load.files, FORGOTTEN)
            return
        same = unchanged_files(self.session, layout, self.digest, load.files)
        if changed := [each for each in load.files if each not in same]:
            load = self.ledger.withdraw(load, changed, GONE)
        if load.files:
            self.insert(load, layout, restage=True)
            self.ledger.finish(load)

    def insert(self, load: Load, layout: Layout, *, restage: bool = False) -> int:
        rows = loads.rows_query(layout, self.digest, load.files) if load.blocks else ""
        statement = loads.insert_statement(layout, Names(layout.pipe).destination, rows)
        settings = loads.format_of(layout)
        try:
            if restage and not load.blocks:
                stage = loads.create_stage(layout, self.digest, load.files)
                self.session.run(stage, settings)
            return self.session.run(statement, {**settings, **load.settings})[0]
        except RejectedError as error:
            raise InsertError(str(error)) from error


def prepare_targets(session: Session, pipe: Pipe) -> list[str]:
    """Gives a deduplication window to each table that gets rows of the pipe. Returns the folders of
    their hashes in Keeper."""
    found = targets.find_targets(session.rows, pipe.destination)
    if obstacle := targets.find_obstacle(session.rows, found):
        raise PipeRefusedError("NoDeduplication", obstacle)
    replicated = [key for key, table in found.items() if targets.is_replicated(table)]
    for key in replicated:
        if statement := targets.widening_statement(found[key]):
            session.run(statement)
    rows = session.rows(targets.keeper_paths_query(replicated)) if replicated else []
    return [f"{row['zookeeper_path']}/{name}" for row in rows for name in targets.HASH_FOLDERS]
