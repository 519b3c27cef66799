"""Runs a statement about the state of a server on all replicas of its scope."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence

from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.translator.answers import Answer
from clickhouse_byoc.ingress.translator.client import Client
from clickhouse_byoc.ingress.translator.syncing import sync_or_catch_up
from clickhouse_byoc.sql.context import Context, Table
from clickhouse_byoc.sql.forms import (
    TIMEOUT_EXCEEDED,
    WHOLE_ANSWER,
    Form,
    StepError,
    Steps,
    failure,
    select_rows,
)
from clickhouse_byoc.sql.scopes import WAYS_OUT, Scope, kind_of
from clickhouse_byoc.sql.sources import SYNC_TIMEOUT_S, find_sources
from clickhouse_byoc.sql.statement import Statement, quote

SUPPORT_IS_DISABLED = "344"
DICTIONARIES = b"system.tables WHERE engine = 'Dictionary'"
CHANGED_SETTINGS = (b"system.settings WHERE changed AND name != 'database'", b"name", b"value")


async def run_in_scope(client: Client, typed: Statement, scope: Scope) -> Answer:
    """The client's replica goes first, and decides whether the statement is allowed."""
    statement = typed.without_cluster()
    kind, form = kind_of(statement), Form(statement.text)
    if scope is Scope.REFUSED:
        raise failure(SUPPORT_IS_DISABLED, f"{kind} is not run here. {WAYS_OUT[kind]}")
    if scope is Scope.REPLICA:
        return await client.run(form)
    own = client.replica
    reloads = kind == "SYSTEM RELOAD DICTIONARY"
    sources = await client.ask(dictionary_sources(statement, client.context)) if reloads else ()
    elsewhere = Form(form.text, await read_session_settings(client, own) | WHOLE_ANSWER)
    started_s = time.monotonic()
    await client.ask(sync_or_catch_up(sources, SYNC_TIMEOUT_S))
    answer = await client.run(form)
    if not answer.ok:
        return answer
    patience_s = SYNC_TIMEOUT_S + 3 * (time.monotonic() - started_s)

    async def run_on(other: Replica) -> Answer:
        try:
            async with asyncio.timeout(patience_s):
                await client.ask_replica(other, sync_or_catch_up(sources, SYNC_TIMEOUT_S))
                return await client.http.on_replica(other.address).send(elsewhere)
        except TimeoutError:
            return Answer.of(failure(TIMEOUT_EXCEEDED, "It did not answer.").reply)
        except StepError as error:
            return Answer.of(error.reply)

    others = in_scope(own, client.other_replicas(), scope)
    answers = await client.wait_for(asyncio.gather(*map(run_on, others)))
    for other, theirs in zip(others, answers, strict=True):
        if not theirs.ok:
            problem = f"The statement ran on {own.name}, but not on {other.name}"
            raise failure(theirs.code, f"{problem}: {theirs.reply.reason}")
    if kind == "KILL QUERY":  # the answer lists the queries that it has found
        return max((answer, *answers), key=lambda each: len(each.body))
    return answer


async def read_session_settings(client: Client, own: Replica) -> dict[str, str]:
    """Returns what the session has changed. Other services may have other defaults."""
    if client.session is client.http and not client.http.in_session:
        return {}
    defaults = await client.ask_replica(own, select_rows(*CHANGED_SETTINGS))
    changed = await client.ask(select_rows(*CHANGED_SETTINGS))
    return {row[0]: row[1] for row in changed if row not in defaults}


def in_scope(own: Replica, others: Sequence[Replica], scope: Scope) -> list[Replica]:
    """A client of a read-only service cannot affect another service."""
    if scope is Scope.SERVICE or own.read_only:
        return [each for each in others if each.client_service == own.client_service]
    return [each for each in others if scope is Scope.WAREHOUSE or not each.read_only]


def dictionary_sources(statement: Statement, context: Context) -> Steps[Sequence[Table]]:
    if statement.has_words(2, b"DICTIONARIES"):
        rows = yield from select_rows(DICTIONARIES, b"database", b"name")
        statement = Statement.parse(b" ".join(quote(name.encode()) for row in rows for name in row))
    return (yield from find_sources(statement, context)).replicated
