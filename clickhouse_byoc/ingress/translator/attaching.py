"""Fails an ATTACH PARTITION whose detached data is missing or outdated, and attaches equal parts.

A new replica copies no detached parts, and one that slept detaches what it had before. The server
takes both for success. The statement is not sent elsewhere: what another replica has may be the
leftover of a partition that is attached.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.translator.client import Client
from clickhouse_byoc.sql.context import Table
from clickhouse_byoc.sql.forms import (
    ACCESS_DENIED,
    Cleanup,
    Remainder,
    StepError,
    Steps,
    failure,
    run,
    select,
    select_rows,
)
from clickhouse_byoc.sql.statement import quote

NO_SUCH_DATA_PART, DUPLICATE_DATA_PART = "232", "235"
NOT_COMPARED = (
    "The detached data of the replicas could not be compared, so the partition may still be"
    " detached. Repeat the statement. The cause is: "
)
DETACHED = b"""(
SELECT partition_id,
    max(greatest(max_block_number, toInt64OrZero(splitByChar('_', name)[5]))) AS version
FROM system.detached_parts
WHERE (database, table) = %s AND reason = '' AND max_block_number IS NOT NULL
GROUP BY partition_id
)"""
DETACHED_COUNTS = b"""(
SELECT database, table, partition_id, count() AS parts FROM system.detached_parts
WHERE (database, table) IN [%s] AND reason = '' GROUP BY database, table, partition_id
)"""
WINDOW = b"replicated_deduplication_window"
OWN_WINDOW = b"any(extract(engine_full, ' %s = ([^,]+)'))" % WINDOW
EQUAL_PARTS = (
    "Parts are still detached, because they have the same rows as one that was attached. To attach"
    f" them, set the table's {WINDOW.decode()} to 0, repeat the statement, and reset that setting."
)
NOT_VISIBLE = (
    "The table has as many rows as before, and it is unknown whether another replica has the"
    " detached data. To have the replicas compared, grant SELECT ON system.detached_parts to this"
    " user, and repeat the statement."
)
Versions = Mapping[tuple[Table, str], int]
"""Maps each detached partition to the block number of its last insert or mutation."""
Counts = Mapping[tuple[Table, str], int]
"""Maps each detached partition to its number of parts."""
Holders = Sequence[tuple[Replica, Versions]]
"""The detached data of each other replica that takes writes."""


class Completion(Remainder):
    """An ATTACH of the parts that the client's statement has left. The replicas are not compared
    again, because the others may still have all detached parts."""


def check_current(own: Versions, others: Holders) -> None:
    """Raises StepError if another replica has newer detached data."""
    for other, theirs in others:
        if newer := {key[1] for key, version in own.items() if theirs.get(key, -1) > version}:
            raise failure(NO_SUCH_DATA_PART, explain(other, newer))


def check_attached(before: Versions, after: Versions | None, others: Holders) -> None:
    """Raises StepError if the statement attached nothing on the client's replica, while
    another replica has other detached partitions."""
    if after is not None and before != after:
        return
    for other, theirs in others:
        if elsewhere := {key[1] for key in theirs if key not in before}:
            raise failure(NO_SUCH_DATA_PART, explain(other, elsewhere))


async def find_holders(client: Client, tables: Sequence[Table]) -> Holders:
    holders = []
    for other in client.other_writers():
        versions = await client.ask_replica(other, detached_versions(tables))
        if versions is None:
            raise failure(ACCESS_DENIED, f"{NOT_COMPARED}Not enough privileges on {other.name}.")
        holders.append((other, versions))
    return holders


def detached_versions(tables: Sequence[Table]) -> Steps[Versions | None]:
    """Returns None if the user may not see detached parts. Raises StepError on any other error,
    because the checks would pass without the answer."""
    found = {}
    for table in tables:
        try:
            rows = yield from select_rows(DETACHED % table.pair, b"partition_id", b"version")
            found.update({(table, partition): int(version) for partition, version in rows})
        except StepError as error:
            if error.reply.code != ACCESS_DENIED:
                raise failure(error.reply.code, NOT_COMPARED + error.reply.reason) from None
            return None
    return found


def count_detached(tables: Sequence[Table]) -> Steps[Counts]:
    source = DETACHED_COUNTS % b", ".join(table.pair for table in tables)
    rows = yield from select_rows(source, b"database", b"table", b"partition_id", b"parts")
    return {(Table(database=db, name=name), key): int(parts) for db, name, key, parts in rows}


def attach_equal_parts(tables: Sequence[Table], before: Counts) -> Steps[None]:
    """Completes the partitions that were attached only in part. A table with a deduplication window
    attaches only one of several equal parts, whatever the settings of the query."""
    after = yield from count_detached(tables)
    left = [key for key, parts in after.items() if parts < before.get(key, 0)]
    for table in sorted({table for table, _ in left}):
        commands = (b"ATTACH PARTITION ID " + quote(id_.encode()) for t, id_ in left if t == table)
        yield from alter_without_window(table, b", ".join(commands))
    if left and not (yield from count_detached(tables)).keys().isdisjoint(left):
        raise failure(DUPLICATE_DATA_PART, EQUAL_PARTS)


def alter_without_window(table: Table, commands: bytes) -> Steps[None]:
    """A window of 0 may be that of another such statement, which will restore it."""
    alter = b"ALTER TABLE %s " % table
    window = yield from select(OWN_WINDOW, b"system.tables WHERE (database, name) = " + table.pair)
    if window == "0":
        yield from run(Completion(alter + commands))
        return
    modify = alter + b"MODIFY SETTING %s = " % WINDOW
    restore = modify + window.encode() if window else alter + b"RESET SETTING " + WINDOW
    reply = yield Remainder(modify + b"0")
    if reply.code == ACCESS_DENIED:
        raise failure(DUPLICATE_DATA_PART, EQUAL_PARTS)
    reply = reply if reply.code else (yield Completion(alter + commands))
    if (restored := (yield Cleanup(restore, database=table.database))).code:
        reply = reply if reply.code else restored
        reply = reply.with_note(f"The table may now ignore tokens. Run: {restore.decode()}")
    if reply.code:
        raise StepError(reply.with_note("At least some of the parts were attached."))


def check_part_attached(tables: Sequence[Table], before: Counts) -> Steps[None]:
    """The equal part may be this one, attached on another replica. So it is not forced."""
    if before and (yield from count_detached(tables)) == before:
        raise failure(DUPLICATE_DATA_PART, EQUAL_PARTS)


def count_rows(tables: Sequence[Table]) -> Steps[list[list[str]]]:
    """Every user may read this about its own tables."""
    pairs = b", ".join(table.pair for table in tables)
    source = b"system.tables WHERE (database, name) IN [%s]" % pairs
    return (yield from select_rows(source, b"ifNull(total_rows, 0)"))


def check_rows_changed(tables: Sequence[Table], before: list[list[str]]) -> Steps[None]:
    """For a user who cannot see detached parts, only new rows show that any were attached."""
    if (yield from count_rows(tables)) == before:
        raise failure(ACCESS_DENIED, NOT_VISIBLE)


def explain(holder: Replica, partitions: set[str]) -> str:
    service = holder.client_service.removeprefix(f"{holder.warehouse}-")
    rid = holder.name.rpartition("-")[2]
    return (
        "Nothing was attached. This replica lacks detached data that another one has (partition IDs"
        f" {', '.join(sorted(partitions)[:5])}). If the table lacks those rows, send the statement"
        f" with `byoc sql {service} --replica {rid}`."
    )
