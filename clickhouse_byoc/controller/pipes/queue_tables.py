"""Creates and removes the tables of a bucket or Kafka pipe on the replicas of its service."""

import hashlib
import hmac
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.pipes.source import PipeRefusedError, Site, StepPendingError
from clickhouse_byoc.warehouses.pipes import message_schemas, samples, surveys, tables
from clickhouse_byoc.warehouses.pipes.connection import create_collection, drop_collection
from clickhouse_byoc.warehouses.pipes.failures import find_mismatch, is_passing, summary
from clickhouse_byoc.warehouses.pipes.fields import Layout, by_name
from clickhouse_byoc.warehouses.pipes.kafka import START_NOTE
from clickhouse_byoc.warehouses.pipes.reading import Problem
from clickhouse_byoc.warehouses.server.creation import LONG_STATEMENTS

Present = Mapping[str, str]
"""The parts that a replica has, with their comments."""


@dataclass(frozen=True, kw_only=True)
class QueueTables:
    """An instance is valid for one pass."""

    sql: Sql
    site: Site
    silent: dict[str, SqlError] = field(default_factory=dict)
    """The error of each replica whose tables could not be listed."""

    @property
    def names(self) -> tables.Names:
        return tables.Names(self.site.pipe)

    @property
    def login(self) -> Login:
        if self.site.login is None:
            raise ClusterError("the password of the warehouse is not known yet")
        return self.site.login

    @cached_property
    def digest(self) -> str:
        """Hashes all that defines the tables. Users can read the digest, so it must not help them
        guess credentials."""
        pipe = self.site.pipe
        parts = (pipe.source, pipe.destination.columns, pipe.field_mappings, pipe.settings)
        text = repr((parts, pipe.restart_token, sorted(self.site.credentials.items())))
        text += pipe.status.notes.get(START_NOTE, "")
        text += tables.SCHEMAS if message_schemas.is_recorded(pipe) else ""
        # The collections of earlier releases have a format, which queries cannot always override.
        text += "any format" if pipe.kind is SourceKind.BUCKET else ""
        key = self.login.password.encode()
        return hmac.new(key, text.encode(), hashlib.sha256).hexdigest()[:10]

    def read_layout(self) -> Layout:
        """Reads the first serving replica, so that results do not alternate during an ALTER."""
        pipe = self.site.pipe
        peers = [peer for peer in self.site.serving if peer in self.present]
        rows = self.rows(peers[0], samples.columns_query(pipe)) if peers else []
        return Layout(pipe=pipe, table=by_name(rows))

    def mark_for(self, layout: Layout) -> str:
        text = repr((layout.structure, layout.settings, layout.aliases, layout.values))
        text += tables.DEFINER
        return f"{self.digest} {hashlib.sha256(text.encode()).hexdigest()[:8]}"

    @cached_property
    def present(self) -> dict[Peer, Present]:
        """Returns the parts on each replica that answers."""
        found: dict[Peer, Present] = {}
        for peer in (*self.site.serving, *self.site.standing_by):
            try:
                rows = self.rows(peer, surveys.parts_query(self.site.pipe))
            except SqlError as error:
                # A server that does not run has lost its tables.
                if not isinstance(error.__cause__, ConnectionRefusedError):
                    self.silent[peer.rid] = error
            else:
                found[peer] = {row["part"]: row["comment"] for row in rows}
        return found

    @property
    def halted(self) -> bool:
        return not any(self.present.values()) and not self.silent

    @property
    def readers(self) -> list[Peer]:
        """Returns replicas whose queue is for this spec, if perhaps for an older table layout."""
        marks = {parts.get(tables.QUEUE, "") for parts in self.present.values()}
        return [p for mark in marks if mark.startswith(self.digest) for p in self.current(mark)]

    def current(self, mark: str) -> list[Peer]:
        """Serving replicas that read with the queue of this mark."""
        return [
            peer
            for peer, parts in self.present.items()
            if peer in self.site.serving
            and tables.FEED in parts
            and parts.get(tables.QUEUE) == mark
        ]

    def are_in_place(self, mark: str) -> bool:
        current = self.current(mark)
        wanted = [
            peer for peer, parts in self.present.items() if parts or peer in self.site.serving
        ]
        return bool(current) and wanted == current

    def mismatch(self, readers: Sequence[Peer]) -> Problem | None:
        """Reports a mismatch only if all agree: one can be behind, or be reattaching the table."""
        place, problem = self.site.pipe.destination, None
        for peer in readers:
            rows = self.rows(peer, tables.column_names_query(place))
            if (problem := find_mismatch(place, {row["name"] for row in rows})) is None:
                break
        return problem

    def prepare(self, connection: Mapping[str, str], shared: Mapping[str, str]) -> None:
        """Creates the collection, and those tables of `shared` that the warehouse lacks."""
        pipe, first = self.site.pipe, self.answering_replica()
        existing = {row["name"] for row in self.rows(first, surveys.destination_query(pipe))}
        for name, statement in shared.items():
            if name not in existing:
                self.define(first, statement)
        if pipe.destination.table not in {*existing, *shared}:
            raise PipeRefusedError("NoTable", f"table {self.names.destination} does not exist")
        self.add_collection(self.names.collection(self.digest), connection)

    def add_collection(self, name: str, connection: Mapping[str, str]) -> None:
        first = self.answering_replica()
        if name not in self.collections(first):
            self.define(first, create_collection(name, connection))

    def answering_replica(self) -> Peer:
        found = next((peer for peer in self.site.serving if peer in self.present), None)
        if found is None:
            raise ClusterError(f"no replica of {self.site.pipe.service} answers")
        return found

    def create(self, peer: Peer, statements: Sequence[str]) -> None:
        self.sql.run(self.login, peer.address, surveys.sync_destination(self.site.pipe))
        if self.names.collection(self.digest) not in self.collections(peer):
            raise StepPendingError(f"replica {peer.rid} has not received the credentials yet")
        for statement in (tables.CREATE_DATABASE, *statements):
            self.define(peer, statement)

    def clear(self, peer: Peer) -> None:
        for part in tables.PARTS:
            if part in self.present[peer]:
                self.sql.run(self.login, peer.address, tables.remove_table(self.site.pipe, part))
        self.present[peer] = {}

    def halt(self) -> None:
        """Raises SqlError unless it is certain that no replica reads."""
        for peer in self.present:
            self.clear(peer)
        for error in self.silent.values():
            raise error

    def drop_collections(self, peer: Peer, *, keep: str = "") -> None:
        """`keep` is the start of the names that stay."""
        for name in self.collections(peer):
            if not (keep and name.startswith(keep)):
                self.sql.run(self.login, peer.address, drop_collection(name))

    def remove_collections(self) -> bool:
        """Returns False if the warehouse stays, but has no replica that can drop them."""
        if self.site.warehouse is None or self.site.warehouse.deleting:
            return True
        for peer in self.site.writers[:1]:
            self.drop_collections(peer)
        return bool(self.site.writers)

    def collections(self, peer: Peer) -> set[str]:
        return {row["name"] for row in self.rows(peer, surveys.collections_query(self.site.pipe))}

    def rows_per_minute(self, view: str, peers: Sequence[Peer]) -> int:
        query = surveys.rows_query(self.site.pipe, view)
        return sum(row["rows"] for peer in peers for row in self.logged(peer, query))

    def logged(self, peer: Peer, query: str) -> list[Row]:
        """A server creates the table of a log with its first entry."""
        try:
            return self.rows(peer, query)
        except RejectedError as error:
            if "UNKNOWN_TABLE" not in str(error):
                raise
            return []

    def rows(self, peer: Peer, query: str) -> list[Row]:
        return self.sql.rows(self.login, peer.address, query)

    def define(self, peer: Peer, statement: str) -> None:
        try:
            self.sql.run(self.login, peer.address, statement, LONG_STATEMENTS)
        except RejectedError as error:
            if is_passing(str(error)):
                raise
            raise PipeRefusedError("DefinitionRefused", summary(str(error))) from error
