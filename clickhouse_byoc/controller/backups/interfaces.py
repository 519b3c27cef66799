"""Interfaces for backups and restores, in addition to the cluster itself."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import NamedTuple, Protocol

from clickhouse_byoc.clouds.object_store import ObjectStore
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup import Backup, TableFigures
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.restore import Restore
from clickhouse_byoc.controller.backups.copies import BackupCopy
from clickhouse_byoc.controller.backups.metrics import BackupMetrics
from clickhouse_byoc.controller.cluster import Key, Login, Peer
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.sql.references import Key as TableKey
from clickhouse_byoc.warehouses.backups.altered_views import InnerTables
from clickhouse_byoc.warehouses.backups.completeness import KeeperTable, LeftOut
from clickhouse_byoc.warehouses.backups.isolation import Isolated
from clickhouse_byoc.warehouses.backups.limits import BackupLimits
from clickhouse_byoc.warehouses.backups.restore import OperationState
from clickhouse_byoc.warehouses.backups.statements import Stored, Tables
from clickhouse_byoc.warehouses.backups.steps import Progress, Sleeping
from clickhouse_byoc.warehouses.backups.table_statistics import PartName

Refusals = Sequence[tuple[Definition, str]]
"""Definitions that a server does not accept, with its reasons."""


class Content(NamedTuple):
    rows: int
    parts: int


class BackupObjects(Protocol):
    """Backup objects in the Kubernetes API."""

    def backups(self, namespace: str) -> Sequence[Backup]: ...

    def backups_of(self, warehouse: Key) -> Sequence[Backup]: ...

    def create(self, warehouse: str, namespace: str, due: datetime) -> None: ...

    def create_last(self, primary: Service) -> None: ...

    def create_found(self, backup: Backup) -> Backup:
        """Creates the object of a backup in the bucket, or completes one that has no status."""
        ...

    def warehouses(self, namespace: str) -> Sequence[Warehouse]: ...

    def report(self, backup: Backup) -> None: ...

    def set_finalizer(self, backup: Backup, *, present: bool) -> None: ...

    def request_wake(self, namespace: str, primary: Sleeping) -> None: ...

    def release_recorded(self, backup: Backup) -> None:
        """Removes the finalizer, unless someone has just made a request about its files."""
        ...

    def delete(self, backup: Backup) -> None:
        """Deletes the backup together with its files."""
        ...

    def announce(self, backup: Backup, reason: str, message: str, *, warning: bool) -> None: ...

    def backups_in_use(self, namespace: str) -> Collection[str]:
        """Backups that a running restore reads."""
        ...

    def secret(self, namespace: str, name: str) -> Mapping[str, str]: ...

    def role_secret(self, namespace: str, role_arn: str) -> Mapping[str, str]:
        """Returns the external ID of a role, and generates it if there is none."""
        ...

    def isolated_objects(self, warehouse: Warehouse) -> Sequence[Isolated] | None:
        """The objects that its restore treats separately; None if they are not recorded."""
        ...

    def record_isolated(self, warehouse: Warehouse, isolated: Sequence[Isolated]) -> None: ...


class BackupSql(Protocol):
    """SQL operations on replicas for backups."""

    def databases(self, login: Login, peer: Peer) -> tuple[list[str], list[str]]:
        """Replicated databases, and those that exist only on this replica."""
        ...

    def send(self, login: Login, peer: Peer, backup: Backup, base_path: str) -> None: ...

    def progress(self, login: Login, peer: Peer, identity: str) -> Progress: ...

    def tables_behind(
        self, login: Login, peer: Peer, databases: Sequence[str], age: timedelta
    ) -> tuple[str, ...]:
        """Tables in which the replica may lack rows that are at least this old."""
        ...

    def tables_being_changed(self, login: Login, peer: Peer, backup: Backup) -> tuple[str, ...]:
        """Tables with mutations or lightweight updates that the backup would not contain."""
        ...

    def apply_patches(self, login: Login, peer: Peer, backup: Backup, age: timedelta) -> None:
        """Start writing lightweight updates into the parts, once for each table in this time."""
        ...

    def gather(self, login: Login, peers: Sequence[Peer], databases: Sequence[str]) -> LeftOut:
        """Flush buffered rows, and find what BACKUP on the first peer would leave out."""
        ...

    def stopped_databases(self, login: Login, peer: Peer) -> Sequence[str]:
        """Returns the databases whose changes the replica does not follow."""
        ...

    def listed_tables(
        self, login: Login, peer: Peer, keeper_address: str, backup: Backup
    ) -> Sequence[KeeperTable]:
        """Returns the tables that Keeper lists for the databases of a written backup."""
        ...

    def altered_inner_tables(
        self, login: Login, peer: Peer, databases: Sequence[str]
    ) -> tuple[InnerTables, Sequence[str]]:
        """Returns those that differ from their views, and texts about any that cannot be read."""
        ...

    def version(self, login: Login, peer: Peer) -> str: ...

    def refused_definitions(
        self, login: Login, peer: Peer, definitions: Sequence[Definition], stored: Stored
    ) -> Refusals:
        """Tries the definitions of a backup, and leaves nothing behind."""
        ...

    def cancel(self, login: Login, peer: Peer, identity: str) -> None: ...

    def figures(
        self, login: Login, peer: Peer, databases: Sequence[str], wanted: set[PartName] | None
    ) -> Sequence[TableFigures] | None:
        """Returns None if there are too many parts to query."""
        ...

    def prepare(
        self, login: Login, peers: Iterable[Peer], databases: Mapping[str, str]
    ) -> None: ...

    def hold(self, login: Login, peers: Iterable[Peer], *, held: bool) -> None:
        """Pause or resume merges."""
        ...

    def create_rewritten(
        self, login: Login, peer: Peer, definitions: Sequence[Definition]
    ) -> Refusals: ...

    def contents(self, login: Login, peer: Peer) -> Mapping[tuple[str, str], Content]:
        """Returns an entry for each table, view and dictionary of the replica."""
        ...

    def raise_versions(self, login: Login, peer: Peer, wanted: Mapping[TableKey, int]) -> None:
        """Gives each table at least this metadata version."""
        ...

    def try_tables(self, login: Login, peer: Peer, patience: timedelta) -> Sequence[str] | None:
        """Mutates each table once. Returns what is stuck, or None while there is progress."""
        ...

    def send_restore(self, login: Login, peer: Peer, restore: Restore, without: Tables) -> None: ...

    def activate(self, login: Login, peers: Sequence[Peer], isolated: Sequence[Isolated]) -> None:
        """Stops at the first object that the server refuses."""
        ...

    def replicas_behind(
        self, login: Login, peers: Iterable[Peer], databases: Sequence[str]
    ) -> tuple[str, ...]:
        """Replicas that have not fetched all restored data."""
        ...

    def restore_state(
        self, login: Login, peer: Peer, identity: str
    ) -> tuple[OperationState, str]: ...


class RefusedError(ClusterError):
    """A step of a restore or an activation was answered with an error."""


@dataclass(frozen=True, kw_only=True)
class BackupTools:
    objects: BackupObjects
    sql: BackupSql
    store: ObjectStore
    metrics: BackupMetrics
    limits: BackupLimits = field(default_factory=BackupLimits)
    checked_at: dict[Key, dict[str, datetime]] = field(default_factory=dict)
    """When the bucket was last asked for each backup, by warehouse and UID."""
    folders_to_erase: dict[str, list[str]] = field(default_factory=dict)
    """By the UID of a warehouse. Listing an erased folder again can take many passes."""
    copies: dict[str, BackupCopy] = field(default_factory=dict)
    """By the UID of the warehouse that restores them."""


def keys_of(tools: BackupTools, namespace: str, place: Place) -> Mapping[str, str]:
    if place.role_arn:
        return tools.objects.role_secret(namespace, place.role_arn)
    return tools.objects.secret(namespace, place.secret) if place.secret else {}
