"""The interface to SQL on replicas, in the terms of the controller."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Protocol

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.warehouse_data import DataSize
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.scaling.copying import Contents, Work
from clickhouse_byoc.scaling.database_catalog import Catalog, Names, QueuedStatements
from clickhouse_byoc.scaling.placement import Takeover
from clickhouse_byoc.scaling.replicas import DatabaseChanges, Probe
from clickhouse_byoc.scaling.seeds import Doubt, Sharing
from clickhouse_byoc.warehouses.server.inventory import Check


@dataclass(frozen=True, kw_only=True)
class ReplicaActivity:
    """User queries and background work of one replica."""

    quiet_for: timedelta | None
    """The time since the replica's last query ended. It is None if the replica knows of no
    query."""
    parts: int
    merges: int
    users: frozenset[str] = frozenset()
    """Users with recent or running queries."""


@dataclass(frozen=True, kw_only=True)
class Refusal:
    """Why a database was not shared."""

    why: str
    passing: bool = False
    """The reason is temporary and needs no action from a user."""


class ProbeRefusedError(ClusterError):
    """The replica is running, and answered the probe with an error."""


class Databases(Protocol):
    """SQL operations on replicas."""

    def forget(self, peer: Peer) -> None:
        """Clear cached responses."""
        ...

    def probe(self, login: Login, warehouse: Warehouse, peer: Peer) -> Probe | None:
        """Returns the replica's state, or None if it does not respond. Raises ProbeRefusedError."""
        ...

    def faults(self, login: Login, peer: Peer) -> Sequence[str]:
        """Returns the replica's broken tables, views, dictionaries and mutations, each with the
        statement to run."""
        ...

    def contents(self, login: Login, peer: Peer) -> Contents: ...

    def written_since(self, login: Login, peer: Peer, since: datetime) -> DataSize:
        """Returns the active parts that the replica has got since then, also by merges."""
        ...

    def work(
        self, login: Login, peer: Peer, now: datetime, previous: datetime, overdue_after: timedelta
    ) -> Work:
        """`previous` is the time of the previous measurement."""
        ...

    def names(self, login: Login, peer: Peer) -> Names:
        """Returns the names of the replica's replicated databases."""
        ...

    def join(
        self,
        login: Login,
        warehouse: Warehouse,
        peer: Peer,
        others: Sequence[Peer],
        catalog: Catalog | None = None,
    ) -> None: ...

    def register_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        """Registers the databases of a seeded replica in Keeper."""
        ...

    def verify_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        """Returns None if the seeded replica agrees with its source."""
        ...

    def measure_seed(self, login: Login, peer: Peer, source: Peer, since: datetime) -> Sharing:
        """Returns what a verified replica shares and has copied. `since` is its creation."""
        ...

    def start_warm_up(
        self, login: Login, peer: Peer, serving: Sequence[Peer], limit: timedelta
    ) -> None:
        """Starts to fill the replica's cache with what the queries of the serving replicas use
        most. The probe shows when that has ended."""
        ...

    def end_warm_up(self, login: Login, peer: Peer) -> None: ...

    def leave(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check | None
    ) -> None:
        """Drops the replica's databases. Fails unless the check still holds just before that."""
        ...

    def drop_broken_tables(self, login: Login, peer: Peer) -> None:
        """Drops the tables that ClickHouse set aside as broken, with their databases, on this
        replica only."""
        ...

    def evict(self, login: Login, rid: str, survivors: Sequence[Peer]) -> None: ...

    def queued_statements(self, login: Login, peer: Peer) -> QueuedStatements: ...

    def dropped_databases(
        self, login: Login, peer: Peer, vanished: Names, since: datetime, others: Sequence[Peer]
    ) -> Sequence[str]:
        """Returns the UUIDs of the databases that a user dropped on this replica. Fails if that is
        not known."""
        ...

    def follow(self, login: Login, peer: Peer, changes: DatabaseChanges) -> None:
        """Drops and renames databases on this replica only."""
        ...

    def share(
        self,
        login: Login,
        peer: Peer,
        others: Sequence[Peer],
        names: Sequence[str],
        catalog: Catalog,
    ) -> Mapping[str, Refusal]:
        """Shares databases of one replica with the whole warehouse. Returns those that could not be
        shared, by name."""
        ...

    def databases_to_copy(self, login: Login, source: Peer, target: Peer) -> Sequence[str]:
        """Returns the objects defined only on this replica, which `copy_databases` would copy."""
        ...

    def copy_databases(self, login: Login, source: Peer, target: Peer) -> None: ...

    def log_batches_to_copy(self, login: Login, source: Peer, target: Peer) -> int:
        """Returns the number of statements that `copy_logs` needs to copy the system logs."""
        ...

    def copy_logs(self, login: Login, source: Peer, target: Peer) -> None: ...

    def describe_data_at_risk(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check
    ) -> str:
        """Describes what would be lost with this replica, and how to save it. The text is empty if
        nothing would be."""
        ...

    def missing_collections(self, login: Login, peer: Peer, source: Peer) -> str:
        """Describes the named collections of `source` that this replica lacks, and how to create
        them."""
        ...

    def activity(self, login: Login, peer: Peer, within: timedelta) -> ReplicaActivity | None:
        """Returns the replica's activity, or None if that is currently unknown."""
        ...

    def unchanged_for(self, login: Login, peer: Peer, within: timedelta) -> timedelta:
        """Returns the time since the replica's data may last have changed, up to `within`."""
        ...

    def close_connections(self, login: Login, peer: Peer) -> None:
        """Closes each native connection once its present query has ended."""
        ...

    def close_all_connections(self, login: Login, peer: Peer) -> None:
        """Does the same for all protocols of clients."""
        ...

    def cancel_writes(self, login: Login, peer: Peer, older_than: timedelta) -> None: ...

    def take_over(self, login: Login, peer: Peer, takeover: Takeover, keeper: str) -> Sequence[str]:
        """Waits briefly until the replica shows all acknowledged writes, and raises if it does not.
        Returns the tables that may lack rows which are no longer awaited. `keeper` is the address
        of a member."""
        ...

    def running_writes(self, login: Login, peer: Peer) -> Sequence[timedelta]:
        """Returns for how long each statement of a client that may write has been running."""
        ...

    def catch_up(self, login: Login, peer: Peer, sources: Sequence[Peer]) -> None:
        """Waits briefly until the replica shows all finished writes. Raises if it does not."""
        ...

    def quiesce(self, login: Login, peer: Peer) -> None: ...

    def resume(self, login: Login, peer: Peer) -> None: ...
