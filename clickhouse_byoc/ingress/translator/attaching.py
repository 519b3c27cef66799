"""Fails an ATTACH PARTITION whose detached data is missing, outdated or not all attached.

A new replica copies no detached parts, and one that slept detaches what it had before. The server
takes both for success. The statement is not sent elsewhere: what another replica has may be the
leftover of a partition that is attached.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.translator.client import Client
from clickhouse_byoc.sql.context import Table
from clickhouse_byoc.sql.forms import ACCESS_DENIED, StepError, Steps, failure, select_rows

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
SELECT partition_id, count() AS parts FROM system.detached_parts
WHERE (database, table) IN [%s] AND reason = '' GROUP BY partition_id
)"""
EQUAL_PARTS = (
    "Some parts are still detached, because they have the same rows as one that was attached"
    " (partition IDs {}). To attach them, set the table's replicated_deduplication_window to 0,"
    " repeat the statement, and reset that setting."
)
NOT_VISIBLE = (
    "The table has as many rows as before, and it is unknown whether another replica has the"
    " detached data. To have the replicas compared, grant SELECT ON system.detached_parts to this"
    " user, and repeat the statement."
)
Versions = Mapping[tuple[Table, str], int]
"""Maps each detached partition to the block number of its last insert or mutation."""
Holders = Sequence[tuple[Replica, Versions]]
"""The detached data of each other replica that takes writes."""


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


def count_detached(tables: Sequence[Table]) -> Steps[dict[str, int]]:
    """Returns the number of detached parts in each partition."""
    source = DETACHED_COUNTS % b", ".join(table.pair for table in tables)
    rows = yield from select_rows(source, b"partition_id", b"parts")
    return {partition: int(parts) for partition, parts in rows}


def check_whole(tables: Sequence[Table], before: Mapping[str, int]) -> Steps[None]:
    """Raises StepError if a partition was attached only in part. A table with a deduplication
    window attaches only one of several equal parts, whatever the settings of the query."""
    after = yield from count_detached(tables)
    if left := sorted(each for each, parts in after.items() if parts < before.get(each, 0)):
        raise failure(DUPLICATE_DATA_PART, EQUAL_PARTS.format(", ".join(left[:5])))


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
