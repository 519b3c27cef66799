"""Reads the schema of a seed's source from Keeper, and registers the new replica there."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.controller.keeper_recovery.keeper_client import (
    KeeperError,
    KeeperSession,
    keeper_session,
)
from clickhouse_byoc.seeding.manifest import Database, Header, SeedError
from clickhouse_byoc.seeding.registration import (
    STRUCTURE,
    Schema,
    SourceTable,
    definitions_to_write,
    lost_replica,
    replica_path,
    seeded_table,
)

MAX_READS, READ_PAUSE = 60, timedelta(seconds=1)


class ChangingError(SeedError):
    """A statement was changing the schema while it was read."""


@dataclass(frozen=True)
class KeeperRegistry:
    address: str

    def schemas(self, header: Header) -> Sequence[Schema]:
        found = (self.steady_schema(header, database) for database in header.databases)
        return [schema for schema in found if schema is not None]

    def steady_schema(self, header: Header, database: Database) -> Schema | None:
        for _ in range(MAX_READS - 1):
            try:
                return self.schema(header, database)
            except ChangingError:
                time.sleep(READ_PAUSE.total_seconds())
        return self.schema(header, database)

    def schema(self, header: Header, database: Database) -> Schema | None:
        """Reads a consistent schema of the database.

        Each statement raises max_log_ptr in the transaction in which it changes definitions. Parts
        are read afterwards, which shortens the time in which no statement may run.
        """
        source, counter = header.seed.source, f"{database.keeper_path}/max_log_ptr"
        with keeper_session(self.address) as keeper:
            before = keeper.get(counter)
            if before is None:
                return None
            definitions = read_children(keeper, f"{database.keeper_path}/metadata")
            seeded = (seeded_table(text, header.tables) for text in definitions.values())
            paths = {uuid: header.tables[uuid] for uuid in seeded if uuid}
            structures = {
                uuid: read_structure(keeper, path, source) for uuid, path in paths.items()
            }
            if keeper.get(counter) != before:
                raise ChangingError(f"the schema of database {database.name} keeps changing")
            tables = {
                uuid: SourceTable(
                    keeper_path=path,
                    structure=structures[uuid],
                    parts=read_children(keeper, f"{replica_path(path, source)}/parts"),
                )
                for uuid, path in paths.items()
            }
        written = definitions_to_write(definitions, tables)
        return Schema(database=database, definitions=written, tables=tables)

    def has_table(self, header: Header, name: str) -> bool:
        paths = (f"{database.keeper_path}/metadata/{name}" for database in header.databases)
        with keeper_session(self.address) as keeper:
            return any(keeper.get(path) is not None for path in paths)

    def register(self, table: SourceTable, rid: str) -> None:
        """Registers the replica in Keeper. Like a server, it writes to `replicas` to notify the
        others."""
        path, nodes = replica_path(table.keeper_path, rid), lost_replica(table, rid)
        with keeper_session(self.address) as keeper:
            host = keeper.get(f"{path}/host")
            if host is None:
                keeper.commit(create=nodes, replace={f"{table.keeper_path}/replicas": rid.encode()})
            elif host.data:
                raise SeedError(f"replica {rid} has run before, on another volume")
            else:
                keeper.commit(create={}, replace=nodes)
                keeper.delete_children(f"{path}/parts")
            keeper.create_all({f"{path}/parts/{name}": data for name, data in table.parts.items()})


def responding_member(hosts: Sequence[str]) -> str:
    """Returns the first host that responds. Servers know more hosts than a warehouse has
    members."""
    errors = []
    for host in hosts:
        try:
            with keeper_session(host):
                return host
        except KeeperError as error:
            errors.append(error)
    raise errors[0]


def read_children(keeper: KeeperSession, path: str) -> dict[str, bytes]:
    names = keeper.children(path)
    nodes = keeper.get_all([f"{path}/{name}" for name in names])
    return {name: node.data for name, node in zip(names, nodes, strict=True) if node is not None}


def read_structure(keeper: KeeperSession, path: str, source: str) -> Mapping[str, bytes]:
    """Reads the source's structure of a table. It matches the definition in the database only once
    the source has run every ALTER."""
    own = [f"{replica_path(path, source)}/{name}" for name in STRUCTURE]
    shared, *nodes = keeper.get_all([f"{path}/metadata", *own])
    structure = {name: node.data for name, node in zip(STRUCTURE, nodes, strict=True) if node}
    if shared is None or len(structure) < len(STRUCTURE):
        raise ChangingError(f"replica {source} is not registered at {path}")
    if structure["metadata_version"] != b"%d" % shared.version:
        raise ChangingError(f"replica {source} has not run the last ALTER of the table at {path}")
    return structure
