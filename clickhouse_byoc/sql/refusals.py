"""The form in which to send a statement again after a Replicated database has refused it.

The server refuses before it changes anything. So a statement can be sent as typed by a client that
does not know whether its database is shared.
"""

from __future__ import annotations

from dataclasses import replace

from clickhouse_byoc.sql.databases import database_statement
from clickhouse_byoc.sql.forms import Form
from clickhouse_byoc.sql.statement import Statement, first_word
from clickhouse_byoc.sql.storage_settings import with_warehouse_storage
from clickhouse_byoc.sql.topology import with_own_cluster

EXCEPTION_CODE = "X-ClickHouse-Exception-Code"
BAD_ARGUMENTS, UNKNOWN_STORAGE, INCORRECT_QUERY, UNKNOWN_CLUSTER = "36", "56", "80", "701"
NETWORK_ERROR = "210"
SCHEMA_VERBS = (
    b"CREATE", b"REPLACE", b"ALTER", b"DROP", b"RENAME", b"EXCHANGE", b"ATTACH", b"DETACH",
    b"TRUNCATE", b"DELETE", b"OPTIMIZE",
)  # fmt: skip
"""Schema statements and mutations start with these words."""
TRANSLATED_VERBS = (*SCHEMA_VERBS, b"UPDATE", b"GRANT", b"REVOKE", b"SYSTEM", b"KILL")
KINDS = (
    b"", b"Aggregating", b"Coalescing", b"Collapsing", b"Graphite", b"Replacing", b"Summing",
    b"VersionedCollapsing",
)  # fmt: skip
REPLICATED_FORMS = {
    prefix + kind + b"MergeTree": b"Replicated" + kind + b"MergeTree"
    for kind in KINDS
    for prefix in (b"", b"Shared")
}
LOG_ENGINES = (b"Log", b"TinyLog", b"StripeLog")
PLAIN_WINDOW = b"NON_REPLICATED_DEDUPLICATION_WINDOW"
NO_EXPIRY = b", replicated_deduplication_window_seconds = 3000000000"
"""The window of an unreplicated table only counts inserts."""
REPLICATED_WINDOW = b", replicated_deduplication_window, replicated_deduplication_window_seconds"
DISTRIBUTED_PROFILE = "distributed_tables"
"""Allows the engine Distributed. Replicas on which it would write rows twice do not have it."""


def next_form(form: Form, code: str) -> Form | None:
    """Returns None if no other form helps against the error with this code."""
    verb = first_word(form.text)
    found = form
    if code == INCORRECT_QUERY and verb in SCHEMA_VERBS and not database_statement(form.text):
        found = replace(form, text=Statement.parse(form.text).without_cluster().text)
    if verb in (b"CREATE", b"REPLACE") and refuses_engine(form.text, code):
        found = with_shared_engine(form)
    if verb in (b"CREATE", b"REPLACE") and code == UNKNOWN_CLUSTER:
        found = replace(form, text=with_own_cluster(Statement.parse(form.text)).text)
    return None if found == form else found


def shared_form(typed: Statement) -> Form:
    """Returns the form for a statement whose databases are known to be shared."""
    statement = typed.without_cluster()
    words = {each.word for each in statement.tokens[:4]}
    if b"TEMPORARY" in words:
        return Form(statement.text)
    if statement.has_words(0, b"ALTER", b"TABLE"):
        statement = with_warehouse_storage(with_replicated_window(statement))
        return Form(with_own_cluster(statement).text)
    if first_word(statement.text) in (b"CREATE", b"REPLACE") and words & {
        b"TABLE",
        b"MATERIALIZED",
    }:
        return with_shared_engine(Form(with_own_cluster(with_warehouse_storage(statement)).text))
    return Form(with_own_cluster(statement).text)


def refuses_engine(definition: bytes, code: str) -> bool:
    """The table of a refreshable view is refused with a code of its own."""
    if code != BAD_ARGUMENTS:
        return code == UNKNOWN_STORAGE
    statement = Statement.parse(definition)
    return any(statement.has_words(index, b"REFRESH") for index in statement.outermost())


def with_shared_engine(form: Form) -> Form:
    statement = Statement.parse(form.text)
    clause = statement.engine()
    if not clause:
        return form
    name = clause.stop - 1
    engine = statement.text_at(name)
    if engine == b"Distributed":  # it has no rows of its own
        return replace(form, settings={**form.settings, "profile": DISTRIBUTED_PROFILE})
    if engine in REPLICATED_FORMS:
        start, end = statement.start_of(name), statement.tokens[name].end
        text = form.text[:start] + REPLICATED_FORMS[engine] + form.text[end:]
        return replace(form, text=with_replicated_window(Statement.parse(text)).text)
    if engine in LOG_ENGINES:
        end = statement.after(clause.stop) if statement.text_at(clause.stop) == b"(" else name + 1
        unsorted = statement.replace(name, end, b" ReplicatedMergeTree ORDER BY tuple()")
        return replace(form, text=unsorted.text)
    return form


def with_replicated_window(statement: Statement) -> Statement:
    """Carries the window for repeated inserts over to the setting of the replicated engines."""
    words = [each.word for each in statement.tokens]
    if PLAIN_WINDOW not in words or PLAIN_WINDOW.removeprefix(b"NON_") in words:
        return statement
    index = words.index(PLAIN_WINDOW)
    if statement.text_at(index + 1) == b"=" and (size := statement.text_at(index + 2)):
        lasts = size != b"0" and b"REPLICATED_DEDUPLICATION_WINDOW_SECONDS" not in words
        added = b", replicated_deduplication_window = " + size + (NO_EXPIRY if lasts else b"")
        return statement.replace(index + 3, index + 3, added)
    if any(statement.has_words(start, b"RESET", b"SETTING") for start in range(1, index)):
        return statement.replace(index + 1, index + 1, REPLICATED_WINDOW)
    return statement
