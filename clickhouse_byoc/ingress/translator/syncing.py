"""Gives replicas the rows that a mutation reads, or the parts that a statement moves."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence

from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.translator.client import Client
from clickhouse_byoc.sql import sources
from clickhouse_byoc.sql.context import Table
from clickhouse_byoc.sql.databases import sql_tuple
from clickhouse_byoc.sql.forms import (
    TIMEOUT_EXCEEDED,
    Question,
    StepError,
    Steps,
    Wait,
    failure,
    is_granted,
    run,
)
from clickhouse_byoc.sql.mutations import changed_table, reads_dictionaries, with_condition
from clickhouse_byoc.sql.statement import Statement

OTHERS_TIMEOUT_S = 10
MERGES_TIMEOUT_S = 3
CLOCK_SKEW_S = 5
GUARD = (
    "1 IN (SELECT 1 + throwIf(displayName() NOT IN {synced}"
    " AND (SELECT max(absolute_delay) > toInt64(now()) - {since}"
    " FROM system.replicas WHERE (database, table) IN ({tables})),"
    " 'This replica does not yet have the rows that the mutation reads'))"
)
"""The scalar subquery runs before the server chooses the parts that the mutation reads. Any later,
it would count rows that arrived in between. IN keeps the initiator from evaluating it for all."""
LOCAL_GUARD = (
    "1 IN (SELECT 1 + throwIf(displayName() NOT IN {synced},"
    " 'The mutation reads what only another replica has, such as its dictionary'))"
)
GUARD_GRANT = b"SELECT(database, table, absolute_delay) ON system.replicas"
SYNC = b"SYSTEM SYNC REPLICA %s"
MUTATIONS = b"SELECT count() FROM system.mutations WHERE (database, table) = %s AND NOT is_done"


async def sync_sources(client: Client, statement: Statement) -> bytes:
    """Waits until the serving replicas have the rows of the tables that a mutation may read, and
    returns the mutation with a guard against all others."""
    found = await client.ask(sources.find_sources(statement, client.context))
    tables, started_s, own = found.replicated, time.time(), client.replica
    await sync_or_refuse(client, own, sync_or_catch_up(tables, sources.SYNC_TIMEOUT_S))
    if (found.local or reads_dictionaries(statement)) and changed_table(
        statement
    ) not in found.local:
        return only_on([own], statement)
    if not tables:
        return statement.text

    async def is_synced(other: Replica) -> bool:
        try:
            async with asyncio.timeout(OTHERS_TIMEOUT_S):
                await client.ask_replica(other, sync_or_catch_up(tables, OTHERS_TIMEOUT_S))
        except StepError, TimeoutError:
            return False  # the guard holds it back
        return True

    others = client.other_replicas()
    results = await client.wait_for(asyncio.gather(*map(is_synced, others)))
    synced = [own, *(each for each, result in zip(others, results, strict=True) if result)]
    if not await client.ask(is_granted(GUARD_GRANT)):
        return only_on(synced, statement)
    return with_condition(statement, guard(synced, tables, started_s))


def only_on(replicas: Sequence[Replica], statement: Statement) -> bytes:
    """Restricts the mutation to these replicas. The others copy its result."""
    names = sql_tuple([each.name.encode() for each in replicas])
    return with_condition(statement, LOCAL_GUARD.format(synced=names).encode())


def guard(synced: Sequence[Replica], tables: Sequence[Table], started_s: float) -> bytes:
    """A condition that fails on a replica that lacks rows from before the mutation, such as one
    that is joining or waking up. That replica tries again, or fetches the result of another."""
    return GUARD.format(
        synced=sql_tuple([each.name.encode() for each in synced]),
        since=int(started_s) + CLOCK_SKEW_S,
        tables=b", ".join(each.pair for each in tables).decode(),
    ).encode()


async def sync_or_refuse(client: Client, replica: Replica, steps: Steps[None]) -> None:
    async def sync() -> None:
        try:
            await client.ask_replica(replica, steps)
        except StepError as error:
            message = "The statement was not started, because its tables could not be synced: "
            raise failure(error.reply.code, message + error.reply.reason) from None

    await client.wait_for(sync())


def sync_or_catch_up(tables: Sequence[Table], timeout_s: int) -> Steps[None]:
    """Without the grant to sync, it waits only for inserts."""
    try:
        yield from sync_tables(tables, timeout_s)
    except StepError as error:
        if error.reply.code not in sources.NOT_ALLOWED:
            raise
        yield from sources.catch_up(tables)


def sync_tables(tables: Sequence[Table], timeout_s: int) -> Steps[None]:
    """Merges of a large table can take hours, so it waits for them only briefly. Inserts and
    earlier mutations are always awaited."""
    for table in tables:
        reply = yield Wait(SYNC % table, {"receive_timeout": str(MERGES_TIMEOUT_S)})
        if reply.code == TIMEOUT_EXCEEDED:
            pending = yield Question(MUTATIONS % table.pair)
            mode = b" LIGHTWEIGHT" if pending.text == "0" else b""
            yield from run(Wait(SYNC % table + mode, {"receive_timeout": str(timeout_s)}))
        elif reply.code:
            raise StepError(reply)
