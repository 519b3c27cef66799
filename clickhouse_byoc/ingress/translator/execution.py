"""Runs one statement: translates it, and syncs the replicas before or after it."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from clickhouse_byoc.ingress.translator.answers import Answer
from clickhouse_byoc.ingress.translator.attaching import (
    Completion,
    attach_equal_parts,
    check_attached,
    check_current,
    check_part_attached,
    check_rows_changed,
    count_detached,
    count_rows,
    detached_versions,
    find_holders,
)
from clickhouse_byoc.ingress.translator.client import Client, drive
from clickhouse_byoc.ingress.translator.resources import compute
from clickhouse_byoc.ingress.translator.spreading import run_in_scope
from clickhouse_byoc.ingress.translator.syncing import (
    only_on,
    sync_or_refuse,
    sync_sources,
    sync_tables,
)
from clickhouse_byoc.ingress.translator.visibility import (
    await_database,
    await_entities,
    await_schema,
    await_table,
    read_engine,
    sync_database,
)
from clickhouse_byoc.sql.context import Table, resolve_name
from clickhouse_byoc.sql.databases import (
    EVERYWHERE,
    DatabaseStatement,
    database_statement,
    on_all_replicas,
)
from clickhouse_byoc.sql.dropping import check_database_removal, check_sizes_elsewhere
from clickhouse_byoc.sql.effects import changed_tables, effect_of, entity_listings
from clickhouse_byoc.sql.forms import (
    ACCESS_DENIED,
    WHOLE_ANSWER,
    Cleanup,
    Copy,
    Form,
    Pause,
    Question,
    Record,
    Remainder,
    Reply,
    StepError,
    Steps,
    failure,
    run,
)
from clickhouse_byoc.sql.mutations import (
    EVERY_REPLICA,
    SYNC_SETTINGS,
    attaches,
    attaches_parts,
    detaches,
    is_mutation,
    reads_dictionaries,
    reads_tables,
    uses_local_parts,
    with_local_sync,
)
from clickhouse_byoc.sql.recognition import is_insert, without_rows
from clickhouse_byoc.sql.refusals import BAD_ARGUMENTS, NETWORK_ERROR, SCHEMA_VERBS, next_form
from clickhouse_byoc.sql.renaming import check_not_loading, renames_column
from clickhouse_byoc.sql.scopes import Scope, scope_of
from clickhouse_byoc.sql.sources import (
    SYNC_TIMEOUT_S,
    await_copied_rows,
    await_sources,
    find_sources,
    possible_names,
)
from clickhouse_byoc.sql.statement import Statement, first_word
from clickhouse_byoc.sql.steps import plan_statement
from clickhouse_byoc.sql.topology import QUERIES, as_one_server
from clickhouse_byoc.sql.typed_text import helper_id

NOT_IN_CLUSTER, UNFINISHED = "371", "341"
SESSION_LOST = ("372", "373", NETWORK_ERROR)
TABLE_CHANGES = (b"ALTER", b"DELETE", b"TRUNCATE", b"OPTIMIZE")
SUBQUERIES_ALLOWED = {"allow_nondeterministic_mutations": "1"}
CONSTRAINT_VIOLATED = "452"
NO_SUBQUERIES = (
    "A subquery or a dictionary in a mutation needs allow_nondeterministic_mutations, and a"
    " constraint forbids this user a setting of the statement. Select the values first, and list"
    " them in the statement. (SETTING_CONSTRAINT_VIOLATION)"
)
CONSTANTS_ONCE = {"mutations_execute_nondeterministic_on_initiator": "1"}


async def prepare_query(client: Client, text: bytes) -> bytes:
    """Returns the text to pass on for a query or an INSERT, whose answer is then streamed."""
    client.trail.typed = text
    if await compute(text, partial(is_insert, text)):
        head = await compute(text, partial(without_rows, text))
        insert = await client.parse(head or text)
        await client.ask(await_copied_rows(insert, client.context.with_settings_of(insert)))
        client.check_cancel()
    elif first_word(text) in QUERIES:
        try:
            shown = await compute(text, partial(as_one_server, await client.parse(text)))
            if shown != text:
                await client.ask(run(Record(b"EXPLAIN " + shown, {"query_id": helper_id()})))
                await client.check_syntax()
            return shown
        except StepError:  # such as a missing grant for a column that only the translation reads
            return text
    return text


async def execute(client: Client, text: bytes) -> Answer:
    """Raises StepError only if the statement exceeds a limit."""
    client.trail.typed = text
    typed = await client.parse(text)
    try:
        client = replace(client, context=client.context.with_settings_of(typed))
        answer = await run_statement(client, typed)
        for replica, reason in client.trail.lagging.items() if answer.ok else ():
            problem = f"The statement has run, so do not repeat it. But the replica {replica}"
            raise failure(UNFINISHED, f"{problem} may not show its result yet: {reason}")
    except StepError as error:
        answer = Answer.of(error.reply)
    await client.record_result(answer)
    return answer


async def run_statement(client: Client, typed: Statement) -> Answer:
    if (scope := await compute(typed.text, partial(scope_of, typed))) is not Scope.SHARED:
        return await run_in_scope(client, typed, scope)
    if first_word(typed.text) in (b"SYSTEM", b"KILL"):
        return await client.run(Form(typed.without_cluster().text))
    if typed.has_words(1, b"DATABASE") and (database := database_statement(typed.text)):
        return await change_database(client, database, typed)
    client.trail.names = await client.ask(possible_names(typed))
    if first_word(typed.text) not in SCHEMA_VERBS:
        return await change(client, Form(typed.text), typed)
    plan = await client.ask(plan_statement(typed, client.context))
    if isinstance(plan, Form):
        return await change(client, plan, typed if plan.text == typed.text else None)
    await client.check_syntax()
    if typed.has_words(0, b"ALTER"):
        await prepare_change(client, typed)  # so that no later step fails for that
    return await run_steps(client.with_settings(WHOLE_ANSWER), plan)


async def run_steps(client: Client, steps: Steps[None]) -> Answer:
    """The client gets the headers of the step that copies rows, which count them."""
    result = Answer()

    async def run_step(form: Form) -> Reply:
        nonlocal result
        if isinstance(form, Question | Pause):
            return await client.reply_to(form)
        sender = replace(client, cancel=asyncio.Event()) if isinstance(form, Remainder) else client
        answer = await change(sender, form)
        if isinstance(form, Cleanup) and answer.code in SESSION_LOST:
            answer = await clean_up_anywhere(client, form)
        if isinstance(form, Copy):
            result = answer
        return answer.reply

    await drive(steps, run_step, client.trail.typed)
    return result


async def clean_up_anywhere(client: Client, form: Cleanup) -> Answer:
    """A replica that has not created the table yet would report success for DROP ... IF EXISTS."""
    form = replace(form, settings=client.settings)
    for replica in (*client.other_writers(), client.replica):
        try:
            await client.ask_replica(replica, sync_database(form.database))
        except StepError as error:
            answer = Answer.of(error.reply)
            continue
        answer = await client.send_to(replica, form)
        if answer.code != NETWORK_ERROR:
            break
    return answer


async def change(client: Client, form: Form, statement: Statement | None = None) -> Answer:
    """Where the server would wait for every replica, this waits for the serving ones."""
    if statement is None:
        statement = await compute(form.text, partial(Statement.parse, form.text))
    context = replace(client.context, settings={**client.context.settings, **form.settings})
    effect = await compute(form.text, partial(effect_of, statement, context))
    tables = await client.ask(changed_tables(statement, context)) if effect else []
    if first_word(form.text) in TABLE_CHANGES:
        high = (name for name in SYNC_SETTINGS if context.settings[name].encode() in EVERY_REPLICA)
        client = client.with_settings(dict.fromkeys(high, "1"))
        statement = await compute(form.text, partial(with_local_sync, statement))
    client = client.with_settings(form.settings)
    if isinstance(form, Copy | Completion):
        answer = await client.run(form)
    elif attaches_parts(statement):
        answer = await attach_part(client, statement)
    else:
        answer = await (attach if attaches(statement) else run_change)(client, statement)
    if answer.ok and (listings := entity_listings(statement)):
        await await_entities(client, listings)
    elif answer.ok:
        if not isinstance(form, Copy) and not is_mutation(statement):
            await await_schema(
                client, statement, has_waited=context.is_on("distributed_ddl_task_timeout")
            )
        for table in tables:
            await await_table(client, table, effect)
    return answer


async def run_change(client: Client, statement: Statement) -> Answer:
    form = await prepare_change(client, statement)
    answer = await run_until_accepted(client, form)
    if answer.code == BAD_ARGUMENTS and form.settings == CONSTANTS_ONCE:
        text = only_on([client.replica], statement)  # each replica could get another result
        form = Form(text, SUBQUERIES_ALLOWED)
        answer = await run_until_accepted(client, form)
    if answer.code == CONSTRAINT_VIOLATED and form.settings == SUBQUERIES_ALLOWED:
        raise failure(CONSTRAINT_VIOLATED, NO_SUBQUERIES)
    return answer


async def prepare_change(client: Client, statement: Statement) -> Form:
    """Each replica evaluates the subqueries of a mutation itself, and the first result counts for
    all. So only replicas that have the client's rows may run it. Each replica also detaches the
    parts that it has, and forgets the inserts and mutations that were still queued for them."""
    if renames_column(statement):
        table, *_ = await client.ask(changed_tables(statement, client.context))
        for replica in (client.replica, *client.other_writers()):
            await client.wait_for(client.ask_replica(replica, check_not_loading(table)))
    if uses_local_parts(statement):
        tables = (await client.ask(find_sources(statement, client.context))).replicated
        others = client.other_writers() if detaches(statement) else ()
        for replica in (client.replica, *others):
            await sync_or_refuse(client, replica, sync_tables(tables, SYNC_TIMEOUT_S))
    if statement.has_words(0, b"UPDATE") and reads_tables(statement):
        await client.ask(await_sources(statement, client.context, 1))
    if not is_mutation(statement):
        return Form(statement.text)
    if reads_tables(statement) or reads_dictionaries(statement):
        return Form(await sync_sources(client, statement), SUBQUERIES_ALLOWED)
    return Form(statement.text, CONSTANTS_ONCE)


async def attach(client: Client, statement: Statement) -> Answer:
    tables = (await client.ask(find_sources(statement, client.context))).replicated
    before = await client.ask(detached_versions(tables))
    if before is None:
        return await attach_unseen(client, statement, tables)
    others = await client.wait_for(find_holders(client, tables))
    check_current(before, others)
    parts = await client.ask(count_detached(tables)) if before else {}
    answer = await run_until_accepted(client, Form(statement.text))
    if answer.ok and parts:
        await run_steps(client.with_settings(WHOLE_ANSWER), attach_equal_parts(tables, parts))
    if answer.ok:
        check_attached(before, await client.ask(detached_versions(tables)), others)
    return answer


async def attach_part(client: Client, statement: Statement) -> Answer:
    tables = (await client.ask(find_sources(statement, client.context))).replicated
    is_visible = await client.ask(detached_versions(tables))
    parts = await client.ask(count_detached(tables)) if is_visible else {}
    answer = await run_change(client, statement)
    if answer.ok:
        await client.ask(check_part_attached(tables, parts))
    return answer


async def attach_unseen(client: Client, statement: Statement, tables: Sequence[Table]) -> Answer:
    """Attaches for a user who may not see detached parts."""
    rows = await client.ask(count_rows(tables))
    answer = await run_until_accepted(client, Form(statement.text))
    if answer.ok and client.other_writers():
        await client.ask(check_rows_changed(tables, rows))
    return answer


async def run_until_accepted(client: Client, form: Form) -> Answer:
    while True:
        answer = await client.run(form)
        following = await compute(form.text, partial(next_form, form, answer.code))
        if following is None:
            return answer
        form = following


async def change_database(client: Client, database: DatabaseStatement, typed: Statement) -> Answer:
    """The client's replica decides whether the database exists. A replica that is still joining may
    not have it yet, and must neither create another one nor fail the statement.

    Replicas of releases before 0.2.0 demand the grant CLUSTER for ON CLUSTER. Without it, the
    statement runs on one replica, and the controller applies it to the others."""
    await client.check_syntax()
    statement, verb = database.statement, database.verb
    limit = await client.ask(check_database_removal(typed, client.context))
    name = await client.ask(resolve_name(statement, database.name.start))
    for other in client.other_replicas() if limit else ():
        await client.wait_for(client.ask_replica(other, check_sizes_elsewhere(name, limit)))
    text = on_all_replicas(typed.text)
    exists = await client.ask(read_engine(name))
    if exists and verb in (b"CREATE", b"DROP"):
        text = statement.text if verb == b"CREATE" else on_all_replicas(database.if_exists())
    if verb == b"RENAME":
        name = await client.ask(resolve_name(statement, database.new_name.start))
    answer = await client.run(Form(text))
    if answer.code == ACCESS_DENIED:
        return await client.run(Form(statement.text))
    if answer.code == NOT_IN_CLUSTER and verb != b"ALTER":  # from a replica that has just left
        exists = await client.ask_replica(client.replica, read_engine(name))
        answer = Answer() if bool(exists) == (verb != b"DROP") else answer
    if answer.ok and EVERYWHERE in text:
        await await_database(client, name)
    return answer
