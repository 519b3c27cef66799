"""The SQL of a restore into a running warehouse.

Rows go into draft tables, which get their names only when they are complete. RENAME never replaces
a table, and restored parts pass through no materialized view.
"""

import re
from collections.abc import Iterable, Iterator, Mapping

from clickhouse_byoc.contract.backup import TableFigures
from clickhouse_byoc.contract.credentials import OPERATOR_USER
from clickhouse_byoc.contract.table_restore import TableRequest, TableRestore
from clickhouse_byoc.sql.databases import on_all_replicas
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.sql.reduction import with_stored_columns, without_extras, without_ttl
from clickhouse_byoc.sql.references import in_database
from clickhouse_byoc.warehouses.backups.inactive_objects import create_rewritten
from clickhouse_byoc.warehouses.backups.isolation import is_portable
from clickhouse_byoc.warehouses.backups.statements import (
    ONLY_ROWS,
    PARTS,
    Stored,
    restore,
    restore_definition,
    table_as,
)
from clickhouse_byoc.warehouses.server.sharing_statements import replicated_definition, table_in
from clickhouse_byoc.warehouses.server.statements import identifier, literal

DRAFT_PREFIX = "_byoc_restore_"
INNER = ".inner_id."
POLICIES = "SELECT short_name, database, table FROM system.row_policies"
OPERATIONS = "SELECT id, toString(status) AS status, error, bytes_read FROM system.backups"


def definition_files(request: TableRequest) -> bytes:
    """Returns a pattern for the files in a backup that define the requested objects."""

    def escape(name: str) -> bytes:
        return re.sub(rb"\W", lambda found: b"%%%02X" % found[0][0], name.encode())

    table = escape(request.table) if request.table else rb"[^/<]+"
    return rb"metadata/%s/%s\.sql" % (escape(request.database), table)


def drafts_of(state: TableRestore) -> dict[str, str]:
    """Returns the name of the draft of each table in the current round."""
    prefix, current = attempt_prefix(state), set(state.in_round(state.tables))
    return {name: f"{prefix}{at}" for at, name in enumerate(state.tables) if name in current}


def attempt_prefix(state: TableRestore) -> str:
    return f"{request_prefix(state.request)}{state.attempt}_"


def request_prefix(request: TableRequest) -> str:
    """The drafts of all attempts start with it."""
    return f"{DRAFT_PREFIX}{request.id}_"


def operation_id(state: TableRestore) -> str:
    return f"restore-tables-{state.request.id}-{state.attempt}"


def view_operation_id(state: TableRestore, view: str) -> str:
    return f"restore-tables-{state.request.id}-views-{state.views.index(view)}"


def create_database(name: str) -> str:
    return on_all_replicas(f"CREATE DATABASE {identifier(name)}".encode()).decode()


def database_engine(name: str) -> str:
    return f"SELECT engine FROM system.databases WHERE name = {literal(name)}"  # noqa: S608 - quoted


def tables_in(database: str) -> str:
    """The query includes detached tables, whose names are taken too."""
    where = f"WHERE database = {literal(database)}"
    return (
        f"SELECT name FROM system.tables {where}"  # noqa: S608 - quoted
        f" UNION ALL SELECT table FROM system.detached_tables {where}"
    )


def inner_table(database: str, view: str) -> str:
    where = f"database = {literal(database)} AND name = {literal(view)}"
    return f"SELECT '{INNER}' || toString(uuid) AS stored_as FROM system.tables WHERE {where}"  # noqa: S608 - quoted


def creations(
    request: TableRequest, found: Mapping[str, Definition], table: str, name: str, stored: Stored
) -> Iterator[str]:
    """Yields the statements that create an object of the backup under a name, the best one first.

    The object gets its own Keeper path, whatever path the original had. RESTORE accepts some
    definitions that CREATE refuses, but it only renames the database in views.
    """
    original, database = found[table], request.new_database
    wanted = without_ttl(original) if request.without_ttl else original
    each = wanted if request.table else in_database(wanted, database)
    for form in (without_extras(each), with_stored_columns(each)) if request.rows_only else [each]:
        shared = replicated_definition(form.text)
        yield create_rewritten(Definition(database=database, table=name, text=shared))
    is_local = each.engine.endswith("MergeTree") and not each.engine.startswith("Replicated")
    is_changed = request.rows_only or wanted != original or original.is_amended
    if is_changed or is_local or not is_portable(original):
        return
    if each.text == original.text:
        yield restore_definition(table_as(original.key, (database, name)), stored)
    elif each.query:
        others = ", ".join(identifier(other) for other in found if other != table)
        element = f"DATABASE {identifier(request.database)} AS {identifier(database)}"
        yield restore_definition(f"{element} EXCEPT TABLES {others}" if others else element, stored)


def hide_rows(database: str, draft: str) -> str:
    """The row policies of the table do not cover its draft, but grants on the database do."""
    policy = f"{identifier(draft)} ON {table_in(database, draft)}"
    users = f"ALL EXCEPT {OPERATOR_USER}"
    return f"CREATE ROW POLICY IF NOT EXISTS {policy} USING 0 AS RESTRICTIVE TO {users}"


def draft_policies(request: TableRequest) -> str:
    where = f"startsWith(short_name, {literal(request_prefix(request))})"
    return f"{POLICIES} WHERE {where}"


def drop_policy(short_name: str, database: str, table: str) -> str:
    return f"DROP ROW POLICY IF EXISTS {identifier(short_name)} ON {table_in(database, table)}"


def set_merges(database: str, draft: str, *, stopped: bool) -> str:
    """Without merges, the parts can be compared with those of the backup. It acts on one replica,
    and outlasts a RENAME."""
    return f"SYSTEM {'STOP' if stopped else 'START'} MERGES {table_in(database, draft)}"


def restore_rows(state: TableRestore, stored: Stored) -> str:
    request = state.request
    elements = ", ".join(
        table_as((request.database, table), (request.new_database, draft))
        for table, draft in drafts_of(state).items()
    )
    return f"{restore(elements, stored, operation_id(state), ONLY_ROWS)} ASYNC"


def restore_view_rows(state: TableRestore, view: str, stored: Stored) -> str:
    """The statement goes on if its client gives up."""
    request = state.request
    element = table_as((request.database, view), request.new_name(view))
    return restore(element, stored, view_operation_id(state, view), ONLY_ROWS)


def progress(identity: str) -> str:
    return f"{OPERATIONS} WHERE id = {literal(identity)}"


def view_operations(state: TableRestore) -> str:
    return f"{OPERATIONS} WHERE startsWith(id, 'restore-tables-{state.request.id}-views')"


def draft_parts(state: TableRestore) -> str:
    return f"{PARTS} WHERE active AND {of_drafts(state)}"


def complete_drafts(state: TableRestore) -> str:
    """Counts the drafts of which a replica has everything. It must have synced them before."""
    where = f"{of_drafts(state)} AND NOT is_readonly AND inserts_in_queue = 0"
    return f"SELECT count() AS drafts FROM system.replicas WHERE {where}"  # noqa: S608 - quoted


def pull_log(database: str, draft: str) -> str:
    return f"SYSTEM SYNC REPLICA {table_in(database, draft)} PULL"


def of_drafts(state: TableRestore) -> str:
    prefix = literal(attempt_prefix(state))
    return f"database = {literal(state.request.new_database)} AND startsWith(table, {prefix})"


def figures_in(state: TableRestore, recorded: Iterable[TableFigures]) -> list[TableFigures]:
    """Returns the backup's figures of the tables to restore."""
    wanted = {(state.request.database, table) for table in state.tables}
    return [each for each in recorded if (each.database, each.table) in wanted]


def differences(
    state: TableRestore, recorded: Iterable[TableFigures], found: Mapping[str, TableFigures]
) -> list[str]:
    """`found` has the figures by the name of the draft."""
    drafts, texts = drafts_of(state), []
    for each in (each for each in figures_in(state, recorded) if each.table in drafts):
        draft = found.get(drafts[each.table])
        if draft is None or (draft.rows, draft.checksum) != (each.rows, each.checksum):
            rows = draft.rows if draft else 0
            texts.append(f"{each.table} differs from the backup ({rows} rows of {each.rows})")
    return texts
