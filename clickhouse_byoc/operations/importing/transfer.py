"""One table on both sides: its parts, records and checksums."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from clickhouse_byoc.operations.importing.catalog import Partitions, Table, read_parts
from clickhouse_byoc.operations.importing.checksums import Checksum, hashed_rows, totals
from clickhouse_byoc.operations.importing.partitions import Record, State, decide
from clickhouse_byoc.operations.importing.source import Shard
from clickhouse_byoc.operations.importing.workspace import Workspace

SPILL = {"max_bytes_before_external_group_by": 1 << 30}


@dataclass(frozen=True, kw_only=True)
class Snapshot:
    """Some partitions of a table."""

    theirs: Partitions
    ours: Partitions
    records: Mapping[str, Record]

    def state(self, table: Table, source: str, partition: str) -> State:
        theirs, ours = self.theirs.get(partition, []), self.ours.get(partition, [])
        return decide(table, source, theirs, ours, self.records.get(partition))


@dataclass(frozen=True, kw_only=True)
class Transfer:
    origins: Mapping[Shard, Table]
    """The table on each shard that has rows of its own."""
    target: Table
    workspace: Workspace
    expiry_margin_s: int
    """Rows that expire within this time are not compared."""

    @property
    def table(self) -> Table:
        return next(iter(self.origins.values()))

    @property
    def source(self) -> str:
        return next(iter(self.origins)).source.name

    @property
    def keys_only(self) -> bool:
        """Rows of different shards are merged in the warehouse, but never in the source."""
        return self.table.merges_rows and len(self.origins) > 1

    def observe(self, partitions: Collection[str]) -> Snapshot:
        self.workspace.sync(*self.target.key)
        return Snapshot(
            theirs=self.source_parts(partitions),
            ours=self.parts_of(self.target, partitions),
            records=self.workspace.read_records(self.target, partitions),
        )

    def source_parts(self, partitions: Collection[str]) -> Partitions:
        found: Partitions = {}
        for shard, table in self.origins.items():
            own = read_parts(shard.rows, [table], shard.number, partitions)[table.key]
            for name, parts in own.items():
                found.setdefault(name, []).extend(parts)
        return found

    def parts_of(self, table: Table, partitions: Collection[str] = ()) -> Partitions:
        return read_parts(self.workspace.session.rows, [table], 0, partitions)[table.key]

    def like_target(self, database: str, name: str) -> Table:
        definition = replace(self.target.definition, database=database, table=name)
        return replace(self.target, definition=definition)

    def checksums(
        self, partitions: Collection[str], copy: Table | None = None
    ) -> dict[str, tuple[Checksum, Checksum]]:
        """Returns the checksums of the source, or of `copy`, and of the target, from one query."""
        moment = int(time.time()) + self.expiry_margin_s

        def hashed(within: Table) -> str:
            return hashed_rows(self.table, within, partitions, moment, keys_only=self.keys_only)

        if copy:
            theirs = [totals(hashed(copy))]
        elif self.keys_only:
            rows = " UNION ALL ".join(s.select(hashed(table)) for s, table in self.origins.items())
            theirs = [totals(f"SELECT * FROM ({rows}) GROUP BY byoc_id, byoc_hash")]
        else:
            theirs = [shard.select(totals(hashed(table))) for shard, table in self.origins.items()]
        sides = [*((0, each) for each in theirs), (1, totals(hashed(self.target)))]
        query = " UNION ALL ".join(f"SELECT {side} AS side, * FROM ({q})" for side, q in sides)
        found: dict[tuple[str, int], Checksum] = defaultdict(Checksum)
        for row in self.workspace.session.rows(query, SPILL):
            found[row["byoc_id"], row["side"]] += Checksum(row["rows"], row["sum"])
        return {name: (found[name, 0], found[name, 1]) for name in partitions}
