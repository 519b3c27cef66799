"""Reads everything that the plan depends on, from the source and from the warehouse."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.importing import access
from clickhouse_byoc.operations.importing.catalog import (
    Catalog,
    Key,
    Partitions,
    Read,
    read_catalog,
    read_if_possible,
    read_parts,
)
from clickhouse_byoc.operations.importing.session import Row
from clickhouse_byoc.operations.importing.source import Shard
from clickhouse_byoc.operations.importing.workspace import Workspace
from clickhouse_byoc.warehouses.server.statements import sync_database

MIN_VERSION = (22, 8)
SERVER = """
SELECT version() AS version, timezone() AS time_zone, toString(serverUUID()) AS id,
    toUInt8(getSetting('readonly')) AS readonly,
    arrayMap(week -> timezoneOffset(toDateTime(week * 604800)), range(1, 2900)) AS offsets"""
REPLICAS = """
SELECT database, table, zookeeper_path, replica_name, mapKeys(replica_is_active) AS replicas
FROM system.replicas"""
CLUSTERS = """
SELECT cluster, shard_num, min(concat(host_name, ':', toString(port))) AS address
FROM system.clusters GROUP BY cluster, shard_num"""
MACROS = "SELECT macro, substitution FROM system.macros"
CONFIGURED = {
    "dictionary": "SELECT name FROM system.dictionaries WHERE database = ''",
    "named collection": "SELECT name FROM system.named_collections",
}
FUNCTIONS = "SELECT name, create_query FROM system.functions WHERE toString(origin) != 'System'"


@dataclass(frozen=True, kw_only=True)
class Scope:
    """Patterns are DATABASE or DATABASE.TABLE, with * for any text."""

    only: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    users: bool = True
    rows: bool = True

    def has(self, key: Key) -> bool:
        return (not self.only or matches(key, self.only)) and not matches(key, self.exclude)


def matches(key: Key, patterns: Collection[str]) -> bool:
    return any(fnmatchcase(name, each) for each in patterns for name in (key[0], ".".join(key)))


@dataclass(frozen=True, kw_only=True)
class Server:
    version: str
    time_zone: str
    offsets: list[int]
    """The offset from UTC in each week up to 2025. Names cannot be compared: a zone has several."""
    id: str
    readonly: int


@dataclass(frozen=True, kw_only=True)
class Side:
    """A shard of the source, or the warehouse."""

    server: Server
    catalog: Catalog
    parts: Mapping[Key, Partitions]
    """Parts by the table that stores them."""
    functions: Mapping[str, str]
    access: Mapping[str, list[Row] | None]
    """Rows of system tables; None for one that cannot be read."""
    configured: Collection[str]
    """Objects that are defined outside of databases, such as `dictionary prices`."""
    replicas: Mapping[Key, Row]


@dataclass(frozen=True, kw_only=True)
class Survey:
    source: str
    user: str
    shards: Sequence[Side]
    clusters: Mapping[str, list[str]]
    """An address for each shard, by the name of the cluster."""
    macros: Mapping[str, str]
    warehouse: Side
    settings: Collection[str]
    """The settings that the warehouse knows."""
    records: Mapping[str, str]

    @property
    def time_zone(self) -> str:
        """Returns the source's time zone, or "" if the warehouse has the same."""
        theirs = self.shards[0].server
        return "" if theirs.offsets == self.warehouse.server.offsets else theirs.time_zone


def take_survey(shards: Sequence[Shard], workspace: Workspace, scope: Scope) -> Survey:
    own = workspace.session.rows
    clusters: dict[str, list[str]] = {}
    for row in shards[0].rows(CLUSTERS):
        clusters.setdefault(row["cluster"], []).append(row["address"])
    several = len(shards) > 1
    return Survey(
        source=shards[0].source.name,
        user=shards[0].source.user,
        shards=[read_side(each.rows, scope, each.number, sharded=several) for each in shards],
        clusters=clusters,
        macros={row["macro"]: row["substitution"] for row in shards[0].rows(MACROS)},
        warehouse=read_side(own, scope, 0, sharded=False),
        settings={row["name"] for row in own("SELECT name FROM system.settings")},
        records=workspace.read() if workspace.exists() else {},
    )


def survey_warehouse(earlier: Survey, workspace: Workspace, scope: Scope) -> Survey:
    """Reads the warehouse again, to include the tables created since the earlier survey."""
    read = workspace.session.rows
    for row in read("SELECT name FROM system.databases WHERE engine = 'Replicated'"):
        workspace.session.run(sync_database(row["name"]))
    catalog = read_catalog(read)
    parts = read_stored_parts(read, catalog, scope, 0)
    return replace(earlier, warehouse=replace(earlier.warehouse, catalog=catalog, parts=parts))


def read_server(read: Read) -> Server:
    [row] = read(SERVER)
    return Server(**row)


def check_version(shard: Shard) -> None:
    [row] = shard.session.rows(shard.select("SELECT version() AS version"))
    if tuple(map(int, row["version"].split(".")[:2])) < MIN_VERSION:
        raise InvalidRequestError(
            f"{shard.address} runs ClickHouse {row['version']}.",
            f"Upgrade it to {'.'.join(map(str, MIN_VERSION))} or later.",
        )


def read_side(read: Read, scope: Scope, shard: int, *, sharded: bool) -> Side:
    catalog = read_catalog(read)
    replicas = read(REPLICAS) if sharded else []
    names = (*access.KINDS, *access.DETAILS) if scope.users else ("row_policies",)
    functions = {row["name"]: row["create_query"] for row in read(FUNCTIONS)}
    executables = [f"function {name}" for name, text in functions.items() if not text]
    return Side(
        server=read_server(read),
        catalog=catalog,
        parts=read_stored_parts(read, catalog, scope, shard),
        functions={name: text for name, text in functions.items() if text},
        access={
            name: read_if_possible(read, f"SELECT * FROM system.{name}")
            for name in (*names, "enabled_roles")
        },
        configured=executables
        + [
            f"{kind} {row['name']}"
            for kind, query in CONFIGURED.items()
            for row in read_if_possible(read, query) or ()
        ],
        replicas={(row["database"], row["table"]): row for row in replicas},
    )


def read_stored_parts(
    read: Read, catalog: Catalog, scope: Scope, shard: int
) -> dict[Key, Partitions]:
    stored = (catalog.storage_of(key) for key in catalog.tables if scope.has(key) and scope.rows)
    return read_parts(read, [each for each in stored if each], shard)
