"""Which databases users have dropped or renamed, and what that means for one replica.

`DROP DATABASE` and `RENAME DATABASE` without a cluster change only the replica that runs them. The
controller records such a change for the whole warehouse, by the UUID of the database. Each replica
follows the record when it is reachable, however late that is.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime

from clickhouse_byoc.scaling.replicas import DatabaseChanges, ReplicaSeen

MAX_CHANGES = 3000
"""Older changes are forgotten, so that the record fits into a ConfigMap."""
IN_TRANSIT = " (in transit)"
"""Suffix of the name that a database has while the controller drops it, or swaps two names."""

Names = Mapping[str, str]
"""Names of databases by UUID."""


@dataclass(frozen=True, kw_only=True)
class Change:
    name: str | None
    """The new name; None if the database was dropped."""
    revision: int


@dataclass(frozen=True, kw_only=True)
class Catalog:
    changes: Mapping[str, Change] = field(default_factory=dict)
    """The last change of each database, by UUID."""

    @property
    def revision(self) -> int:
        return max((change.revision for change in self.changes.values()), default=0)

    def name_of(self, uuid: str, otherwise: str) -> str | None:
        return self.changes[uuid].name if uuid in self.changes else otherwise

    def current(self, names: Names) -> dict[str, str]:
        """Omits dropped databases, and applies the latest names."""
        latest = {uuid: self.name_of(uuid, name) for uuid, name in names.items()}
        return {uuid: name for uuid, name in latest.items() if name is not None}

    def with_changes(self, made: DatabaseChanges) -> Catalog:
        revision = self.revision + 1
        new = {uuid: Change(name=name, revision=revision) for uuid, name in made}
        ordered = sorted({**self.changes, **new}.items(), key=lambda item: item[1].revision)
        return Catalog(changes=dict(ordered[-MAX_CHANGES:]))


@dataclass(frozen=True, kw_only=True)
class QueuedStatements:
    """Database statements with ON CLUSTER that name one replica."""

    pending: bool = False
    """The replica has yet to run some statements. They refer to databases by name, so nothing may
    change before."""
    created: Mapping[str, tuple[str, datetime]] = field(default_factory=dict)
    """Databases that the replica has created, by UUID, with their name and the time of the
    statement."""


@dataclass(frozen=True, kw_only=True)
class Comparison:
    """The databases of a replica now, when they were last recorded, and in the warehouse."""

    replica: ReplicaSeen
    catalog: Catalog
    reference: Names
    """Databases that other replicas have."""
    default_uuid: str
    queued: QueuedStatements = field(default_factory=QueuedStatements)

    @property
    def has(self) -> dict[str, str]:
        probe = self.replica.probe
        return by_uuid(probe.databases if probe else ())

    @property
    def had(self) -> dict[str, str]:
        record = self.replica.databases_recorded
        since = {
            uuid: name
            for uuid, (name, at) in self.queued.created.items()
            if record is not None and at >= record.at
        }
        return since | by_uuid(self.replica.known_databases)

    @property
    def watched(self) -> bool:
        """The record dates from after the pod's start, so the replica has not caught up on old
        statements since then."""
        record, born = self.replica.databases_recorded, self.replica.pod_created_at
        return record is not None and (born is None or record.at >= born)

    @property
    def unrecorded(self) -> bool:
        record = self.replica.databases_recorded
        current = record is not None and record.revision == self.catalog.revision
        return not (current and self.watched and self.has == by_uuid(self.replica.known_databases))

    def has_followed(self, uuid: str) -> bool:
        """Checks whether the replica was recorded after the last change of this database."""
        record, change = self.replica.databases_recorded, self.catalog.changes.get(uuid)
        return change is None or (record is not None and record.revision >= change.revision)

    def is_users(self, uuid: str) -> bool:
        """Only a replica that has clients changes the warehouse, and `default` never changes."""
        return self.replica.admitted_at is not None and uuid != self.default_uuid

    def vanished(self) -> dict[str, str]:
        """Returns the databases that a user may have dropped here. That has to be verified."""
        has = self.has
        return {
            uuid: name
            for uuid, name in self.had.items()
            if uuid not in has
            and self.is_users(uuid)
            and self.watched
            and self.has_followed(uuid)
            and self.catalog.name_of(uuid, name) == name
        }

    def renamed(self) -> dict[str, str]:
        """Includes a dropped database that a user has created again with the same UUID."""
        had, found = self.had, {}
        for uuid, name in self.has.items():
            wanted = self.catalog.name_of(uuid, had.get(uuid, name))
            if name in (wanted, had.get(uuid)) or name.endswith(IN_TRANSIT):
                continue
            if wanted is None:
                own = self.watched and self.has_followed(uuid)
            else:
                own = uuid in had and (self.watched or self.has_followed(uuid))
            if own and self.is_users(uuid):
                found[uuid] = name
        return found

    def due(self) -> dict[str, str | None]:
        """Returns the changes not yet followed here whose new name is free, or becomes free."""
        has = self.has
        wanted = {uuid: self.wanted_name(uuid, name) for uuid, name in has.items()}
        moves = {uuid: name for uuid, name in wanted.items() if name != has[uuid]}
        while True:
            taken = {*self.local, *(name for uuid, name in has.items() if uuid not in moves)}
            targets = list(moves.values())
            free = {
                uuid: name
                for uuid, name in moves.items()
                if name is None or (name not in taken and targets.count(name) == 1)
            }
            if free == moves:
                return moves
            moves = free

    def wanted_name(self, uuid: str, name: str) -> str | None:
        if uuid == self.default_uuid:
            return "default"
        if name.endswith(IN_TRANSIT):
            name = self.had.get(uuid, name)
        return self.catalog.name_of(uuid, name)

    @property
    def local(self) -> tuple[str, ...]:
        return self.replica.probe.local_databases if self.replica.probe else ()

    def lacks(self) -> tuple[str, ...]:
        """Returns the missing databases that the replica can create. One with the name of a local
        database arrives by sharing instead."""
        has = self.has
        taken = {*has.values(), *self.local}
        missing = {name for uuid, name in self.reference.items() if uuid not in has}
        return tuple(sorted(missing - taken))

    def conflicts(self) -> list[str]:
        """Differences that only a user can resolve."""
        has, found = self.has, []
        for uuid, name in sorted(self.reference.items(), key=lambda item: item[1]):
            if uuid in has and has[uuid] != name:
                found.append(f"database {name} has the name {has[uuid]} there")
            elif uuid not in has and name in has.values():
                found.append(f"database {name} is not the same as on other replicas")
        return found


def by_uuid(databases: Iterable[tuple[str, str]]) -> dict[str, str]:
    return {uuid: name for name, uuid in databases}
