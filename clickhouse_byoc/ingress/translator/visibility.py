"""Waits until a statement has taken effect on the other serving replicas.

The statement has succeeded, so its further steps run whatever happens here. A replica that stays
behind is noted in the trail, and reported at the end.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from functools import partial

from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.translator.client import Client
from clickhouse_byoc.sql import sources
from clickhouse_byoc.sql.context import Table, backquote
from clickhouse_byoc.sql.effects import Effect, read_entities, read_state
from clickhouse_byoc.sql.forms import (
    TIMEOUT_EXCEEDED,
    UNKNOWN_DATABASE,
    StepError,
    Steps,
    Wait,
    select,
)
from clickhouse_byoc.sql.refusals import NETWORK_ERROR
from clickhouse_byoc.sql.statement import Statement, quote

MIN_RETRY_S, MAX_RETRY_S = 0.02, 1
ERROR_TIMEOUT_S = 15
"""A replica may refuse for this long, for example a user that has just been created."""
OBJECTS = {b"TABLE", b"TABLES", b"VIEW", b"DICTIONARY", b"DICTIONARIES", b"INDEX", b"RENAME"}
Check = Callable[[Replica], Awaitable[bool]]


async def await_schema(client: Client, statement: Statement, *, has_waited: bool) -> None:
    """`has_waited` says that the server has awaited the replicas of the client's service."""
    service = client.replica.client_service
    others = [r for r in client.other_replicas() if not has_waited or r.client_service != service]
    words = {each.word for each in statement.tokens[:8]}
    if not others or words.isdisjoint(OBJECTS) or b"TEMPORARY" in words:
        return
    names = {client.context.database.encode(), *client.trail.names}

    def sync_named() -> Steps[bool]:
        shared = b"system.databases WHERE engine = 'Replicated'"
        for name in (yield from select(b"groupArray(name)", shared)):
            if name.encode() in names:
                yield from sync_database(name)
        return True

    await await_replicas(client, others, lambda other: client.ask_replica(other, sync_named()))


def sync_database(name: str) -> Steps[None]:
    patience = {"receive_timeout": str(sources.SYNC_TIMEOUT_S)}
    reply = yield Wait(b"SYSTEM SYNC DATABASE REPLICA " + backquote(name), patience)
    if reply.code not in ("", UNKNOWN_DATABASE, *sources.NOT_ALLOWED):
        raise StepError(reply)


async def await_database(client: Client, name: str) -> None:
    """ON CLUSTER does not wait for a replica that has not run such a statement before."""

    async def agrees(other: Replica) -> bool:
        own = await client.ask_replica(client.replica, read_engine(name))
        if own != await client.ask_replica(other, read_engine(name)):
            return False
        if own == "Replicated":  # from now on, the server waits for this replica
            await client.ask_replica(other, sync_database(name))
        return True

    await await_replicas(client, client.other_replicas(), agrees)


def read_engine(database: str) -> Steps[str]:
    """Returns an empty string if the database does not exist."""
    source = b"system.databases WHERE name = " + quote(database.encode())
    try:
        return str((yield from select(b"any(engine)", source)))
    except StepError as error:
        if error.reply.code != UNKNOWN_DATABASE:
            raise
        return ""  # a user cannot log in after it has dropped its default database


async def await_entities(client: Client, listings: Sequence[bytes]) -> None:
    """Each replica reads users, grants and functions from Keeper when it is notified."""

    async def agrees(other: Replica) -> bool:
        read = partial(read_entities, listings, client.trail.names)
        own = await client.ask_replica(client.replica, read())
        return own is None or own == await client.ask_replica(other, read())

    await await_replicas(client, client.other_replicas(), agrees)


async def await_table(client: Client, table: Table, effect: Effect) -> None:
    """Waits only for what the statement has changed: a queue may also hold hours of merges."""
    row_counts: list[int] = []

    async def has_applied(other: Replica) -> bool:
        if (own := await client.ask_replica(client.replica, read_state(table))) is None:
            return True
        row_counts.append(own.rows)
        compares_rows = Effect.MERGES in effect
        if Effect.PATCHES in effect:
            await client.ask_replica(other, sources.catch_up([own.table]))
        elif effect & (Effect.PARTS | Effect.MUTATIONS):
            is_synced = await client.ask_replica(other, sources.sync_parts(own.table))
            compares_rows = Effect.PARTS in effect and not is_synced
        theirs = await client.ask_replica(other, read_state(table))
        if theirs is None or theirs.version < own.version:
            return False
        if Effect.MUTATIONS in effect and theirs.pending_mutations > own.pending_mutations:
            return False
        # While rows are inserted, two replicas may never have the same number at the same moment.
        return not compares_rows or min(row_counts) <= theirs.rows <= max(row_counts)

    await await_replicas(client, client.other_replicas(), has_applied)


async def await_replicas(client: Client, replicas: Sequence[Replica], check: Check) -> None:
    """The longer the statement has taken, the longer the others may take."""
    now_s, lagging = time.monotonic(), client.trail.lagging
    deadline_s = now_s + sources.SYNC_TIMEOUT_S + 3 * (now_s - client.trail.started_s)

    async def follow(other: Replica) -> None:
        polling = asyncio.create_task(poll(other, check))
        try:
            while not (await asyncio.wait([polling], timeout=MAX_RETRY_S))[0]:
                if all(each.name != other.name for each in client.other_replicas()):
                    return  # it has lost its clients
                if time.monotonic() > deadline_s:
                    lagging[other.name] = "It is behind, or does not respond."
                    return
            if problem := polling.result():
                lagging[other.name] = problem
        finally:
            polling.cancel()

    with suppress(StepError):  # a cancel ends the wait, and the next step sees it
        await client.wait_for(
            asyncio.gather(*(follow(r) for r in replicas if r.name not in lagging))
        )


async def poll(other: Replica, check: Check) -> str:
    """Returns an empty string when the check has passed, or else an error that does not go away."""
    pause_s, answered_s = MIN_RETRY_S, time.monotonic()
    while True:
        try:
            if await check(other):
                return ""
            answered_s = time.monotonic()
        except StepError as error:
            may_leave = error.reply.code in (NETWORK_ERROR, TIMEOUT_EXCEEDED)
            if not may_leave and time.monotonic() - answered_s > ERROR_TIMEOUT_S:
                return error.reply.reason
        await asyncio.sleep(pause_s)
        pause_s = min(2 * pause_s, MAX_RETRY_S)
