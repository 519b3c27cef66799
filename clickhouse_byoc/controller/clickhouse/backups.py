"""Run backups and restores with SQL on one replica."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from datetime import timedelta

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup import Backup, TableFigures
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.restore import Restore, RestoreStage
from clickhouse_byoc.controller.backups.interfaces import Content, Refusals, RefusedError
from clickhouse_byoc.controller.clickhouse.creation import Creator, DefinitionError
from clickhouse_byoc.controller.clickhouse.databases.comparing import tables_of_databases
from clickhouse_byoc.controller.clickhouse.restrictions import unrestricted_view
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.sql.references import Key
from clickhouse_byoc.warehouses.backups import altered_views, completeness, inactive_objects, trial
from clickhouse_byoc.warehouses.backups import statements as backup_statements
from clickhouse_byoc.warehouses.backups.completeness import KeeperTable, LeftOut
from clickhouse_byoc.warehouses.backups.inactive_objects import Change
from clickhouse_byoc.warehouses.backups.isolation import Isolated
from clickhouse_byoc.warehouses.backups.restore import OperationState
from clickhouse_byoc.warehouses.backups.statements import Stored, Tables
from clickhouse_byoc.warehouses.backups.steps import OnReplica, Progress
from clickhouse_byoc.warehouses.backups.table_statistics import PartName, figures
from clickhouse_byoc.warehouses.server import statements
from clickhouse_byoc.warehouses.server.creation import create_all, in_dependency_order
from clickhouse_byoc.warehouses.server.stopped_databases import ListedTable

MAX_PARTS = 100_000
"""Above this number, parts are not listed individually, and backups have no table statistics."""
MAX_ERROR_CHARS = 500

BACKUP_STATES = {
    "CREATING_BACKUP": OnReplica.WRITING,
    "BACKUP_CREATED": OnReplica.CREATED,
}
RESTORE_STATES = {"RESTORING": OperationState.RUNNING, "RESTORED": OperationState.DONE}

KeeperReader = Callable[[str, Sequence[str]], list[list[ListedTable]]]


class SqlBackups:
    def __init__(self, sql: Sql, read_keeper: KeeperReader = tables_of_databases) -> None:
        self.sql, self.read_keeper = sql, read_keeper

    def databases(self, login: Login, peer: Peer) -> tuple[list[str], list[str]]:
        rows = self.all_rows(login, peer, backup_statements.DATABASES)
        shared = [row["name"] for row in rows if row["replicated"]]
        return shared, [row["name"] for row in rows if not row["replicated"]]

    def all_rows(self, login: Login, peer: Peer, statement: str) -> list[Row]:
        """Raises SqlError if a rule of the users may hide some."""
        with unrestricted_view(self.sql, login, peer.address):
            return self.sql.rows(login, peer.address, statement)

    def send(self, login: Login, peer: Peer, backup: Backup, base_path: str) -> None:
        disk = place_of(backup.name, backup.place).disk
        version = self.version(login, peer)
        statement = backup_statements.backup(
            backup.all_databases, disk, backup.path, backup.id, base_path, version
        )
        self.sql.run(login, peer.address, statement)

    def version(self, login: Login, peer: Peer) -> str:
        return str(self.sql.rows(login, peer.address, backup_statements.VERSION)[0]["version"])

    def progress(self, login: Login, peer: Peer, identity: str) -> Progress:
        try:
            rows = self.sql.rows(login, peer.address, backup_statements.operation(identity))
        except SqlError:  # the caller waits for a silent replica
            return Progress(state=OnReplica.SILENT)
        if not rows:
            return Progress(state=OnReplica.UNKNOWN)
        row = rows[0]
        return Progress(
            state=BACKUP_STATES.get(row["status"], OnReplica.FAILED),
            error=first_line(row["error"]) or row["status"],
            files_written=row["written"],
            files=row["files"],
            size_bytes=row["size"],
            total_bytes=row["total"],
        )

    def tables_behind(
        self, login: Login, peer: Peer, databases: Sequence[str], age: timedelta
    ) -> tuple[str, ...]:
        if not databases:
            return ()
        asked = backup_statements.lagging_tables(databases, int(age.total_seconds()))
        return tuple(row["name"] for row in self.sql.rows(login, peer.address, asked))

    def tables_being_changed(self, login: Login, peer: Peer, backup: Backup) -> tuple[str, ...]:
        names = backup.all_databases
        asked = completeness.changing_tables(names)
        if backup.sent:
            asked = completeness.changed_since_start(names, backup.id)
        rows = self.sql.rows(login, peer.address, asked)
        return tuple(f"{row['database']}.{row['table']}" for row in rows)

    def apply_patches(self, login: Login, peer: Peer, backup: Backup, age: timedelta) -> None:
        asked = completeness.to_patch(backup.all_databases, int(age.total_seconds()) + 1)
        for row in self.sql.rows(login, peer.address, asked):
            with suppress(RejectedError):  # the table keeps its patches, and the backup names it
                self.sql.run(login, peer.address, completeness.apply_patches(**row))

    def gather(self, login: Login, peers: Sequence[Peer], databases: Sequence[str]) -> LeftOut:
        missing: list[str] = []
        notes: list[str] = []
        for peer in peers:
            for row in self.sql.rows(login, peer.address, completeness.buffer_tables(databases)):
                try:
                    self.sql.run(login, peer.address, completeness.flush(**row))
                except SqlError:  # the backup names what it lacks
                    missing.append(f"the rows in the buffer {row['database']}.{row['table']}")
            missing += self.texts(login, peer, completeness.unsaved_data(databases))
            try:
                notes += self.texts(login, peer, completeness.unsaved_objects(databases))
            except SqlError:  # the backup gets a note
                notes.append(f"anything detached on replica {peer.rid}, which could not be listed")
        for peer in peers[1:]:
            asked = completeness.unreplicated_tables(databases)
            for row in self.sql.rows(login, peer.address, asked):
                text = f"the rows of {row['name']} that only replica {peer.rid} has"
                (notes if row["is_transient"] else missing).append(text)
        return LeftOut(missing=tuple(missing), notes=tuple(sorted(set(notes))))

    def stopped_databases(self, login: Login, peer: Peer) -> Sequence[str]:
        rows = self.all_rows(login, peer, statements.INACTIVE_DATABASES)
        return [row["cluster"] for row in rows]

    def listed_tables(
        self, login: Login, peer: Peer, keeper_address: str, backup: Backup
    ) -> Sequence[KeeperTable]:
        """The replica is asked before and after Keeper, so that a table which is being created or
        dropped does not look absent."""
        if not backup.databases:
            return []
        asked = completeness.present_tables(backup.databases, backup.id)
        present = self.all_rows(login, peer, asked)
        paths = self.sql.rows(login, peer.address, completeness.keeper_paths(backup.databases))
        listed = self.read_keeper(keeper_address, [row["path"] for row in paths])
        older = {row["id"]: bool(row["is_older"]) for row in present}
        if any(table.uuid not in older for tables in listed for table in tables):
            older |= {
                r["id"]: bool(r["is_older"]) for r in self.sql.rows(login, peer.address, asked)
            }
        return [
            KeeperTable(
                key=(row["database"], table.name),
                uuid=table.uuid,
                stores_rows=table.stores_rows,
                is_present=table.uuid in older,
                is_older=older.get(table.uuid, False),
            )
            for row, tables in zip(paths, listed, strict=True)
            for table in tables
        ]

    def altered_inner_tables(
        self, login: Login, peer: Peer, databases: Sequence[str]
    ) -> tuple[altered_views.InnerTables, Sequence[str]]:
        asked = altered_views.views_and_inner_tables(databases)
        return altered_views.select_altered(self.all_rows(login, peer, asked) if databases else ())

    def refused_definitions(
        self, login: Login, peer: Peer, definitions: Sequence[Definition], stored: Stored
    ) -> Refusals:
        return list(Creator(sql=self.sql, login=login, peer=peer).refused(definitions, stored))

    def texts(self, login: Login, peer: Peer, statement: str) -> list[str]:
        return [row["text"] for row in self.sql.rows(login, peer.address, statement)]

    def cancel(self, login: Login, peer: Peer, identity: str) -> None:
        self.sql.run(login, peer.address, backup_statements.cancel(identity))

    def figures(
        self, login: Login, peer: Peer, databases: Sequence[str], wanted: set[PartName] | None
    ) -> Sequence[TableFigures] | None:
        if not databases:
            return []
        counted = self.sql.rows(login, peer.address, backup_statements.count_parts(databases))
        if counted[0]["parts"] > MAX_PARTS:
            return None
        asked = backup_statements.parts(databases, active_only=wanted is None)
        return figures(self.sql.rows(login, peer.address, asked), wanted)

    def prepare(self, login: Login, peers: Iterable[Peer], databases: Mapping[str, str]) -> None:
        """Create the databases on all serving replicas, each with its own UUID."""
        for peer in peers:
            for name, identity in databases.items():
                path = statements.keeper_path(name)
                statement = statements.create_database(name, identity, path)
                with translate_rejections(f"could not create database {name}"):
                    self.sql.run(login, peer.address, statement)

    def hold(self, login: Login, peers: Iterable[Peer], *, held: bool) -> None:
        statement = backup_statements.HOLD if held else backup_statements.LET_GO
        for peer in peers:
            with translate_rejections(f"replica {peer.rid} refused {statement}"):
                self.sql.run(login, peer.address, statement)

    def create_rewritten(
        self, login: Login, peer: Peer, definitions: Sequence[Definition]
    ) -> Refusals:
        creator = Creator(sql=self.sql, login=login, peer=peer)

        def create(each: Definition) -> None:
            creator.run(each, inactive_objects.create_rewritten(each))

        try:
            refused = create_all(in_dependency_order(definitions), create, DefinitionError)
        except SqlError as error:
            raise RefusedError(str(error)) from None
        return [(each, str(error)) for each, error in refused.items()]

    def contents(self, login: Login, peer: Peer) -> Mapping[tuple[str, str], Content]:
        rows = self.all_rows(login, peer, backup_statements.CONTENTS)
        return {(row["database"], row["name"]): Content(row["rows"], row["parts"]) for row in rows}

    def raise_versions(self, login: Login, peer: Peer, wanted: Mapping[Key, int]) -> None:
        with translate_rejections("could not prepare a table for its parts"):
            Creator(sql=self.sql, login=login, peer=peer).raise_versions(wanted)

    def try_tables(self, login: Login, peer: Peer, patience: timedelta) -> Sequence[str] | None:
        creator = Creator(sql=self.sql, login=login, peer=peer)
        untried = self.all_rows(login, peer, trial.UNTRIED)
        accepted = 0
        for row in untried:
            with suppress(DefinitionError):  # by its definition, the original takes none either
                creator.run(Definition(**row, text=""), trial.mutate(**row))
                accepted += 1
        rows = self.all_rows(login, peer, trial.unfinished(patience))
        if accepted or not all(row["is_stuck"] for row in rows):
            return None
        return [trial.describe_stuck(row["name"], row["error"]) for row in rows]

    def send_restore(self, login: Login, peer: Peer, restore: Restore, without: Tables) -> None:
        stored = Stored(place_of(restore.backup, restore.place).disk, restore.path)
        statement = backup_statements.restore_data(without, stored, restore.id)
        if restore.stage is RestoreStage.STRUCTURE:
            statement = backup_statements.restore_structure(without, stored, restore.id)
        settings = Creator(sql=self.sql, login=login, peer=peer).settings
        try:
            self.sql.run(login, peer.address, statement, settings)
        except RejectedError as error:
            if self.restore_state(login, peer, restore.id)[0] is not OperationState.UNKNOWN:
                raise  # it may be running, and the next pass finds out
            raise RefusedError(first_line(str(error))) from error

    def activate(self, login: Login, peers: Sequence[Peer], isolated: Sequence[Isolated]) -> None:
        """A database that could not be shared exists on one replica only."""
        homes: dict[str, Peer] = {}
        paused: dict[str, tuple[str, str]] = {}
        for peer in peers:
            shared, local = self.databases(login, peer)
            homes = dict.fromkeys((*shared, *local), peer) | homes
            for row in self.sql.rows(login, peer.address, inactive_objects.PAUSED_VIEWS):
                paused.setdefault(row["mark"], (row["database"], row["name"]))
        creators = {peer: Creator(sql=self.sql, login=login, peer=peer) for peer in peers}
        for change in inactive_objects.activation(isolated, paused):
            apply_change(change, creators[homes.get(change.database, peers[0])])

    def replicas_behind(
        self, login: Login, peers: Iterable[Peer], databases: Sequence[str]
    ) -> tuple[str, ...]:
        asked = backup_statements.replication(databases)
        found = {peer.rid: self.sql.rows(login, peer.address, asked) for peer in peers}
        filled = set().union(*map(filled_tables, found.values()))
        return tuple(
            sorted(
                rid
                for rid, rows in found.items()
                if any(row["behind"] for row in rows) or filled - filled_tables(rows)
            )
        )

    def restore_state(self, login: Login, peer: Peer, identity: str) -> tuple[OperationState, str]:
        try:
            rows = self.sql.rows(login, peer.address, backup_statements.operation(identity))
        except SqlError as error:
            return OperationState.SILENT, str(error)
        if not rows:
            return OperationState.UNKNOWN, ""
        state = RESTORE_STATES.get(rows[0]["status"], OperationState.FAILED)
        return state, first_line(rows[0]["error"])


def apply_change(change: Change, creator: Creator) -> None:
    """A statement may also time out for good, for example if a broker does not answer."""
    try:
        for statement in change.statements:
            creator.run(change.definition, statement, {"database": change.database})
    except DefinitionError as error:
        raise RefusedError(f"could not create {change.definition.name}: {error}") from None
    except SqlError as error:
        raise RefusedError(str(error)) from None


@contextmanager
def translate_rejections(doing: str) -> Iterator[None]:
    try:
        yield
    except RejectedError as error:
        raise RefusedError(f"{doing}: {first_line(str(error))}") from error


def filled_tables(rows: Iterable[Row]) -> set[tuple[str, str]]:
    return {(row["database"], row["table"]) for row in rows if row["parts"]}


def place_of(name: str, place: Place | None) -> Place:
    if place is None:
        raise ClusterError(f"the location of {name} is not known")
    return place


def first_line(error: str) -> str:
    """Returns the first line of an error, without the stack trace."""
    return error.partition(", Stack trace")[0].partition("\n")[0][:MAX_ERROR_CHARS]
