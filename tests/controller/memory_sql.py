"""Replicas that answer SQL from memory, so far as the controller speaks it."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.controller.clickhouse.sql_client import Row, SqlError
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.warehouses.server import inventory_statements, statements


@dataclass
class MemoryReplica:
    rid: str
    engines: dict[str, str] = field(default_factory=lambda: {"default": "Atomic"})
    uuids: dict[str, str] = field(default_factory=dict)
    default_tables: int = 0
    parts: dict[str, list[str]] = field(default_factory=dict)
    tables: dict[str, str] = field(default_factory=dict)
    """Engines of the tables in `default`."""
    answers: bool = True


@dataclass
class MemorySql:
    replicas: dict[str, MemoryReplica]
    """By address."""
    registered: set[tuple[str, str]] = field(default_factory=set)
    """Databases and replicas, as Keeper knows them."""
    said: list[tuple[str, str]] = field(default_factory=list)

    def replica(self, address: str) -> MemoryReplica:
        found = self.replicas.get(address)
        if found is None or not found.answers:
            raise SqlError(f"{address} does not respond")
        return found

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        one = self.replica(address)
        if statement in (statements.DATABASE_ENGINES, inventory_statements.DATABASES):
            return [
                {
                    "name": name,
                    "engine": engine.partition("(")[0],
                    "uuid": one.uuids.get(name, ""),
                    "engine_full": engine,
                    "path": "".join(re.findall(r"^Replicated\('([^']+)'", engine)),
                    "shard": "s1",
                    "default_tables": one.default_tables,
                }
                for name, engine in one.engines.items()
            ]
        if statement == inventory_statements.REPLICATED_PARTS:
            return [
                {"database": "default", "table": table, "id": table, "names": names}
                for table, names in one.parts.items()
            ]
        if statement == inventory_statements.TABLES:
            return [{"database": "default", "name": n, "engine": e} for n, e in one.tables.items()]
        if statement in vars(inventory_statements).values():
            return []
        asked = re.search(r"database_replica_name = '(\w+)'", statement)
        assert asked, statement
        names = [name for name, rid in sorted(self.registered) if rid == asked[1]]
        return [{"name": name, "shard": "s1"} for name in names]

    def run(
        self,
        login: Login,
        address: str,
        statement: str,
        settings: Mapping[str, str | int] | None = None,
    ) -> None:
        one = self.replica(address)
        self.said.append((one.rid, statement))
        created = re.match(r"CREATE DATABASE IF NOT EXISTS `(\w+)` UUID '(.+?)'", statement)
        dropped = re.match(r"DROP DATABASE IF EXISTS `(.+?)` SYNC", statement)
        renamed = re.match(r"RENAME DATABASE `(.+?)` TO `(.+?)`", statement)
        evicted = re.match(
            r"SYSTEM DROP DATABASE REPLICA 's1\|(\w+)' FROM DATABASE `(\w+)`", statement
        )
        if created:
            path = re.search(r"Replicated\('([^']+)'", statement)
            assert path
            one.engines[created[1]] = f"Replicated('{path[1]}', '{{shard}}', '{{replica}}')"
            one.uuids[created[1]] = created[2]
            self.registered.add((created[1], one.rid))
        elif renamed:
            for by_name in (one.engines, one.uuids):
                by_name[renamed[2]] = by_name.pop(renamed[1])
        elif dropped:
            one.engines.pop(dropped[1], None)
            self.registered.discard((dropped[1], one.rid))
        elif evicted:
            self.registered.discard((evicted[2], evicted[1]))
