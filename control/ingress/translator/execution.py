"""Runs one statement: translates it, and syncs the replicas before or after it."""

from __future__ import annotations

from dataclasses import replace

from control.ingress.directory import Directory
from control.ingress.translator.client import Answer, Client, StatementError, refusal
from control.ingress.translator.syncing import await_database, sync_schema, sync_sources
from control.sql.databases import EVERYWHERE, DatabaseStatement, database_statement, everywhere
from control.sql.mutations import is_mutation, reads_tables
from control.sql.refusals import Form, next_form
from control.sql.statement import Statement, unquoted

BAD_ARGUMENTS, ACCESS_DENIED = "36", "497"
SUBQUERIES_ALLOWED = {"allow_nondeterministic_mutations": "1"}


async def execute(client: Client, directory: Directory, text: bytes) -> Answer:
    statement = Statement.parse(text)
    try:
        if database := database_statement(text):
            return await change_database(client, directory, database, text)
        if is_mutation(statement):
            return await mutate(client, directory, statement)
        answer = await run_until_accepted(client, Form(text))
        if answer.ok:
            await sync_schema(client, directory, statement)
    except StatementError as error:
        return error.answer
    return answer


async def change_database(
    client: Client, directory: Directory, database: DatabaseStatement, text: bytes
) -> Answer:
    """Naming an engine needs a grant that the statement as typed may not need. Without it, the
    statement runs on one replica, and the controller applies it to the others."""
    translated = await for_all_replicas(client, database, text)
    answer = await client.run(Form(translated))
    if answer.code == ACCESS_DENIED:
        return await client.run(Form(database.statement.text))
    if answer.ok and EVERYWHERE in translated:
        await await_database(client, directory, database.outcome, exists=database.verb != b"DROP")
    return answer


async def for_all_replicas(client: Client, database: DatabaseStatement, text: bytes) -> bytes:
    """The client's replica decides whether the database exists. A replica that is still joining
    may not have it yet, and must neither create another one nor fail the statement."""
    if database.verb in (b"DROP", b"RENAME") and unquoted(database.name_text) == b"default":
        message = "The database `default` cannot be dropped or renamed: it defines the warehouse."
        raise refusal(BAD_ARGUMENTS, message)
    [row] = await client.rows(b"EXISTS DATABASE " + database.name_text)
    if row["result"] and database.verb == b"CREATE":
        return database.statement.text
    if row["result"] and database.verb == b"DROP":
        return everywhere(database.if_exists())
    return everywhere(text)


async def mutate(client: Client, directory: Directory, statement: Statement) -> Answer:
    """Each replica evaluates the subqueries itself, and the first result counts for all. So all
    must have the same rows before it starts."""
    if reads_tables(statement):
        await sync_sources(client, directory, statement)
    form = Form(statement.text)
    answer = await run_until_accepted(client, form)
    if answer.code == BAD_ARGUMENTS:
        return await run_until_accepted(client, replace(form, settings=SUBQUERIES_ALLOWED))
    return answer


async def run_until_accepted(client: Client, form: Form) -> Answer:
    while True:
        answer = await client.run(form)
        following = next_form(form, answer.code)
        if following is None:
            return answer
        form = following
