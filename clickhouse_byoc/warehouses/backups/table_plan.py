"""What a restore into a running warehouse creates, in which rounds, and what it warns of."""

import re
import shlex
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from clickhouse_byoc.contract.table_restore import TableRequest, TableRestore
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.sql.reduction import as_table, expires_rows
from clickhouse_byoc.sql.references import Key, references, sources
from clickhouse_byoc.warehouses.backups.isolation import (
    FORWARDING,
    MATERIALIZED_VIEW,
    READING,
    destination,
    is_generated,
)
from clickhouse_byoc.warehouses.server.creation import in_dependency_order
from clickhouse_byoc.warehouses.server.inventory import qualified_name

OWN_PREFIX = "_byoc_"
"""Name prefix of the product's own tables, such as drafts and the tables of pipes."""
SELF_CONTAINED = frozenset(
    {
        *("Null", "Memory", "Merge", "Dictionary", "GenerateRandom"),
        *("Set", "Join", "Log", "TinyLog", "StripeLog"),
    }
)
"""Engines outside the MergeTree family whose copies share no rows with the original."""
MAX_NAMES_SHOWN = 10


def selected(request: TableRequest, found: Iterable[Definition]) -> dict[str, Definition]:
    """Returns the definitions by name, each after those that it refers to."""
    ordered = in_dependency_order(map(as_table, found) if request.rows_only else found)
    return {each.table: each for each in ordered}


def with_plan(
    state: TableRestore, found: Collection[Definition], existing: Collection[str]
) -> TableRestore:
    """Sorts the objects into tables, views and skipped ones. `existing` has the names in the target
    database."""
    request = state.request
    found = [each for each in found if not each.table.startswith(OWN_PREFIX)]
    tables = {e.table for e in found if e.kind == "TABLE" and e.engine.endswith("MergeTree")}
    others = [each for each in found if each.table not in tables]
    reasons = {
        each.table: "the name is taken"
        if request.new_name(each.table)[1] in existing
        else obstacle_for(each) or live_source(each, request)
        for each in others
    }
    keys = {each.key for each in found}
    is_in_place = request.source == request.target  # the original view is gone
    for _ in others:
        left_out = {(request.database, name) for name, reason in reasons.items() if reason}
        blocked = [
            each.table
            for each in others
            if not reasons[each.table] and (written := written_table(each))
            if written in left_out or not (written in keys or (is_in_place and written[1]))
        ]
        reasons |= dict.fromkeys(blocked, "it would write to a table outside the restore")
        if not blocked:
            break
    return replace(
        state,
        tables=tuple(sorted(tables)),
        views=tuple(sorted(name for name, reason in reasons.items() if not reason)),
        skipped=tuple(sorted(f"{name}: {reason}" for name, reason in reasons.items() if reason)),
    )


def obstacle_for(each: Definition) -> str:
    """Returns why an object must not be restored; empty if it may be."""
    if each.schedule:
        return "a refreshable view would run at once"
    if each.kind in READING or written_table(each) or is_generated(each):
        return ""
    if each.engine in SELF_CONTAINED or each.engine.endswith("MergeTree"):
        return ""
    return (
        f"the engine {each.engine or 'of this table'} keeps its rows outside the warehouse's tables"
    )


def live_source(each: Definition, request: TableRequest) -> str:
    """A second view on a live table would go on changing, and could make its inserts fail."""
    if each.kind != MATERIALIZED_VIEW or request.source == request.target:
        return ""
    live = sorted(key for key in sources(each) if request.table or key[0] != each.database)
    way = "; `restore-table --rows-only` gets its rows" * each.engine.endswith("MergeTree")
    return (
        f"it would take new rows of {'.'.join(live[0])}, outside the restore{way}" if live else ""
    )


def written_table(each: Definition) -> Key | None:
    """Returns the table to which an object passes rows, with an empty name if that is unknown."""
    if each.kind == MATERIALIZED_VIEW or each.engine not in FORWARDING:
        return each.target
    database, table = destination(each)
    if each.engine == "Alias" and len(each.arguments) == 1:
        return min(references(each), default=("", ""))
    if each.engine == "Buffer" and table == "":
        return None
    return database or "", table or ""


def with_round(state: TableRestore, found: Mapping[str, Definition]) -> TableRestore:
    """Chooses the objects of the next round. A table waits until all that it refers to has its
    name. Other objects are created after the tables of their round."""
    tables, left = set(state.tables), {*state.tables, *state.views} - set(state.finished)
    now: set[Key] = set()
    later: set[Key] = set()
    room = state.batch or len(tables)
    for each in (each for name, each in found.items() if name in left):
        needed, is_table = references(each), each.table in tables
        if needed & later or (is_table and (needed & now or not room)):
            later.add(each.key)
        else:
            now.add(each.key)
            room -= is_table
    return replace(state, later=tuple(sorted(name for _, name in later)))


def describe_rows_option(state: TableRestore, warehouse: str, each: Definition) -> str:
    """Returns a sentence with the command that gets the rows without the rest of the definition."""
    request = state.request
    if request.rows_only or not each.engine.endswith("MergeTree"):
        return ""
    database, table = request.new_name(each.table)
    names = qualified_name(*each.key), qualified_name(database, f"{table}_rows")
    source, target = map(shlex.quote, names)
    return (
        f". To get its rows, run `byoc backup restore-table {warehouse} {source} --as {target}"
        f" --backup {request.backup} --rows-only`"
    )


def warnings_for(state: TableRestore, found: Mapping[str, Definition]) -> tuple[str, ...]:
    request, names = state.request, (*state.tables, *state.views)
    expiring = [".".join(request.new_name(n)) for n in names if expires_rows(found[n])]
    return describe_ttl(expiring, dropped=request.without_ttl or request.rows_only)


def copies_of(state: TableRestore, names: Iterable[str]) -> dict[Key, Key]:
    """Returns the new name of each object, by its name in the backup."""
    return {(state.request.database, name): state.request.new_name(name) for name in names}


def describe_not_included(request: TableRequest, notes: Iterable[str]) -> list[str]:
    """Selects what a backup has noted about the requested table or database."""
    name = re.escape(request.source) + (r"(?![^ ,])" if request.table else r"\.")
    return [f"the backup does not include {note}" for note in notes if re.search(f" {name}", note)]


def describe_ttl(names: Sequence[str], *, dropped: bool) -> tuple[str, ...]:
    if not names:
        return ()
    if dropped:
        return (f"the TTL of {some(names)} was removed, so no rows expire there",)
    return (
        f"the TTL of {some(names)} now removes the rows that have expired since the backup. To"
        " keep them, restore with --without-ttl",
    )


def describe_unreplicated(with_rows: Iterable[Definition], rid: str) -> tuple[str, ...]:
    local = (each for each in with_rows if each.database != "system" and each.engine != "KeeperMap")
    names = [each.name for each in local if not each.engine.startswith(("Replicated", "Shared"))]
    text = f"only replica {rid} has the rows of {some(names)}, whose engine does not replicate them"
    return (text,) if names else ()


def some(names: Iterable[str]) -> str:
    found = list(names)
    more = f" and {len(found) - MAX_NAMES_SHOWN} more" if found[MAX_NAMES_SHOWN:] else ""
    return ", ".join(found[:MAX_NAMES_SHOWN]) + more
