"""Copies partitions into a staging table, from which each replaces its target in one step.

That triggers no materialized view. An empty partition is attached instead, which removes nothing.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.importing.catalog import WORK_DATABASE, Part, Partitions, one_of
from clickhouse_byoc.operations.importing.partitions import (
    Record,
    State,
    count_rows,
    digest,
    fingerprint,
    has_gap,
    mark,
    pieces,
    version,
)
from clickhouse_byoc.operations.importing.session import Session, Settings
from clickhouse_byoc.operations.importing.source import Shard
from clickhouse_byoc.operations.importing.transfer import Snapshot, Transfer
from clickhouse_byoc.operations.importing.workspace import PIECE, Workspace, work_table
from clickhouse_byoc.warehouses.server.sharing_statements import attach, rename_table
from clickhouse_byoc.warehouses.server.statements import UNCHECKED_DROP, identifier, literal

WANTED = (State.MISSING, State.OUTDATED)
MAX_ASSEMBLIES = 4
MAX_INSERT_THREADS = 8
"""The server never uses more threads than it has processors."""
INSERT: Settings = {
    "insert_allow_materialized_columns": 1,
    "insert_deduplicate": 0,
    "insert_null_as_default": 0,
    "async_insert": 0,
    "max_partitions_per_insert_block": 0,
    "parallel_distributed_insert_select": 0,
}
INSERTION_ORDER = "toInt64(splitByChar('_', _part)[2]), _part_offset"


class TableError(OperationError):
    """The rows of one table cannot be copied."""


@dataclass(frozen=True, kw_only=True)
class Copier:
    transfer: Transfer
    batch_bytes: int
    on_rows: Callable[[int], None]
    """Receives the number of rows of the batch that have arrived."""

    @property
    def workspace(self) -> Workspace:
        return self.transfer.workspace

    @property
    def session(self) -> Session:
        return self.workspace.session

    def copy(self, batch: Collection[str]) -> str:
        """Copies the partitions that need it. Returns the staging table, if any."""
        transfer = self.transfer
        before = settle(transfer, batch)
        wanted = self.replaceable(before, before.theirs)
        if not wanted:
            return ""
        theirs = {name: before.theirs[name] for name in wanted}
        staging = self.assemble(theirs)
        self.publish(staging, theirs)
        for name, parts in theirs.items():
            if pieces(parts, self.batch_bytes):
                self.drop_pieces(name, parts)
        return staging

    def drop_pieces(self, partition: str, copied: list[Part]) -> None:
        """While the source writes to a partition, its pieces are kept for the next run."""
        now = self.transfer.source_parts([partition]).get(partition, [])
        written = version(self.transfer.table, now) != version(self.transfer.table, copied)
        kept = [self.piece_name(partition, each, now) for each in now] if written else []
        self.workspace.drop_all(piece_prefix(self.transfer, partition), but=kept)

    def replaceable(self, seen: Snapshot, partitions: Collection[str]) -> list[str]:
        table, source = self.transfer.table, self.transfer.source
        return [name for name in sorted(partitions) if seen.state(table, source, name) in WANTED]

    def assemble(self, theirs: Partitions) -> str:
        """Builds a staging table with the rows that each shard had at one point in time.

        That holds if the source still has the parts of all pieces after the rest was read.
        """
        if len(theirs) == 1:
            [(partition, parts)] = theirs.items()
            for _ in range(MAX_ASSEMBLIES):
                if not (separate := pieces(parts, self.batch_bytes)):
                    break
                copied = self.copy_pieces(partition, parts, separate)
                staging = self.join_pieces(partition, parts, separate) if copied else ""
                if copied and not staging:
                    break
                earlier, parts = parts, self.transfer.source_parts([partition]).get(partition, [])
                if staging and all(is_unchanged(each, earlier, parts) for each in separate):
                    return staging
                self.workspace.drop([staging] if staging else [])
        staging = self.workspace.create_staging(self.transfer.target)
        self.insert_rest(staging, theirs, [], 0)
        return staging

    def copy_pieces(self, partition: str, parts: list[Part], separate: list[Part]) -> bool:
        """Returns False if the source merged a part before it was read."""
        done = 0
        for part in separate:
            if not self.copy_piece(partition, parts, part, done):
                return False
            done += part.rows
        return True

    def join_pieces(self, partition: str, parts: list[Part], separate: list[Part]) -> str:
        """Returns the staging table, or "" if the pieces cannot be joined whole."""
        staging = self.workspace.create_staging(self.transfer.target)
        names = [self.piece_name(partition, part, parts) for part in separate]
        for name in names:
            self.session.run(attach((WORK_DATABASE, staging), (WORK_DATABASE, name), None))
        # ClickHouse silently skips a part that equals one from an earlier ATTACH. A deduplication
        # window of 0 does not prevent that: it only lets a background task forget the earlier one.
        if self.workspace.have_equal_parts(names):
            self.workspace.drop([staging])
            return ""
        self.insert_rest(staging, {partition: parts}, separate, count_rows(separate))
        return staging

    def copy_piece(self, partition: str, parts: list[Part], part: Part, done: int) -> bool:
        name = self.piece_name(partition, part, parts)
        if name in self.workspace.tables():
            if self.is_intact(name):
                return True
            self.workspace.drop([name])
        staging = self.workspace.create_staging(self.transfer.target)
        shard = next(each for each in self.transfer.origins if each.number == part.shard)
        self.insert(staging, shard, f"_part = {literal(part.name)}", done)
        now = self.transfer.source_parts([partition]).get(partition, [])
        if not is_unchanged(part, parts, now):
            self.workspace.drop([staging])
            return False
        self.session.run(rename_table(WORK_DATABASE, staging, name))
        return True

    def piece_name(self, partition: str, part: Part, parts: Sequence[Part]) -> str:
        content = digest(self.transfer.source, self.transfer.table.columns, part, patches(parts))
        return piece_prefix(self.transfer, partition) + content

    def is_intact(self, piece: str) -> bool:
        """Parts are lost with a replica that is gone before another has fetched them."""
        self.workspace.sync(WORK_DATABASE, piece)
        where = f"database = {literal(WORK_DATABASE)} AND table = {literal(piece)}"
        found = self.session.rows(f"SELECT lost_part_count FROM system.replicas WHERE {where}")
        return not any(row["lost_part_count"] for row in found)

    def insert_rest(self, staging: str, theirs: Partitions, without: list[Part], done: int) -> None:
        """Rows that are sorted for the copy would mix partitions in every block."""
        merges = self.transfer.table.merges_rows
        for shard, table in self.transfer.origins.items():
            for group in [[each] for each in theirs] if merges else [list(theirs)]:
                where = "1" if table.is_log else one_of("_partition_id", group)
                if taken := [each.name for each in without if each.shard == shard.number]:
                    where += f" AND NOT {one_of('_part', taken)}"
                self.insert(staging, shard, where, done)
                parts = [each for name in group for each in theirs[name] if each not in without]
                done += count_rows([each for each in parts if each.shard == shard.number])

    def insert(self, staging: str, shard: Shard, where: str, done: int) -> None:
        """In engines such as ReplacingMergeTree, the order of insertion decides which row stays. So
        rows with the same key are read and written in that order."""
        table = self.transfer.origins[shard]
        columns = ", ".join(identifier(each.name) for each in self.transfer.table.columns)
        query = f"SELECT {columns} FROM {table.quoted} WHERE {where}"
        if table.merges_rows:
            query += " ORDER BY " + ", ".join(filter(None, [table.sorting_key, INSERTION_ORDER]))
        self.session.insert(
            f"INSERT INTO {work_table(staging)} ({columns}) {shard.select(query)}",
            {**INSERT, "max_insert_threads": 1 if table.merges_rows else MAX_INSERT_THREADS},
            lambda rows: self.on_rows(done + rows),
        )

    def publish(self, staging: str, theirs: Partitions) -> None:
        transfer = self.transfer
        staged = transfer.parts_of(transfer.like_target(WORK_DATABASE, staging))
        if strays := sorted(staged.keys() - theirs.keys()):
            raise TableError(
                f"rows of partition {min(theirs)} belong to {strays[0]} in the warehouse. The"
                " partition key depends on the time zone or the version of the server"
            )
        # The copy may have taken hours, in which a client may have written to the target.
        self.workspace.sync(*transfer.target.key)
        now = Snapshot(
            theirs=theirs,
            ours=transfer.parts_of(transfer.target, theirs),
            records=self.workspace.read_records(transfer.target, theirs),
        )
        self.drop_emptied(now, (theirs.keys() - staged.keys()) & now.ours.keys())
        intents = {
            name: Record(
                source=transfer.source,
                version=version(transfer.table, theirs[name]),
                fingerprint=fingerprint(transfer.table, theirs[name]),
                mark=mark(now.ours.get(name, [])),
                staging=staging,
            )
            for name in self.replaceable(now, staged)
        }
        if not intents:
            return
        self.workspace.write_records(transfer.target, intents)
        commands = (
            f"{'REPLACE' if name in now.ours else 'ATTACH'} PARTITION ID {literal(name)}"
            f" FROM {work_table(staging)}"
            for name in intents
        )
        statement = f"ALTER TABLE {transfer.target.quoted} {', '.join(commands)}"
        self.session.run(statement, {**UNCHECKED_DROP, "alter_sync": 1})
        ours = transfer.parts_of(transfer.target, intents)
        # More rows than were staged mean that a client has just written. Keeping the old mark
        # records that.
        done = {
            name: replace(intent, staging="", mark=mark(ours.get(name, [])))
            for name, intent in intents.items()
            if count_rows(ours.get(name, [])) <= count_rows(staged[name])
        }
        self.workspace.write_records(transfer.target, done)
        check_gaps({name: intents[name] for name in done}, ours)

    def drop_emptied(self, now: Snapshot, partitions: Collection[str]) -> None:
        """Drops partitions that a DELETE has emptied, whose parts the source still has.

        The source is counted again, because a staging table can also be empty after losing rows.
        """
        names = self.replaceable(now, partitions)
        checksums = self.transfer.checksums(names) if names else {}
        later = self.transfer.observe(names) if names else now
        for name in self.replaceable(later, names):
            if not checksums[name][0].rows:
                drop = (
                    f"ALTER TABLE {self.transfer.target.quoted} DROP PARTITION ID {literal(name)}"
                )
                self.session.run(drop, {**UNCHECKED_DROP, "alter_sync": 1})


def settle(transfer: Transfer, partitions: Collection[str]) -> Snapshot:
    """Completes the records of an interrupted replacement and returns the current state.

    The partition was replaced if it has changed and equals the staging table.
    """
    seen = transfer.observe(partitions)
    settled = {}
    for name, record in seen.records.items():
        if not record.staging:
            continue
        now = mark(seen.ours.get(name, []))
        settled[name] = replace(record, staging="", version="")
        if now > record.mark and record.staging in transfer.workspace.tables():
            transfer.workspace.sync(WORK_DATABASE, record.staging)
            copy = transfer.like_target(WORK_DATABASE, record.staging)
            staged, present = transfer.checksums([name], copy)[name]
            if staged == present:
                settled[name] = replace(record, staging="", mark=now)
    transfer.workspace.write_records(transfer.target, settled)
    check_gaps({name: seen.records[name] for name in settled}, seen.ours)
    return replace(seen, records={**seen.records, **settled})


def check_gaps(intents: Mapping[str, Record], ours: Partitions) -> None:
    """ClickHouse has no conditional REPLACE, so a write just before one is noticed only later."""
    if hit := [name for name, intent in intents.items() if has_gap(intent, ours.get(name, []))]:
        raise TableError(
            f"a client may have written to partition {', '.join(hit)} just before the import"
            " replaced it. Such a write is lost: repeat it after the last import"
        )


def is_unchanged(part: Part, earlier: Sequence[Part], now: Sequence[Part]) -> bool:
    return part in now and patches(now) == patches(earlier)


def patches(parts: Sequence[Part]) -> list[str]:
    return sorted(each.name for each in parts if each.is_patch)


def piece_prefix(transfer: Transfer, partition: str) -> str:
    return f"{PIECE}{digest(transfer.target.uuid, partition)}_"
