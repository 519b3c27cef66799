"""The form in which to send a statement again after a Replicated database has refused it.

A statement is first sent as typed. Only the server knows whether its database is shared, and it
refuses before it changes anything.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from control.sql.databases import database_statement
from control.sql.statement import Statement, first_word, unquoted

EXCEPTION_CODE = "X-ClickHouse-Exception-Code"
UNKNOWN_STORAGE, INCORRECT_QUERY = "56", "80"
SCHEMA_VERBS = (
    b"CREATE", b"REPLACE", b"ALTER", b"DROP", b"RENAME", b"EXCHANGE", b"ATTACH", b"DETACH",
    b"TRUNCATE", b"DELETE", b"OPTIMIZE",
)  # fmt: skip
"""Schema statements and mutations start with these words."""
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
KEEP_REPEATS = b" replicated_deduplication_window = 0"
LIKE_A_LOG = b" ReplicatedMergeTree ORDER BY tuple() SETTINGS" + KEEP_REPEATS
"""A log keeps a row that is inserted twice."""
VERSION_TABLES = (b"goose_db_version", b"schema_migrations", b"schema_versions", b"alembic_version")
"""Migration tools insert the same row again when they apply a migration that was rolled back."""
DISTRIBUTED_PROFILE = "distributed_tables"
"""Allows the engine Distributed. Replicas on which it would write rows twice do not have it."""


@dataclass(frozen=True)
class Form:
    text: bytes
    settings: Mapping[str, str] = field(default_factory=dict)


def next_form(form: Form, code: str) -> Form | None:
    """None if no other form helps against the error with this code."""
    verb = first_word(form.text)
    found = form
    if code == INCORRECT_QUERY and verb in SCHEMA_VERBS and not database_statement(form.text):
        found = replace(form, text=Statement.parse(form.text).without_cluster().text)
    if code == UNKNOWN_STORAGE and verb in (b"CREATE", b"REPLACE"):
        found = with_shared_engine(form)
    return None if found == form else found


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
        return replace(form, text=keeping_versions(Statement.parse(text)).text)
    if engine in LOG_ENGINES:
        end = statement.after(clause.stop) if statement.text_at(clause.stop) == b"(" else name + 1
        return replace(form, text=statement.replace(name, end, LIKE_A_LOG).text)
    return form


def keeping_versions(statement: Statement) -> Statement:
    """Turns off deduplication if the statement creates the version table of a migration tool."""
    outermost, engine = list(statement.outermost()), statement.engine().start
    if not any(unquoted(statement.text_at(i)) in VERSION_TABLES for i in outermost if i < engine):
        return statement
    ends = (b"SETTINGS", b"COMMENT", b"EMPTY", b"AS", b"FORMAT", b";")
    found = (i for i in outermost if i > engine and statement.text_at(i).upper() in ends)
    end = next(found, len(statement.tokens))
    if statement.has_words(end, b"SETTINGS"):
        return statement.replace(end + 1, end + 1, KEEP_REPEATS + b",")
    return statement.replace(end, end, b" SETTINGS" + KEEP_REPEATS)
