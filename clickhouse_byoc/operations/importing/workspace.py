"""The database in which an import keeps its records and its staging tables."""

from __future__ import annotations

import json
import uuid
from collections.abc import Collection, Mapping
from dataclasses import asdict, dataclass

from clickhouse_byoc.operations.importing.catalog import WORK_DATABASE, Table, one_of
from clickhouse_byoc.operations.importing.partitions import Record
from clickhouse_byoc.operations.importing.session import Session, Settings
from clickhouse_byoc.operations.importing.source import COLLECTION_PREFIX
from clickhouse_byoc.sql.databases import on_all_replicas
from clickhouse_byoc.warehouses.server.sharing_statements import fetch_parts, table_in
from clickhouse_byoc.warehouses.server.statements import (
    UNCHECKED_DROP,
    identifier,
    literal,
    sync_database,
)

RECORDS = table_in(WORK_DATABASE, "records")
STAGING, PIECE = "staging_", "piece_"
"""A staging table has one writer, and is never written again after a failure. It becomes a piece by
a rename, once it has all rows of one part of the source."""
SYNC: Settings = {"receive_timeout": 120}


@dataclass(frozen=True, kw_only=True)
class Workspace:
    session: Session
    features: Settings
    """Settings with which a table of the source may have been created."""

    def exists(self) -> bool:
        return "records" in self.tables()

    def create(self) -> None:
        """The records are in Keeper, so every replica sees them at once."""
        create_database(self.session, WORK_DATABASE)
        self.session.run(
            f"CREATE TABLE IF NOT EXISTS {RECORDS} (key String, value String)"
            f" ENGINE = KeeperMap('/{WORK_DATABASE}') PRIMARY KEY key"
        )

    def end_other_imports(self) -> None:
        """Stops other imports by dropping their named collections."""
        own = self.session.id
        for row in self.session.rows("SELECT name FROM system.named_collections"):
            if row["name"].startswith(COLLECTION_PREFIX) and own not in row["name"]:
                self.session.run(f"DROP NAMED COLLECTION IF EXISTS {identifier(row['name'])}")
        self.session.cancel_inserts()

    def read(self, keys: Collection[str] | None = None) -> dict[str, str]:
        where = "1" if keys is None else one_of("key", keys)
        found = self.session.rows(f"SELECT key, value FROM {RECORDS} WHERE {where}")
        return {row["key"]: row["value"] for row in found}

    def write(self, values: Mapping[str, str]) -> None:
        rows = "\n".join(json.dumps([key, value]) for key, value in values.items())
        if rows:
            statement = f"INSERT INTO {RECORDS} FORMAT JSONCompactEachRow\n{rows}"
            self.session.run(statement, {"async_insert": 0})

    def read_records(self, target: Table, partitions: Collection[str]) -> dict[str, Record]:
        stored = self.read([record_key(target, each) for each in partitions])
        return records_in(stored, target, partitions)

    def write_records(self, target: Table, records: Mapping[str, Record]) -> None:
        self.write({record_key(target, n): json.dumps(asdict(r)) for n, r in records.items()})

    def drop_staging(self, kept: str = "") -> None:
        """Keeps the tables that show whether an interrupted replacement has happened."""
        if others := {name for name in self.tables() if name.startswith(STAGING)} - {kept}:
            query = f"SELECT DISTINCT JSONExtractString(value, 'staging') AS name FROM {RECORDS}"
            self.drop(others - {row["name"] for row in self.session.rows(query)})

    def tables(self) -> set[str]:
        query = f"SELECT name FROM system.tables WHERE database = {literal(WORK_DATABASE)}"
        return {row["name"] for row in self.session.rows(query)}

    def have_equal_parts(self, tables: Collection[str]) -> bool:
        """Checks whether two of the tables have the same part, or had it until a recent merge."""
        where = f"database = {literal(WORK_DATABASE)} AND {one_of('table', tables)} AND rows > 0"
        shared = "GROUP BY hash_of_all_files HAVING uniqExact(table) > 1"
        return bool(self.session.rows(f"SELECT 1 FROM system.parts WHERE {where} {shared} LIMIT 1"))

    def create_staging(self, target: Table) -> str:
        """Uses the engine and TTL of the target, which takes over the parts unchanged."""
        name = STAGING + uuid.uuid4().hex
        self.session.run(f"CREATE TABLE {work_table(name)} AS {target.quoted}", self.features)
        return name

    def sync(self, database: str, table: str) -> None:
        """Waits until this replica has what was written on the others."""
        for name in dict.fromkeys([WORK_DATABASE, database]):
            self.session.run(sync_database(name), SYNC)
        self.session.run(fetch_parts(database, table), SYNC)

    def drop(self, names: Collection[str]) -> None:
        for name in names:
            assert name.startswith((STAGING, PIECE)), name
            self.session.run(f"DROP TABLE IF EXISTS {work_table(name)}", UNCHECKED_DROP)

    def drop_all(self, prefix: str | tuple[str, ...], *, but: Collection[str] = ()) -> None:
        self.drop([name for name in self.tables() if name.startswith(prefix) and name not in but])


def create_database(session: Session, name: str) -> None:
    """The caller's replica decides whether it exists, as at the ingress."""
    [row] = session.rows(f"EXISTS DATABASE {identifier(name)}")
    if not row["result"]:
        statement = f"CREATE DATABASE IF NOT EXISTS {identifier(name)}"
        session.run(on_all_replicas(statement.encode()).decode())


def work_table(name: str) -> str:
    return table_in(WORK_DATABASE, name)


def record_key(target: Table, partition: str) -> str:
    """Uses the UUID, so that a record does not apply to a later table of the same name."""
    return f"{target.uuid}/{partition}"


def records_in(
    stored: Mapping[str, str], target: Table, partitions: Collection[str]
) -> dict[str, Record]:
    found = {each: stored.get(record_key(target, each)) for each in partitions}
    return {name: Record(**json.loads(text)) for name, text in found.items() if text}
