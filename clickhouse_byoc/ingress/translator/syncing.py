"""Makes other replicas catch up with the client's replica."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass

from clickhouse_byoc.ingress.directory import Directory, Replica
from clickhouse_byoc.ingress.translator.client import (
    Answer,
    Client,
    StatementError,
    refusal,
)
from clickhouse_byoc.sql.databases import hidden_names, sql_tuple, unshared_among
from clickhouse_byoc.sql.mutations import (
    changed_table,
    names_in,
    reads_dictionaries,
    with_condition,
)
from clickhouse_byoc.sql.refusals import NETWORK_ERROR
from clickhouse_byoc.sql.statement import Statement
from clickhouse_byoc.warehouses.server.statements import identifier, literal

SYNC_TIMEOUT_S = 120
OTHERS_TIMEOUT_S = 10
MERGES_TIMEOUT_S = 3
CLOCK_SKEW_S = 5
DATABASE_TIMEOUT_S = 30
RETRY_S = 0.25
TIMEOUT_EXCEEDED = "159"

TABLES = """
SELECT database, name, toString(uuid) AS id, startsWith(engine, 'Replicated') AS replicated,
    engine IN ('Memory', 'Buffer') AS local,
    if(replicated, '', create_table_query) AS definition
FROM system.tables
WHERE (database = currentDatabase() OR database IN {databases}) AND {names}
    AND database NOT IN ('system', 'information_schema', 'INFORMATION_SCHEMA')
"""
DATABASES = """
SELECT name FROM system.databases
WHERE engine = 'Replicated' AND (name = currentDatabase() OR name IN {databases})
"""
GUARD = (
    "1 IN (SELECT 1 + throwIf(displayName() NOT IN {synced}"
    " AND (SELECT max(absolute_delay) > toInt64(now()) - {since}"
    " FROM system.replicas WHERE (database, table) IN ({tables})),"
    " 'This replica does not yet have the rows that the mutation reads'))"
)
"""The scalar subquery runs before the server chooses the parts that the mutation reads. Any later,
it would count rows that arrived in between. IN keeps the initiator from evaluating it for all."""
LOCAL_GUARD = (
    "1 IN (SELECT 1 + throwIf(displayName() != {own},"
    " 'The mutation reads what only another replica has, such as its dictionary'))"
)
SYNC = "SYSTEM SYNC REPLICA {}"
MUTATIONS = "SELECT count() FROM system.mutations WHERE (database, table, is_done) = ({}, {}, 0)"


@dataclass(frozen=True, kw_only=True, order=True)
class Table:
    database: str
    name: str

    def __str__(self) -> str:
        return f"{identifier(self.database)}.{identifier(self.name)}"


async def sync_sources(client: Client, directory: Directory, statement: Statement) -> bytes:
    """Waits until the serving replicas have the rows of the tables that a mutation may read, and
    returns the mutation with a guard against all others. Raises StatementError."""
    tables, local = await find_tables(client, statement)
    started_s = time.time()
    own = await sync_own(client, directory, tables)
    if (local or reads_dictionaries(statement)) and changed_table(statement) not in local:
        return only_on(own, statement)
    others = writers(client, directory)
    deadline_s = time.monotonic() + OTHERS_TIMEOUT_S
    problems = await asyncio.gather(*(sync(client, each, tables, deadline_s) for each in others))
    synced = [own, *(each for each, error in zip(others, problems, strict=True) if error is None)]
    return with_condition(statement, guard(synced, tables, started_s)) if tables else statement.text


def only_on(own: Replica, statement: Statement) -> bytes:
    """Restricts the mutation to one replica. The other replicas copy its result."""
    return with_condition(statement, LOCAL_GUARD.format(own=literal(own.name)).encode())


async def sync_own(client: Client, directory: Directory, tables: Sequence[Table]) -> Replica:
    """Gives the client's replica the rows that others have taken. Raises StatementError."""
    own = await find_replica(client, directory)
    await sync_or_refuse(client, own, tables)
    return own


async def sync_writers(client: Client, directory: Directory, tables: Sequence[Table]) -> None:
    """Each replica detaches the parts that it has, and forgets the inserts and mutations that were
    still queued for them. Raises StatementError."""
    for other in writers(client, directory):
        await sync_or_refuse(client, other, tables)


async def sync_or_refuse(client: Client, replica: Replica, tables: Sequence[Table]) -> None:
    if problem := await sync(client, replica, tables, time.monotonic() + SYNC_TIMEOUT_S):
        message = "The statement was not started, because its tables could not be synced: "
        raise refusal(problem.code, message + problem.reason, problem.status)


def guard(synced: Sequence[Replica], tables: Sequence[Table], started_s: float) -> bytes:
    """A condition that fails on a replica that lacks rows from before the mutation, such as one
    that is joining or waking up. That replica tries again, or fetches the result of another."""
    return GUARD.format(
        synced=sql_tuple([each.name.encode() for each in synced]),
        since=int(started_s) + CLOCK_SKEW_S,
        tables=", ".join(f"({literal(each.database)}, {literal(each.name)})" for each in tables),
    ).encode()


async def find_sources(client: Client, statement: Statement) -> Sequence[Table]:
    replicated, _ = await find_tables(client, statement)
    return replicated


async def find_tables(client: Client, statement: Statement) -> tuple[Sequence[Table], set[bytes]]:
    """Replicated tables that the statement names, also through views, and the names of those
    whose rows are only on this replica. One too many is harmless."""
    names = names_in(statement) | parameter_names(client)
    while True:
        merges = not names.isdisjoint((b"merge", b"Merge"))  # it matches names with a pattern
        chosen = "1" if merges else f"name IN {hidden_names(names)}"
        rows = await client.rows(
            TABLES.format(databases=hidden_names(names), names=chosen).encode()
        )
        known = len(names)
        for row in rows:
            if not row["replicated"]:
                names |= names_in(Statement.parse(row["definition"].encode()))
                names.add(f".inner_id.{row['id']}".encode())
        if len(names) == known:
            found = [Table(database=r["database"], name=r["name"]) for r in rows if r["replicated"]]
            return found, {row["name"].encode() for row in rows if row["local"]}


async def is_shared(client: Client, statement: Statement) -> bool:
    """Checks whether all databases that the statement may name are Replicated."""
    return not await client.rows(unshared_among(names_in(statement) | parameter_names(client)))


async def find_replica(client: Client, directory: Directory) -> Replica:
    """Finds the replica that has just answered. The directory file may be slightly behind."""
    for _ in range(40):
        if found := directory.find(client.replica):
            return found
        await asyncio.sleep(RETRY_S)
    raise refusal(NETWORK_ERROR, f"The ingress does not know replica {client.replica} yet.", 503)


async def sync(
    client: Client, replica: Replica, tables: Sequence[Table], deadline_s: float
) -> Answer | None:
    """Returns the first error, if there is one."""
    for table in tables:
        answer = await sync_table(client, replica.address, table, deadline_s)
        if not answer.ok:
            return answer
    return None


async def sync_table(client: Client, address: str, table: Table, deadline_s: float) -> Answer:
    """Merges of a large table can take hours, so it waits for them only briefly. Inserts and
    earlier mutations are always awaited."""
    answer = await sync_briefly(client, address, table)
    if answer.code != TIMEOUT_EXCEEDED:
        return answer
    pending = MUTATIONS.format(literal(table.database), literal(table.name))
    mutations = await client.ask(address, pending, {})
    mode = " LIGHTWEIGHT" if mutations.ok and mutations.text == "0" else ""
    left_s = max(int(deadline_s - time.monotonic()), 1)
    return await client.ask(address, SYNC.format(table) + mode, {"receive_timeout": left_s})


async def sync_briefly(client: Client, address: str, table: Table) -> Answer:
    return await client.ask(address, SYNC.format(table), {"receive_timeout": MERGES_TIMEOUT_S})


async def sync_schema(client: Client, directory: Directory, statement: Statement) -> None:
    """The server waits only for the replicas of the client's service. The statement has succeeded,
    so an error here is not reported: that replica applies it later."""
    others = other_serving_replicas(client, directory)
    if not others:
        return
    names = hidden_names(names_in(statement) | parameter_names(client))
    patience = {"receive_timeout": SYNC_TIMEOUT_S}
    try:
        databases = await client.rows(DATABASES.format(databases=names).encode())
    except StatementError:
        return
    for row in databases:
        query = f"SYSTEM SYNC DATABASE REPLICA {identifier(row['name'])}"
        await asyncio.gather(*(client.ask(each.address, query, patience) for each in others))


async def sync_result(
    client: Client, directory: Directory, statement: Statement, *, briefly: bool
) -> None:
    """Other replicas apply an ALTER from the queue of the table, not from that of the database. It
    has succeeded, so errors are not reported. That queue may also hold long merges and fetches."""
    others, deadline_s = (
        other_serving_replicas(client, directory),
        time.monotonic() + SYNC_TIMEOUT_S,
    )
    with suppress(StatementError):
        for table in await find_sources(client, statement) if others else ():
            await asyncio.gather(
                *(
                    sync_briefly(client, each.address, table)
                    if briefly
                    else sync_table(client, each.address, table, deadline_s)
                    for each in others
                )
            )


async def await_database(
    client: Client, directory: Directory, name: bytes, *, exists: bool
) -> None:
    """ON CLUSTER does not wait for a replica that has not run such a statement before."""
    query, outdated = f"EXISTS DATABASE {name.decode(errors='replace')}", str(int(not exists))
    deadline_s = time.monotonic() + DATABASE_TIMEOUT_S
    for replica in other_serving_replicas(client, directory):
        while time.monotonic() < deadline_s:
            if (await client.ask(replica.address, query, {})).text != outdated:
                break
            await asyncio.sleep(RETRY_S)


def other_serving_replicas(client: Client, directory: Directory) -> Sequence[Replica]:
    own = directory.find(client.replica)
    return [r for r in directory.warehouse_of(own) if r.serving and r != own] if own else ()


def writers(client: Client, directory: Directory) -> Sequence[Replica]:
    """The other serving replicas that may change data."""
    return [each for each in other_serving_replicas(client, directory) if not each.read_only]


def parameter_names(client: Client) -> set[bytes]:
    """Values of query parameters, such as {table:Identifier}."""
    return {part for _, value in client.query_parameters for part in (value, *value.split(b"."))}
