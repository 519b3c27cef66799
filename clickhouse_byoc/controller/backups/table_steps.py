"""The steps of a restore into a running warehouse. Each returns the next state, and can be
repeated after a crash.

A round takes some tables through drafts to their names, and then creates views. Most restores have
one round. More follow for tables that depend on other objects, and to find a table that fails.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches
from functools import cached_property

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.contract.backup import TableFigures
from clickhouse_byoc.contract.table_restore import MAX_OBJECTS, Step, TableRestore
from clickhouse_byoc.controller.backups.copy_protection import CopyProtection
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.backups.interfaces import RefusedError
from clickhouse_byoc.controller.backups.packed_parts import newest_versions
from clickhouse_byoc.controller.backups.view_binding import bind_views
from clickhouse_byoc.controller.clickhouse.creation import Creator, DefinitionError
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.warehouses.backups import table_plan as plan
from clickhouse_byoc.warehouses.backups import table_restore as statements
from clickhouse_byoc.warehouses.backups.isolation import MATERIALIZED_VIEW
from clickhouse_byoc.warehouses.backups.manifest import DEFINITIONS, table_of
from clickhouse_byoc.warehouses.backups.statements import cancel
from clickhouse_byoc.warehouses.backups.table_statistics import figures
from clickhouse_byoc.warehouses.server.creation import LONG_STATEMENTS, describe_error
from clickhouse_byoc.warehouses.server.sharing_statements import drop_table, rename_table
from clickhouse_byoc.warehouses.server.statements import UNCHECKED_DROP, sync_database

ATTEMPTS = 3
RUNNING, RESTORED = "RESTORING", "RESTORED"


@dataclass(frozen=True, kw_only=True)
class Source:
    files: BackupFiles
    figures: Sequence[TableFigures]
    not_included: Sequence[str]


@dataclass(frozen=True, kw_only=True)
class TableSteps:
    sql: Sql
    login: Login
    warehouse: str
    peer: Peer
    """The replica that reads the backup, if it is still there."""
    serving: Sequence[Peer]
    """The serving replicas of all services."""
    source: Callable[[], Source]
    """Raises RefusedError if the backup cannot be used."""

    def take(self, state: TableRestore) -> TableRestore:
        """Raises RefusedError if the restore cannot succeed."""
        return {
            Step.PREPARING: self.prepare,
            Step.COPYING: self.copy,
            Step.REPLICATING: self.replicate,
            Step.RENAMING: self.rename,
            Step.VIEWS: self.restore_views,
            Step.CLEANING_UP: self.clean_up,
        }[state.step](state)

    def prepare(self, state: TableRestore) -> TableRestore:
        request, found = state.request, self.definitions(state)
        existing = self.existing_names(state)
        if not state.finished:
            state = plan.with_plan(state, found.values(), existing)
            if not state.tables and not state.views:
                raise RefusedError(f"nothing can be restored: {'; '.join(state.skipped[:5])}")
            warnings = plan.warnings_for(state, found)
            warnings += (*plan.describe_not_included(request, self.source().not_included),)
            total = sum(each.bytes for each in statements.figures_in(state, self.source().figures))
            state = replace(state, warnings=warnings, total_bytes=total)
            refuse_taken_names(state, state.tables, existing)
            copies = plan.copies_of(state, (*state.tables, *state.views))
            state = self.protection.with_warnings(state, copies)
        refuse_taken_names(state, [t for t in state.tables if t not in state.finished], existing)
        state = replace(plan.with_round(state, found), replica=self.peer.rid)
        self.drop_drafts(state, keep=statements.drafts_of(state).values())
        if not self.rows(statements.database_engine(request.new_database)):
            self.run(statements.create_database(request.new_database))
        for table, draft in statements.drafts_of(state).items():
            self.run(statements.hide_rows(request.new_database, draft))
            state = self.create(state, found, table, draft)
        return state.at(Step.COPYING if statements.drafts_of(state) else Step.RENAMING)

    def definitions(self, state: TableRestore) -> dict[str, Definition]:
        request, files = state.request, self.source().files
        found = files.definitions(statements.definition_files(request))
        if len(found) > MAX_OBJECTS:
            raise RefusedError(f"{request.source} has more than {MAX_OBJECTS} tables and views")
        if found:
            return plan.selected(request, found)
        keys = [table_of(each.name) for each in files.manifest(DEFINITIONS).files]
        names = {".".join(key) if request.table else key[0] for key in keys if key[0] != "system"}
        similar = get_close_matches(request.source, names, 1)
        kind = "table" if request.table else "tables in database"
        hint = "".join(f"; the most similar name is {name}" for name in similar)
        raise RefusedError(f"backup {request.backup} has no {kind} {request.source}{hint}")

    def existing_names(self, state: TableRestore) -> set[str]:
        database = state.request.new_database
        engines = [row["engine"] for row in self.rows(statements.database_engine(database))]
        if not engines:
            return set()
        if engines != ["Replicated"]:
            raise RefusedError(f"the database {database} is not shared by the replicas")
        self.run(sync_database(database))
        return {row["name"] for row in self.rows(statements.tables_in(database))}

    @cached_property
    def creator(self) -> Creator:
        return Creator(sql=self.sql, login=self.login, peer=self.peer)

    @cached_property
    def protection(self) -> CopyProtection:
        files = self.source().files
        return CopyProtection(
            sql=self.sql, login=self.login, peer=self.peer, serving=self.serving, files=files
        )

    def create(
        self, state: TableRestore, found: dict[str, Definition], table: str, name: str
    ) -> TableRestore:
        """An object that the server refuses fails alone."""
        request, each = state.request, found[table]
        forms = statements.creations(request, found, table, name, self.source().files.stored)
        try:
            used = self.creator.run_first(replace(each, database=request.new_database), forms)
        except DefinitionError as error:
            way = plan.describe_rows_option(state, self.warehouse, each)
            return state.without(each.table, f"it cannot be created ({error}){way}")
        if request.rows_only and used:
            lost = (
                f"{each.table} has no defaults, so a column that was added after a row was inserted"
                " may be empty in that row"
            )
            return replace(state, warnings=(*state.warnings, lost))
        return state

    def copy(self, state: TableRestore) -> TableRestore:
        if self.peer.rid != state.replica:
            return retry(state, f"replica {state.replica} no longer serves")
        found = self.rows(statements.progress(statements.operation_id(state)))
        if not found and state.statement_sent:
            return retry(state, f"replica {state.replica} was restarted")
        if not found:
            stored = self.source().files.stored
            try:
                self.raise_versions(state, statements.drafts_of(state))
            except (StoreError, RejectedError) as error:
                return self.narrow(state, describe_error(str(error)))
            try:
                self.set_merges(state, stopped=True)
                self.run(statements.restore_rows(state, stored))
            except RejectedError as error:
                return retry(state, describe_error(str(error)))
            return replace(state, statement_sent=True, message=f"on replica {state.replica}")
        state = replace(state, read_bytes=found[0]["bytes_read"])
        if found[0]["status"] == RUNNING:
            return state
        if found[0]["status"] != RESTORED:
            return self.narrow(state, describe_error(found[0]["error"]) or found[0]["status"])
        if differing := statements.differences(state, self.source().figures, self.figures(state)):
            return self.narrow(state, "; ".join(differing[:5]))
        return state.at(Step.REPLICATING)

    def raise_versions(self, state: TableRestore, names: Mapping[str, str]) -> None:
        """`names` has the present name of each table of the backup that is about to get rows."""
        request = state.request
        keys = {(request.database, table) for table in names}
        versions = newest_versions(self.source().files, keys.__contains__)
        self.creator.raise_versions(
            {(request.new_database, names[table]): at for (_, table), at in versions.items()}
        )

    def figures(self, state: TableRestore) -> dict[str, TableFigures]:
        return {each.table: each for each in figures(self.rows(statements.draft_parts(state)))}

    def narrow(self, state: TableRestore, why: str) -> TableRestore:
        """Halves the tables of a round that has failed again, until one fails alone."""
        tables = list(statements.drafts_of(state))
        if len(tables) > 1 and (state.failures or state.batch):
            return replace(state, batch=len(tables) // 2).in_next_round()
        if len(tables) > 1 or state.failures + 1 < ATTEMPTS:
            return retry(state, why)
        lost = f"its rows could not be read in {ATTEMPTS} attempts ({why}). Try another backup"
        return self.end_round(state.without(tables[0], lost))

    def replicate(self, state: TableRestore) -> TableRestore:
        """A client of any replica must see all rows as soon as the table has its name."""
        if self.peer.rid != state.replica:
            return retry(state, f"replica {state.replica} no longer serves")
        database, drafts = state.request.new_database, statements.drafts_of(state).values()
        if missing := set(drafts) - self.existing_names(state):
            raise RefusedError(f"the draft {min(missing)} was dropped")
        for peer in self.serving:
            self.sql.run(self.login, peer.address, sync_database(database))
            for draft in drafts:
                self.sql.run(self.login, peer.address, statements.pull_log(database, draft))
            [row] = self.sql.rows(self.login, peer.address, statements.complete_drafts(state))
            if row["drafts"] < len(drafts):
                return state.at(Step.REPLICATING, f"replica {peer.rid} is fetching the rows")
        rows = sum(each.rows for each in self.figures(state).values())
        self.set_merges(state, stopped=False)
        return replace(state, rows=state.rows + rows).at(Step.RENAMING)

    def set_merges(self, state: TableRestore, *, stopped: bool) -> None:
        """Only for the steps that run on the recorded replica. Any other can take the next ones."""
        for draft in statements.drafts_of(state).values():
            self.run(statements.set_merges(state.request.new_database, draft, stopped=stopped))

    def rename(self, state: TableRestore) -> TableRestore:
        request, existing = state.request, self.existing_names(state)
        drafts = statements.drafts_of(state)
        left = {table: draft for table, draft in drafts.items() if draft in existing}
        done = [table for table in drafts if table not in left]
        if lost := [table for table in done if request.new_name(table)[1] not in existing]:
            raise RefusedError(f"the draft of {lost[0]} was dropped")
        refuse_taken_names(state, list(left), existing, restored=done)
        views = [v for v in state.in_round(state.views) if request.new_name(v)[1] not in existing]
        self.protection.protect(plan.copies_of(state, (*left, *views)))
        for table, draft in left.items():
            self.run(rename_table(request.new_database, draft, request.new_name(table)[1]))
        self.drop_policies(state)
        for view in state.in_round(state.views):
            if request.new_name(view)[1] in existing:
                state = state.without(view, "its name was taken during the restore")
        state = replace(state, finished=(*state.finished, *drafts), replica=self.peer.rid)
        return state.at(Step.VIEWS) if state.in_round(state.views) else self.end_round(state)

    def restore_views(self, state: TableRestore) -> TableRestore:
        operations = {row["id"]: row for row in self.rows(statements.view_operations(state))}
        if any(row["status"] == RUNNING for row in operations.values()):
            return state
        found, wanted = self.definitions(state), set(state.in_round(state.views))
        with_rows = self.source().files.tables_with_files() if wanted else set()
        for each in (each for name, each in found.items() if name in wanted):
            database, written = plan.written_table(each) or ("", "")
            if database == each.database and state.lacks(written):
                state = state.without(each.table, f"it would write to {written}, which is missing")
                continue
            state = self.create(state, found, each.table, state.request.new_name(each.table)[1])
            if each.kind == MATERIALIZED_VIEW and not each.target and not state.lacks(each.table):
                self.protect_inner_table(each, state.request.new_name(each.table))
            if each.key in with_rows and not state.lacks(each.table):
                state = self.fill(state, each, operations)
        made = state.in_round(state.views)
        names = {n: state.request.new_name(n) for n in made if found[n].key in with_rows}
        copies = (replace(found[n], database=new[0], table=new[1]) for n, new in names.items())
        warnings = (*state.warnings, *plan.describe_unreplicated(copies, state.replica))
        return self.end_round(replace(state, finished=(*state.finished, *made), warnings=warnings))

    def protect_inner_table(self, view: Definition, copy: tuple[str, str]) -> None:
        """It can be read under its own name, which is known only now. It has no rows yet."""
        original = (view.database, statements.INNER + view.uuid)
        for row in self.rows(statements.inner_table(*copy)):
            self.protection.protect({original: (copy[0], row["stored_as"])})

    def fill(self, state: TableRestore, each: Definition, known: dict[str, Row]) -> TableRestore:
        """The server refuses to restore into a table with rows, so nothing arrives twice. It only
        knows its own rows, so no other replica tries it again."""
        earlier, error = known.get(statements.view_operation_id(state, each.table)), ""
        if earlier is not None:
            error = "" if earlier["status"] == RESTORED else earlier["error"] or earlier["status"]
        elif self.peer.rid != state.replica:
            error = f"replica {state.replica} no longer serves"
        else:
            try:
                self.raise_versions(state, {each.table: state.request.new_name(each.table)[1]})
                self.run(
                    statements.restore_view_rows(state, each.table, self.source().files.stored)
                )
            except (StoreError, RejectedError) as refusal:
                error = str(refusal)
        if not error:
            return state
        way = plan.describe_rows_option(state, self.warehouse, each)
        return state.without(each.table, f"it may lack its rows ({describe_error(error)}){way}")

    def end_round(self, state: TableRestore) -> TableRestore:
        state = bind_views(self.sql, self.login, self.peer, self.serving, state)
        if {*state.tables, *state.views} - set(state.finished):
            return replace(state, failures=0, batch=2 * state.batch).in_next_round()
        for peer in self.serving:
            self.sql.run(self.login, peer.address, sync_database(state.request.new_database))
        if not state.missing:
            return state.at(Step.DONE)
        names = plan.some(each.name for each in state.missing)
        if len(state.finished) == 1:
            return state.at(Step.CLEANING_UP, state.missing[0].reason)
        rest = ", and the rest was restored" * (len(state.finished) > len(state.missing))
        return state.at(Step.CLEANING_UP, f"these objects are missing or not whole: {names}{rest}")

    def clean_up(self, state: TableRestore) -> TableRestore:
        self.run(cancel(statements.operation_id(state)))
        self.drop_drafts(state)
        self.drop_policies(state)
        return state.at(Step.FAILED, state.message)

    def drop_drafts(self, state: TableRestore, keep: Iterable[str] = ()) -> None:
        """Drops only the tables with the ID of this request. The backup still has their rows."""
        database, prefix = state.request.new_database, statements.request_prefix(state.request)
        engines = [row["engine"] for row in self.rows(statements.database_engine(database))]
        if engines == ["Replicated"]:
            for name in sorted(self.existing_names(state) - set(keep)):
                if name.startswith(prefix):
                    self.sql.run(
                        self.login, self.peer.address, drop_table(database, name), UNCHECKED_DROP
                    )

    def drop_policies(self, state: TableRestore) -> None:
        for row in self.rows(statements.draft_policies(state.request)):
            self.run(statements.drop_policy(**row))

    def rows(self, statement: str) -> list[Row]:
        return self.sql.rows(self.login, self.peer.address, statement)

    def run(self, statement: str) -> None:
        self.sql.run(self.login, self.peer.address, statement, LONG_STATEMENTS)


def retry(state: TableRestore, why: str) -> TableRestore:
    """The next attempt has new drafts."""
    failures = state.failures + 1
    if failures >= ATTEMPTS:
        raise RefusedError(f"{ATTEMPTS} attempts failed, the last because {why}")
    return replace(state, failures=failures).in_next_round(f"attempt {failures} failed: {why}")


def refuse_taken_names(
    state: TableRestore, tables: Sequence[str], existing: set[str], restored: Sequence[str] = ()
) -> None:
    names = (state.request.new_name(table) for table in tables)
    if taken := [".".join(name) for name in names if name[1] in existing]:
        partly = f"; {plan.some(restored)} were restored" if restored else ""
        more = f" and {len(taken) - 1} more" if taken[1:] else ""
        raise RefusedError(
            f"the warehouse already has {taken[0]}{more}, so restore under another name{partly}"
        )
