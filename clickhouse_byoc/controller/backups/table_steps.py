"""The steps of a restore into a running warehouse. Each returns the next state, and can be
repeated after a crash."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches
from functools import reduce

from clickhouse_byoc.contract.backup import TableFigures
from clickhouse_byoc.contract.table_restore import MAX_OBJECTS, Step, TableRestore
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.backups.interfaces import RefusedError
from clickhouse_byoc.controller.clickhouse.backups import LONG_STATEMENTS, SqlBackups, first_line
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.warehouses.backups import table_restore as plan
from clickhouse_byoc.warehouses.backups.inactive_objects import without_secrets
from clickhouse_byoc.warehouses.backups.manifest import DEFINITIONS, table_of
from clickhouse_byoc.warehouses.backups.statements import cancel
from clickhouse_byoc.warehouses.backups.table_statistics import figures
from clickhouse_byoc.warehouses.server.sharing_statements import drop_table, rename_table
from clickhouse_byoc.warehouses.server.statements import sync_database

ATTEMPTS = 3
RUNNING, RESTORED = "RESTORING", "RESTORED"


@dataclass(frozen=True, kw_only=True)
class Source:
    files: BackupFiles
    figures: Sequence[TableFigures]


@dataclass(frozen=True, kw_only=True)
class TableSteps:
    sql: Sql
    login: Login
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
        request, source = state.request, self.source()
        found = {each.table: each for each in self.definitions(state)}
        existing = self.existing_names(state)
        state = plan.with_plan(state, list(found.values()), existing)
        refuse_taken_names(state, state.tables, existing)
        if not state.tables and not state.views:
            raise RefusedError(f"nothing can be restored: {'; '.join(state.skipped[:5])}")
        self.drop_drafts(state, keep=plan.drafts_of(state).values())
        if not self.rows(plan.database_engine(request.new_database)):
            self.run(plan.create_database(request.new_database))
        settings = SqlBackups(self.sql).creation_settings(self.login, self.peer)
        for table, draft in plan.drafts_of(state).items():
            self.run(plan.hide_rows(request.new_database, draft))
            statement = plan.create_draft(found[table], request.new_database, draft)
            try:
                self.sql.run(self.login, self.peer.address, statement, settings)
            except RejectedError as error:
                why = first_line(without_secrets(str(error), found[table]))
                raise RefusedError(f"could not create {table}: {why}") from None
        total = sum(each.bytes for each in plan.figures_in(state, source.figures))
        following = Step.COPYING if state.tables else Step.VIEWS
        return replace(state, replica=self.peer.rid, total_bytes=total).at(following)

    def definitions(self, state: TableRestore) -> list[Definition]:
        request, files = state.request, self.source().files
        found = files.definitions(plan.definition_files(request))
        if len(found) > MAX_OBJECTS:
            raise RefusedError(f"{request.source} has more than {MAX_OBJECTS} tables and views")
        if found:
            return found
        keys = [table_of(each.name) for each in files.chain(DEFINITIONS)[0].files]
        names = {".".join(key) if request.table else key[0] for key in keys if key[0] != "system"}
        similar = get_close_matches(request.source, names, 1)
        kind = "table" if request.table else "tables in database"
        hint = "".join(f"; the most similar name is {name}" for name in similar)
        raise RefusedError(f"backup {request.backup} has no {kind} {request.source}{hint}")

    def existing_names(self, state: TableRestore) -> set[str]:
        database = state.request.new_database
        engines = [row["engine"] for row in self.rows(plan.database_engine(database))]
        if not engines:
            return set()
        if engines != ["Replicated"]:
            raise RefusedError(f"the database {database} is not shared by the replicas")
        self.run(sync_database(database))
        return {row["name"] for row in self.rows(plan.tables_in(database))}

    def copy(self, state: TableRestore) -> TableRestore:
        if self.peer.rid != state.replica:
            return retry(state, f"replica {state.replica} no longer serves")
        found = self.rows(plan.progress(plan.operation_id(state)))
        if not found and state.statement_sent:
            return retry(state, f"replica {state.replica} was restarted")
        if not found:
            files = self.source().files
            try:
                self.set_merges(state, stopped=True)
                self.run(plan.restore_rows(state, files.place.disk, files.path))
            except RejectedError as error:
                return retry(state, first_line(str(error)))
            return replace(state, statement_sent=True, message=f"on replica {state.replica}")
        state = replace(state, read_bytes=found[0]["bytes_read"])
        if found[0]["status"] == RUNNING:
            return state
        if found[0]["status"] != RESTORED:
            return retry(state, first_line(found[0]["error"]) or found[0]["status"])
        restored = {each.table: each for each in figures(self.rows(plan.draft_parts(state)))}
        if differing := plan.differences(state, self.source().figures, restored):
            return retry(state, "; ".join(differing[:5]))
        return replace(state, rows=sum(e.rows for e in restored.values())).at(Step.REPLICATING)

    def replicate(self, state: TableRestore) -> TableRestore:
        """A client of any replica must see all rows as soon as the table has its name."""
        if self.peer.rid != state.replica:
            return retry(state, f"replica {state.replica} no longer serves")
        database, drafts = state.request.new_database, plan.drafts_of(state).values()
        if missing := set(drafts) - self.existing_names(state):
            raise RefusedError(f"the draft {min(missing)} was dropped")
        for peer in self.serving:
            self.sql.run(self.login, peer.address, sync_database(database))
            for draft in drafts:
                self.sql.run(self.login, peer.address, plan.pull_log(database, draft))
            [row] = self.sql.rows(self.login, peer.address, plan.complete_drafts(state))
            if row["drafts"] < len(drafts):
                return state.at(Step.REPLICATING, f"replica {peer.rid} is fetching the rows")
        self.set_merges(state, stopped=False)
        return state.at(Step.RENAMING)

    def set_merges(self, state: TableRestore, *, stopped: bool) -> None:
        """Only for the steps that run on the recorded replica. Any other can take the next ones."""
        for draft in plan.drafts_of(state).values():
            self.run(plan.set_merges(state.request.new_database, draft, stopped=stopped))

    def rename(self, state: TableRestore) -> TableRestore:
        request, existing = state.request, self.existing_names(state)
        left = {t: draft for t, draft in plan.drafts_of(state).items() if draft in existing}
        done = [table for table in state.tables if table not in left]
        if lost := [table for table in done if request.new_name(table)[1] not in existing]:
            raise RefusedError(f"the draft of {lost[0]} was dropped")
        refuse_taken_names(state, list(left), existing, restored=done)
        for table, draft in left.items():
            self.run(rename_table(request.new_database, draft, request.new_name(table)[1]))
        self.drop_policies(state)
        return state.at(Step.VIEWS) if state.views else self.finish(state)

    def restore_views(self, state: TableRestore) -> TableRestore:
        """This is tried only once, because a materialized view takes new rows once it exists."""
        found = self.rows(plan.progress(plan.operation_id(state, of_views=True)))
        try:
            if not found and not state.statement_sent:
                files, names = self.source().files, [e.table for e in self.definitions(state)]
                statement = plan.restore_views(state, names, files.place.disk, files.path)
                settings = SqlBackups(self.sql).creation_settings(self.login, self.peer)
                self.sql.run(self.login, self.peer.address, statement, settings)
                return replace(
                    state, replica=self.peer.rid, statement_sent=True, message="creating them"
                )
        except (RejectedError, RefusedError) as error:
            found = [{"status": "", "error": str(error)}]
        row = found[0] if found else {"status": "", "error": "the replica was restarted"}
        if row["status"] in (RUNNING, RESTORED):
            return self.finish(state) if row["status"] == RESTORED else state
        why = reduce(without_secrets, self.definitions(state), row["error"])
        whole = "the tables were restored, but " if state.tables else ""
        raise RefusedError(
            f"{whole}{', '.join(state.views[:10])} may be missing or lack rows: {first_line(why)}"
        )

    def finish(self, state: TableRestore) -> TableRestore:
        for peer in self.serving:
            self.sql.run(self.login, peer.address, sync_database(state.request.new_database))
        return state.at(Step.DONE)

    def clean_up(self, state: TableRestore) -> TableRestore:
        self.run(cancel(plan.operation_id(state)))
        self.drop_drafts(state)
        self.drop_policies(state)
        return state.at(Step.FAILED, state.message)

    def drop_drafts(self, state: TableRestore, keep: Iterable[str] = ()) -> None:
        """Drops only the tables with the ID of this request. The backup still has their rows."""
        database, prefix = state.request.new_database, plan.request_prefix(state.request)
        if [row["engine"] for row in self.rows(plan.database_engine(database))] == ["Replicated"]:
            for name in sorted(self.existing_names(state) - set(keep)):
                if name.startswith(prefix):
                    self.run(drop_table(database, name))

    def drop_policies(self, state: TableRestore) -> None:
        for row in self.rows(plan.draft_policies(state.request)):
            self.run(plan.drop_policy(**row))

    def rows(self, statement: str) -> list[Row]:
        return self.sql.rows(self.login, self.peer.address, statement)

    def run(self, statement: str) -> None:
        self.sql.run(self.login, self.peer.address, statement, LONG_STATEMENTS)


def retry(state: TableRestore, why: str) -> TableRestore:
    """The next attempt has new drafts."""
    if state.attempt >= ATTEMPTS:
        raise RefusedError(f"{ATTEMPTS} attempts failed, the last because {why}")
    again = replace(state, attempt=state.attempt + 1, read_bytes=0)
    return again.at(Step.PREPARING, f"attempt {state.attempt} failed: {why}")


def refuse_taken_names(
    state: TableRestore, tables: Sequence[str], existing: set[str], restored: Sequence[str] = ()
) -> None:
    names = (state.request.new_name(table) for table in tables)
    if taken := [".".join(name) for name in names if name[1] in existing]:
        partly = f"; only {', '.join(restored)} were restored" if restored else ""
        more = f" and {len(taken) - 1} more" if taken[1:] else ""
        raise RefusedError(
            f"the warehouse already has {taken[0]}{more}, so restore under another name{partly}"
        )
