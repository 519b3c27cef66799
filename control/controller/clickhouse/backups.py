"""Run backups and restores with SQL on one replica."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import timedelta

from control.controller.clickhouse.sql_client import Row, Sql, SqlError
from control.controller.cluster import ClusterError, Login, Peer
from control.warehouses.backups import statements as backup_statements
from control.warehouses.backups.backup import Backup, Place, TableFigures
from control.warehouses.backups.decision import OnReplica, Progress
from control.warehouses.backups.restore import OperationState, Restore, RestoreStage
from control.warehouses.backups.table_statistics import PartName, figures
from control.warehouses.server import statements

MOST_PARTS = 100_000
"""Above this number, parts are not listed individually, and backups have no table statistics."""
LONGEST_ERROR = 500

OF_BACKUP = {
    "CREATING_BACKUP": OnReplica.WRITING,
    "BACKUP_CREATED": OnReplica.CREATED,
}
OF_RESTORE = {"RESTORING": OperationState.RUNNING, "RESTORED": OperationState.DONE}


class SqlBackups:
    def __init__(self, sql: Sql) -> None:
        self.sql = sql

    def databases(self, login: Login, peer: Peer) -> tuple[list[str], list[str]]:
        rows = self.sql.rows(login, peer.address, backup_statements.DATABASES)
        shared = [row["name"] for row in rows if row["replicated"]]
        return shared, [row["name"] for row in rows if not row["replicated"]]

    def send(self, login: Login, peer: Peer, backup: Backup, base_path: str) -> None:
        names = (*backup.databases, *backup.local_databases)
        disk = place_of(backup.name, backup.place).disk
        statement = backup_statements.backup(names, disk, backup.path, backup.id, base_path)
        self.sql.run(login, peer.address, statement)

    def progress(self, login: Login, peer: Peer, identity: str) -> Progress:
        try:
            rows = self.sql.rows(login, peer.address, backup_statements.operation(identity))
        except SqlError:
            return Progress(state=OnReplica.SILENT)
        if not rows:
            return Progress(state=OnReplica.UNKNOWN)
        row = rows[0]
        return Progress(
            state=OF_BACKUP.get(row["status"], OnReplica.FAILED),
            error=first_line(row["error"]) or row["status"],
            files_written=row["written"],
            files=row["files"],
            size_bytes=row["size"],
            total_bytes=row["total"],
        )

    def lagging(
        self, login: Login, peer: Peer, databases: Sequence[str], age: timedelta
    ) -> tuple[str, ...]:
        if not databases:
            return ()
        asked = backup_statements.lagging(databases, int(age.total_seconds()))
        return tuple(row["name"] for row in self.sql.rows(login, peer.address, asked))

    def cancel(self, login: Login, peer: Peer, identity: str) -> None:
        self.sql.run(login, peer.address, backup_statements.cancel(identity))

    def figures(
        self, login: Login, peer: Peer, databases: Sequence[str], wanted: set[PartName] | None
    ) -> Sequence[TableFigures] | None:
        if not databases:
            return []
        counted = self.sql.rows(login, peer.address, backup_statements.count_parts(databases))
        if counted[0]["parts"] > MOST_PARTS:
            return None
        asked = backup_statements.parts(databases, active_only=wanted is None)
        return figures(self.sql.rows(login, peer.address, asked), wanted)

    def prepare(self, login: Login, peers: Iterable[Peer], databases: Mapping[str, str]) -> None:
        """Create the databases on all serving replicas, each with its own UUID."""
        for peer in peers:
            for name, identity in databases.items():
                path = statements.keeper_path(name)
                statement = statements.create_database(name, identity, path)
                self.sql.run(login, peer.address, statement)

    def hold(self, login: Login, peers: Iterable[Peer], *, held: bool) -> None:
        for peer in peers:
            for statement in backup_statements.HOLD if held else backup_statements.LET_GO:
                self.sql.run(login, peer.address, statement)

    def empty_refreshed(self, login: Login, peer: Peer, restore: Restore) -> None:
        """Refreshable views run as soon as their tables exist, but data can only be restored into
        empty tables."""
        names = (*restore.databases, *restore.local_databases)
        asked = backup_statements.refreshing_views(names)
        for view in self.sql.rows(login, peer.address, asked):
            self.sql.run(login, peer.address, backup_statements.emptied(**view))

    def send_restore(self, login: Login, peer: Peer, restore: Restore) -> None:
        only_structure = restore.stage is RestoreStage.STRUCTURE
        render = (
            backup_statements.restore_structure
            if only_structure
            else backup_statements.restore_data
        )
        names = (*restore.databases, *restore.local_databases)
        disk = place_of(restore.backup, restore.place).disk
        self.sql.run(login, peer.address, render(names, disk, restore.path, restore.id))

    def behind(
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

    def restoring(self, login: Login, peer: Peer, identity: str) -> tuple[OperationState, str]:
        try:
            rows = self.sql.rows(login, peer.address, backup_statements.operation(identity))
        except SqlError as error:
            return OperationState.SILENT, str(error)
        if not rows:
            return OperationState.UNKNOWN, ""
        state = OF_RESTORE.get(rows[0]["status"], OperationState.FAILED)
        return state, first_line(rows[0]["error"])


def filled_tables(rows: Iterable[Row]) -> set[tuple[str, str]]:
    return {(row["database"], row["table"]) for row in rows if row["parts"]}


def place_of(name: str, place: Place | None) -> Place:
    if place is None:
        raise ClusterError(f"the location of {name} is not known")
    return place


def first_line(error: str) -> str:
    """Without the stack trace."""
    return error.partition(", Stack trace")[0].partition("\n")[0][:LONGEST_ERROR]
