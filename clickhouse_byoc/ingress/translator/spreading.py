"""Runs a statement about the state of a server on all replicas of its scope."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence

from clickhouse_byoc.ingress.directory import Directory, Replica
from clickhouse_byoc.ingress.translator.client import ACCESS_DENIED, Answer, Client, refusal
from clickhouse_byoc.ingress.translator.syncing import (
    SYNC_TIMEOUT_S,
    TIMEOUT_EXCEEDED,
    Table,
    find_replica,
    find_sources,
    other_serving_replicas,
    sync,
)
from clickhouse_byoc.sql.refusals import Form
from clickhouse_byoc.sql.scopes import WAYS_OUT, Scope, kind_of
from clickhouse_byoc.sql.statement import Statement, quote

SUPPORT_IS_DISABLED = "344"
DICTIONARIES = b"SELECT database, name FROM system.tables WHERE engine = 'Dictionary'"


async def run_in_scope(
    client: Client, directory: Directory, typed: Statement, scope: Scope
) -> Answer:
    """The client's replica goes first, and decides whether the statement is allowed."""
    statement = typed.without_cluster()
    kind, form = kind_of(statement), Form(statement.text)
    if scope is Scope.REFUSED:
        raise refusal(SUPPORT_IS_DISABLED, f"{kind} is not run here. {WAYS_OUT[kind]}")
    if scope is Scope.REPLICA:
        return await client.run(form)
    [session] = await client.rows(b"SELECT currentDatabase() AS database")
    own = await find_replica(client, directory)
    reloads = kind == "SYSTEM RELOAD DICTIONARY"
    sources = await dictionary_sources(client, statement) if reloads else ()
    started_s = time.monotonic()
    answer = await sync_if_allowed(client, own, sources) or await client.run(form)
    if not answer.ok:
        return answer
    patience_s = SYNC_TIMEOUT_S + 3 * (time.monotonic() - started_s)

    async def run_on(other: Replica) -> Answer:
        elsewhere = client.on_replica(other.address, session["database"])
        try:
            async with asyncio.timeout(patience_s):
                return await sync_if_allowed(client, other, sources) or await elsewhere.run(form)
        except TimeoutError:
            return refusal(TIMEOUT_EXCEEDED, "It did not answer.").answer

    others = in_scope(own, other_serving_replicas(client, directory), scope)
    answers = await asyncio.gather(*map(run_on, others))
    for other, theirs in zip(others, answers, strict=True):
        if not theirs.ok:
            message = f"The statement ran on {own.name}, but not on {other.name}: {theirs.reason}"
            raise refusal(theirs.code, message, theirs.status)
    if kind == "KILL QUERY":  # the answer lists the queries that it has found
        return max((answer, *answers), key=lambda each: len(each.body))
    return answer


def in_scope(own: Replica, others: Sequence[Replica], scope: Scope) -> list[Replica]:
    """A client of a read-only service cannot affect another service."""
    if scope is Scope.SERVICE or own.read_only:
        return [each for each in others if each.client_service == own.client_service]
    return [each for each in others if scope is Scope.WAREHOUSE or not each.read_only]


async def dictionary_sources(client: Client, statement: Statement) -> Sequence[Table]:
    if statement.has_words(2, b"DICTIONARIES"):
        names = (text for row in await client.rows(DICTIONARIES) for text in row.values())
        statement = Statement.parse(b" ".join(quote(name.encode()) for name in names))
    return await find_sources(client, statement)


async def sync_if_allowed(
    client: Client, replica: Replica, tables: Sequence[Table]
) -> Answer | None:
    """Returns the error of syncing, unless the user only lacks the grant for it."""
    problem = await sync(client, replica, tables, time.monotonic() + SYNC_TIMEOUT_S)
    return None if problem is None or problem.code == ACCESS_DENIED else problem
