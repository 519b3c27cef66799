"""Runs one statement: translates it, and syncs the replicas before or after it."""

from __future__ import annotations

import json
from dataclasses import replace

from clickhouse_byoc.ingress.directory import Directory
from clickhouse_byoc.ingress.translator.attaching import (
    check_attached,
    check_current,
    detached_versions,
    find_holders,
)
from clickhouse_byoc.ingress.translator.client import (
    ACCESS_DENIED,
    SUCCESS,
    Answer,
    Client,
    StatementError,
    Trail,
    refusal,
)
from clickhouse_byoc.ingress.translator.spreading import run_in_scope
from clickhouse_byoc.ingress.translator.syncing import (
    await_database,
    find_replica,
    find_sources,
    is_shared,
    only_on,
    sync_own,
    sync_result,
    sync_schema,
    sync_sources,
    sync_writers,
)
from clickhouse_byoc.sql.databases import (
    EVERYWHERE,
    DatabaseStatement,
    database_statement,
    on_all_replicas,
)
from clickhouse_byoc.sql.mutations import (
    SYNC_SETTINGS,
    attaches,
    detaches,
    is_mutation,
    reads_dictionaries,
    reads_tables,
    uses_local_parts,
    with_local_sync,
)
from clickhouse_byoc.sql.refusals import BAD_ARGUMENTS, NETWORK_ERROR, Form, next_form
from clickhouse_byoc.sql.scopes import Scope, scope_of
from clickhouse_byoc.sql.statement import Statement, first_word, unquote
from clickhouse_byoc.sql.steps import REFUSALS, Question, Reply, Steps, translation_of
from clickhouse_byoc.sql.topology import QUERIES, as_one_server

NOT_IN_CLUSTER = "371"
TABLE_CHANGES = (b"ALTER", b"DELETE", b"TRUNCATE", b"OPTIMIZE")
CHOSEN_SYNC = ("SELECT " + ", ".join(f"getSetting('{n}') AS {n}" for n in SYNC_SETTINGS)).encode()
SUBQUERIES_ALLOWED = {"allow_nondeterministic_mutations": "1"}
CONSTANTS_ONCE = {"mutations_execute_nondeterministic_on_initiator": "1"}


async def execute(client: Client, directory: Directory, text: bytes) -> Answer:
    client = replace(client, trail=Trail(typed=text))
    answer = await run_statement(client, directory, text)
    await client.record_result(answer)
    return answer


async def run_statement(client: Client, directory: Directory, text: bytes) -> Answer:
    statement = Statement.parse(text)
    try:
        if first_word(text) in QUERIES:
            return await client.run(Form(as_one_server(text)))
        if (scope := scope_of(statement)) is not Scope.SHARED:
            return await run_in_scope(client, directory, statement, scope)
        if first_word(text) in (b"SYSTEM", b"KILL"):
            return await client.run(Form(statement.without_cluster().text))
        if database := database_statement(text):
            return await change_database(client, directory, database, text)
        return await translate(client, directory, statement)
    except StatementError as error:
        return error.answer


async def translate(client: Client, directory: Directory, typed: Statement) -> Answer:
    translation = translation_of(typed)
    if translation is None or not await is_shared(client, typed):
        answer = await change(client, directory, typed)
        if answer.code not in REFUSALS or translation is None or isinstance(translation, Form):
            return answer
    if not isinstance(translation, Form):
        return await run_steps(client, directory, translation)
    client = client.uncompressed(translation.settings) if translation.settings else client
    return await change(client, directory, Statement.parse(translation.text))


async def change(client: Client, directory: Directory, statement: Statement) -> Answer:
    is_of_table = first_word(statement.text) in TABLE_CHANGES
    return await (change_table if is_of_table else change_schema)(client, directory, statement)


async def run_steps(client: Client, directory: Directory, steps: Steps) -> Answer:
    try:
        form = next(steps)
        while True:
            form = steps.send(await run_step(client.uncompressed(form.settings), directory, form))
    except StopIteration as end:
        reply: Reply = end.value
    if reply.code:
        raise refusal(reply.code, reply.text.partition("DB::Exception: ")[2] or reply.text)
    return SUCCESS


async def run_step(client: Client, directory: Directory, form: Form) -> Reply:
    statement = Statement.parse(form.text)
    try:
        if isinstance(form, Question):
            return Reply(text=json.dumps((await client.rows(form.text))[0]))
        if first_word(form.text) == b"SYSTEM":
            answer = await client.run(form)
        elif first_word(form.text) != b"INSERT":
            answer = await change(client, directory, statement)
        elif (answer := await client.run(form)).ok:
            table = Statement.parse(statement.source(2, statement.end_of_name(2)))
            await sync_result(client, directory, table, briefly=False)
    except StatementError as error:
        answer = error.answer
    return Reply() if answer.ok else Reply(answer.code or NETWORK_ERROR, answer.text)


async def change_table(client: Client, directory: Directory, typed: Statement) -> Answer:
    """If the client asks to wait for every replica, this waits for the serving ones."""
    statement = with_local_sync(typed)
    [chosen] = await client.rows(CHOSEN_SYNC)
    lowered = [name.encode() for name, value in chosen.items() if int(value) > 1]
    kept = [pair for pair in client.parameters if pair[0] not in lowered]
    client.parameters = [*kept, *((name, b"1") for name in lowered)]
    run = mutate if is_mutation(statement) else attach if attaches(statement) else change_schema
    answer = await run(client, directory, statement)
    awaited = bool(lowered) or statement != typed
    if answer.ok and (awaited or run is not mutate):
        await sync_result(client, directory, typed, briefly=not awaited)
    return answer


async def attach(client: Client, directory: Directory, statement: Statement) -> Answer:
    tables = await find_sources(client, statement)
    before = await detached_versions(client, client.address, tables)
    others = await find_holders(client, directory, tables)
    check_current(before, others)
    answer = await run_until_accepted(client, Form(statement.text))
    if answer.ok:
        after = await detached_versions(client, client.address, tables)
        check_attached(before, after, others)
    return answer


async def change_schema(client: Client, directory: Directory, statement: Statement) -> Answer:
    if uses_local_parts(statement):
        tables = await find_sources(client, statement)
        await sync_own(client, directory, tables)
        if detaches(statement):
            await sync_writers(client, directory, tables)
    answer = await run_until_accepted(client, Form(statement.text))
    if answer.ok:
        await sync_schema(client, directory, statement)
    return answer


async def change_database(
    client: Client, directory: Directory, database: DatabaseStatement, text: bytes
) -> Answer:
    """Replicas of releases before b6ff1267 demand the grant CLUSTER for ON CLUSTER. Without it, the
    statement runs on one replica, and the controller applies it to the others."""
    translated = await for_all_replicas(client, database, text)
    answer = await client.run(Form(translated))
    if answer.code == ACCESS_DENIED:
        return await client.run(Form(database.statement.text))
    if answer.code == NOT_IN_CLUSTER and await has_taken_effect(client, database):
        answer = SUCCESS  # the error is from a replica that has just left the warehouse
    if answer.ok and EVERYWHERE in translated:
        await await_database(client, directory, database.outcome, exists=database.verb != b"DROP")
    return answer


async def has_taken_effect(client: Client, database: DatabaseStatement) -> bool:
    [row] = await client.rows(b"EXISTS DATABASE " + database.outcome)
    return database.verb != b"ALTER" and bool(row["result"]) == (database.verb != b"DROP")


async def for_all_replicas(client: Client, database: DatabaseStatement, text: bytes) -> bytes:
    """The client's replica decides whether the database exists. A replica that is still joining
    may not have it yet, and must neither create another one nor fail the statement."""
    if database.verb in (b"DROP", b"RENAME") and unquote(database.name_text) == b"default":
        message = "The database `default` cannot be dropped or renamed: it defines the warehouse."
        raise refusal(BAD_ARGUMENTS, message)
    [row] = await client.rows(b"EXISTS DATABASE " + database.name_text)
    if row["result"] and database.verb == b"CREATE":
        return database.statement.text
    if row["result"] and database.verb == b"DROP":
        return on_all_replicas(database.if_exists())
    return on_all_replicas(text)


async def mutate(client: Client, directory: Directory, statement: Statement) -> Answer:
    """Each replica evaluates the subqueries itself, and the first result counts for all. So only
    replicas that have the client's rows may run it."""
    if reads_tables(statement) or reads_dictionaries(statement):
        text = await sync_sources(client, directory, statement)
        return await run_until_accepted(client, Form(text, SUBQUERIES_ALLOWED))
    answer = await run_until_accepted(client, Form(statement.text, CONSTANTS_ONCE))
    if answer.code == BAD_ARGUMENTS:  # it may give another result on each replica
        text = only_on(await find_replica(client, directory), statement)
        return await run_until_accepted(client, Form(text, SUBQUERIES_ALLOWED))
    return answer


async def run_until_accepted(client: Client, form: Form) -> Answer:
    while True:
        answer = await client.run(form)
        following = next_form(form, answer.code)
        if following is None:
            return answer
        form = following
