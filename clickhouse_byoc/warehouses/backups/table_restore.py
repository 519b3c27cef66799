"""What a restore into a running warehouse creates, and its SQL.

Rows go into draft tables, which get their names only when they are complete. RENAME never replaces
a table, and restored parts pass through no materialized view.
"""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from clickhouse_byoc.contract.backup import TableFigures
from clickhouse_byoc.contract.table_restore import TableRequest, TableRestore
from clickhouse_byoc.sql.databases import on_all_replicas
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.warehouses.backups.inactive_objects import create_rewritten
from clickhouse_byoc.warehouses.backups.isolation import FORWARDING, MATERIALIZED_VIEW, READING
from clickhouse_byoc.warehouses.backups.statements import PARTS, restore
from clickhouse_byoc.warehouses.server.sharing_statements import replicated_definition, table_in
from clickhouse_byoc.warehouses.server.statements import identifier, literal

DRAFT_PREFIX = "_byoc_restore_"
OWN_PREFIX = "_byoc_"
"""Name prefix of the product's own tables, such as drafts and the tables of pipes."""
WITHOUT_STORED_ROWS = ("Null", "Memory", "Merge", "Dictionary", "GenerateRandom")


def definition_files(request: TableRequest) -> bytes:
    """Returns a pattern for the files in a backup that define the requested objects."""

    def escape(name: str) -> bytes:
        return re.sub(rb"\W", lambda found: b"%%%02X" % found[0][0], name.encode())

    table = escape(request.table) if request.table else rb"[^/<]+"
    return rb"metadata/%s/%s\.sql" % (escape(request.database), table)


def with_plan(
    state: TableRestore, found: Sequence[Definition], existing: Collection[str]
) -> TableRestore:
    """Sorts the objects into tables, views and skipped ones. `existing` has the names in the target
    database."""
    found = [each for each in found if not each.table.startswith(OWN_PREFIX)]
    tables = [each for each in found if each.kind == "TABLE" and each.engine.endswith("MergeTree")]
    with_rows = {each.key for each in tables}
    free = {each.key for each in found if state.request.new_name(each.table)[1] not in existing}
    targets = free & (with_rows | {e.key for e in found if e.engine in WITHOUT_STORED_ROWS})
    if state.request.source == state.request.target:  # the original view is gone
        outside = {each.target for each in found} - {each.key for each in found}
        targets |= {key for key in outside if key}
    reasons = {
        each.table: obstacle_for(each, targets) if each.key in free else "the name is taken"
        for each in found
        if each.key not in with_rows
    }
    return replace(
        state,
        tables=tuple(each.table for each in tables),
        views=tuple(name for name, reason in reasons.items() if not reason),
        skipped=tuple(f"{name}: {reason}" for name, reason in reasons.items() if reason),
    )


def obstacle_for(each: Definition, targets: Collection[tuple[str, str]]) -> str:
    """Returns why an object must not be restored; empty if it may be."""
    if each.schedule:
        return "a refreshable view would run at once"
    if each.kind == MATERIALIZED_VIEW and each.target:
        return "" if each.target in targets else "it would write to a table outside the restore"
    if each.kind in READING or each.engine in (*WITHOUT_STORED_ROWS, *FORWARDING):
        return ""
    if each.kind == MATERIALIZED_VIEW and each.engine.startswith("Replicated"):
        return ""
    return (
        f"the engine {each.engine or 'of this table'} keeps its rows outside the warehouse's tables"
    )


def drafts_of(state: TableRestore) -> dict[str, str]:
    """Returns the name of each table's draft."""
    return {table: f"{attempt_prefix(state)}{number}" for number, table in enumerate(state.tables)}


def attempt_prefix(state: TableRestore) -> str:
    return f"{request_prefix(state.request)}{state.attempt}_"


def request_prefix(request: TableRequest) -> str:
    """The drafts of all attempts start with it."""
    return f"{DRAFT_PREFIX}{request.id}_"


def operation_id(state: TableRestore, of_views: bool = False) -> str:
    return f"restore-tables-{state.request.id}-{'views' if of_views else state.attempt}"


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


def create_draft(original: Definition, database: str, draft: str) -> str:
    """The draft gets its own Keeper path, whatever path the original had."""
    shared = replicated_definition(original.text)
    return create_rewritten(Definition(database=database, table=draft, text=shared))


def hide_rows(database: str, draft: str) -> str:
    """The row policies of the table do not cover its draft, but grants on the database do."""
    policy = f"{identifier(draft)} ON {table_in(database, draft)}"
    return f"CREATE ROW POLICY IF NOT EXISTS {policy} USING 0 AS RESTRICTIVE TO ALL"


def draft_policies(request: TableRequest) -> str:
    where = f"startsWith(short_name, {literal(request_prefix(request))})"
    return f"SELECT short_name, database, table FROM system.row_policies WHERE {where}"  # noqa: S608 - quoted


def drop_policy(short_name: str, database: str, table: str) -> str:
    return f"DROP ROW POLICY IF EXISTS {identifier(short_name)} ON {table_in(database, table)}"


def set_merges(database: str, draft: str, *, stopped: bool) -> str:
    """Without merges, the parts can be compared with those of the backup. It acts on one replica,
    and outlasts a RENAME."""
    return f"SYSTEM {'STOP' if stopped else 'START'} MERGES {table_in(database, draft)}"


def restore_rows(state: TableRestore, disk: str, path: str) -> str:
    request = state.request
    elements = ", ".join(
        f"TABLE {table_in(request.database, table)} AS {table_in(request.new_database, draft)}"
        for table, draft in drafts_of(state).items()
    )
    settings = ", allow_different_table_def = 1, create_table = 'must-exist'"
    return restore(elements, disk, path, operation_id(state), settings)


def restore_views(state: TableRestore, everything: Iterable[str], disk: str, path: str) -> str:
    """If the database gets another name, the server also changes it in the views' queries."""
    request = state.request
    if request.table:
        new = table_in(request.new_database, request.new_table)
        element = f"TABLE {table_in(request.database, request.table)} AS {new}"
    else:
        element = f"DATABASE {identifier(request.database)} AS {identifier(request.new_database)}"
        views = set(state.views)
        others = ", ".join(identifier(name) for name in everything if name not in views)
        element += f" EXCEPT TABLES {others}" if others else ""
    return restore(
        element, disk, path, operation_id(state, of_views=True), ", create_table = 'create'"
    )


def progress(identity: str) -> str:
    columns = "toString(status) AS status, error, bytes_read"
    return f"SELECT {columns} FROM system.backups WHERE id = {literal(identity)}"  # noqa: S608 - quoted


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
    for each in figures_in(state, recorded):
        draft = found.get(drafts[each.table])
        if draft is None or (draft.rows, draft.checksum) != (each.rows, each.checksum):
            rows = draft.rows if draft else 0
            texts.append(f"{each.table} differs from the backup ({rows} rows of {each.rows})")
    return texts
