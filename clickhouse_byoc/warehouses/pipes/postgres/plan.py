"""Compare the source with the warehouse: the statements that are due, or why the pipe must stop."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import islice

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.postgres import TableMapping
from clickhouse_byoc.contract.pipes.status import Figures
from clickhouse_byoc.warehouses.pipes.postgres import checks, tables
from clickhouse_byoc.warehouses.pipes.postgres.catalog import SourceDatabase, SourceTable
from clickhouse_byoc.warehouses.pipes.postgres.column_types import holds_nulls, with_nulls
from clickhouse_byoc.warehouses.pipes.postgres.debezium import HEARTBEAT_S
from clickhouse_byoc.warehouses.pipes.postgres.load import (
    LSN_BITS,
    Load,
    current_load,
    next_load,
    source_of,
)
from clickhouse_byoc.warehouses.pipes.postgres.loaded_catalog import (
    LoadedTable,
    catalog_notes,
    recorded_catalog,
    remember,
    unlogged_changes,
)
from clickhouse_byoc.warehouses.pipes.postgres.survey import Mark, Survey
from clickhouse_byoc.warehouses.pipes.postgres.tables import Objects, TargetColumn
from clickhouse_byoc.warehouses.pipes.reading import Problem
from clickhouse_byoc.warehouses.pipes.values import bare_type

RESYNC = "Load the tables again with `byoc pipe resync {}`."


@dataclass(frozen=True, kw_only=True)
class Plan:
    load: Load | None = None
    """The load is None while the pod of an earlier load has to end, or if the pipe is refused."""
    statements: tuple[str, ...] = ()
    failure: Problem | None = None
    figures: Figures = field(default_factory=Figures)
    trouble: Problem | None = None
    notes: Mapping[str, str] = field(default_factory=dict, hash=False)


def make_plan(pipe: Pipe, database: SourceDatabase, survey: Survey, *, halted: bool) -> Plan:
    load = current_load(pipe)
    loaded = recorded_catalog(pipe) if load else {}
    if load is None:
        refused = checks.as_one(list(refusals(pipe, database, survey)))
        if refused or not halted:
            return Plan(failure=refused)
        load = next_load(pipe, database.now_us)
    if survey.heartbeat.version > load.snapshot_version:  # Debezium sends them after the snapshot
        load = replace(load, streaming=True)
    slot = database.slot(load.slot(pipe))
    problems = [*failures(pipe, load, database, survey), *drifts(pipe, loaded, database, survey)]
    failure = checks.as_one(problems)
    if failure is None:
        found = {each.target: database.table(each) for each in source_of(pipe).tables}
        loaded = {name: remember(loaded.get(name), table) for name, table in found.items() if table}
    age_s = (database.now_us - (survey.heartbeat.version >> LSN_BITS)) // 1_000_000
    return Plan(
        load=load,
        failure=failure,
        trouble=checks.as_one(list(gaps(pipe, loaded))),
        notes=load.notes | catalog_notes(loaded),
        statements=() if failure else tuple(due_statements(pipe, load, database, survey)),
        figures=Figures(
            lag_seconds=max(age_s - HEARTBEAT_S, 0) if load.streaming else None,
            slot_bytes=slot.kept_bytes if slot else None,
            slot_limit_bytes=database.slot_limit_bytes,
        ),
    )


def refusals(pipe: Pipe, database: SourceDatabase, survey: Survey) -> Iterator[Problem]:
    """Yields the problems that prevent a load from starting."""
    yield from checks.refusals(pipe, database)
    names, mappings = Objects(pipe), source_of(pipe).tables
    for target, columns in survey.targets.items():
        if columns.get(tables.VERSION, TargetColumn(type="")).comment != names.owner:
            message = f"Table {names.full(target)} exists, and this pipe has not created it."
            yield Problem(reason="TargetExists", message=f"{message} Choose another name.")
    if len(mappings) > min(len({m.target for m in mappings}), len({m.source for m in mappings})):
        yield Problem(reason="DuplicateTable", message="A source or target table is named twice.")


def failures(pipe: Pipe, load: Load, database: SourceDatabase, survey: Survey) -> Iterator[Problem]:
    names, resync = Objects(pipe), RESYNC.format(pipe.name)
    slot = database.slot(load.slot(pipe))
    if slot.lost if slot else load.streaming:
        why = "has exceeded max_slot_wal_keep_size" if slot else "is gone, as after a failover"
        message = f"Replication slot {load.slot(pipe)} {why}, so changes are missing. {resync}"
        yield Problem(reason="SlotLost", message=message)
        return
    if not load.streaming:
        yield from refusals(pipe, database, survey)
    elif found := checks.as_one(list(checks.lasting_problems(pipe, database))):
        yield replace(found, message=f"{found.message} Changes may be missing. {resync}")
    for mapping in source_of(pipe).tables:
        gone = {mapping.target, names.view(mapping)} - survey.targets.keys() - survey.own.keys()
        if gone and load.streaming:
            message = f"Table {names.full(mapping.target)} or its view is gone. {resync}"
            yield Problem(reason="NoTable", message=message)
        elif mapping.target in survey.targets and (table := database.table(mapping)):
            yield from type_changes(names, mapping, table, survey.targets[mapping.target])


def drifts(
    pipe: Pipe, loaded: Mapping[str, LoadedTable], database: SourceDatabase, survey: Survey
) -> Iterator[Problem]:
    for mapping in source_of(pipe).tables:
        before, table = loaded.get(mapping.target), database.table(mapping)
        if before and table:
            stored = survey.targets.get(mapping.target, {})
            for change in islice(
                unlogged_changes(before, table, mapping.excluded_columns, stored), 1
            ):
                message = f"Table {mapping.table} {change}, so existing rows may differ."
                yield Problem(
                    reason="SourceChanged", message=f"{message} {RESYNC.format(pipe.name)}"
                )


def gaps(pipe: Pipe, loaded: Mapping[str, LoadedTable]) -> Iterator[Problem]:
    for mapping in source_of(pipe).tables:
        if (table := loaded.get(mapping.target)) and table.gap:
            message = f"Table {mapping.table} {table.gap}. Changes still arrive."
            yield Problem(
                reason="PartitionChanged", message=f"{message} {RESYNC.format(pipe.name)}"
            )


def type_changes(
    names: Objects, mapping: TableMapping, table: SourceTable, target: tables.Target
) -> Iterator[Problem]:
    name = names.full(mapping.target)
    start_over = f"Rename or drop {name}. {RESYNC.format(names.pipe.name)}"
    carried = tables.carried_columns(mapping, table)
    key = {column for column, stored in target.items() if stored.in_key}
    if not set(table.primary_key) <= key <= {column.name for column, _ in carried}:
        yield Problem(reason="KeyChanged", message=f"The key of {name} has changed. {start_over}")
        return
    for column, conversion in carried:
        stored = target.get(column.name)
        if stored and bare_type(stored.type) != conversion.type:
            wanted = with_nulls(conversion.type) if holds_nulls(stored.type) else conversion.type
            alter = f"Run {tables.change_type(name, column.name, wanted)}, and start the pipe."
            alter += " If USING has changed the values, resync it instead of the start."
            message = f"Column {column.name} is now {column.declared_type} in the source."
            remedy = start_over if stored.in_key else alter
            yield Problem(reason="TypeChanged", message=f"{message} {remedy}")


def due_statements(
    pipe: Pipe, load: Load, database: SourceDatabase, survey: Survey
) -> Iterator[str]:
    names, mappings = Objects(pipe), source_of(pipe).tables
    shared = tables.shared_tables(names)
    yield from (statement for name, statement in shared.items() if name not in survey.own)
    unused = survey.own.keys() - shared.keys() - {names.view(each) for each in mappings}
    yield from (tables.drop_own_table(names, name) for name in sorted(unused))
    for mapping in mappings:
        if table := database.table(mapping):
            yield from table_statements(names, load, mapping, table, survey)
        if load.streaming and (mark := due_deletion(load, mapping, survey)):
            yield from tables.delete_older_rows(names, mapping, mark.version, mark.arrived_us)


def table_statements(
    names: Objects, load: Load, mapping: TableMapping, table: SourceTable, survey: Survey
) -> Iterator[str]:
    name = names.full(mapping.target)
    if mapping.target not in survey.targets:
        yield tables.create_target(names, mapping, table)
    target = dict(survey.targets.get(mapping.target) or tables.new_target(mapping, table))
    for column, conversion in tables.carried_columns(mapping, table):
        stored, widest = target.get(column.name), TargetColumn(type=with_nulls(conversion.type))
        if stored is None:
            yield tables.add_column(name, column, conversion)
            target[column.name] = widest
        elif column.nullable and not holds_nulls(stored.type) and not stored.in_key:
            yield tables.change_type(name, column.name, widest.type)
            target[column.name] = widest
    query = tables.view_query(names, load, mapping, table, target)
    if names.view(mapping) not in survey.own:
        yield tables.create_view(names, mapping, query)
    elif survey.own[names.view(mapping)] != tables.digest(query):
        yield from tables.change_view(names, mapping, query)


def due_deletion(load: Load, mapping: TableMapping, survey: Survey) -> Mark | None:
    """Rows before a truncation or a later snapshot are no longer in the source.

    A truncation waits for a heartbeat in a later insert: only then have all earlier rows arrived.
    If it arrives again, so may they.
    """
    truncation, beat = survey.mark(tables.TRUNCATION, mapping), survey.heartbeat
    settled = truncation.version < beat.version and truncation.arrived_us < beat.arrived_us
    due = max(
        truncation if settled else Mark(),
        Mark(load.snapshot_version) if load.replaces_rows else Mark(),
    )
    return due if due > survey.mark(tables.DELETION, mapping) else None
