"""Statements about tables and their rows. A function yields nothing where it does not apply.

Results must not depend on when parts are merged. So conditions look only at `id`, the sorting key,
and defaults are computed only from it.
"""

from __future__ import annotations

from collections.abc import Iterator

from tests.differential.model import Habit, Model, Table
from tests.differential.script import Address

MAX_TABLES = 5
ROWS = (10, 100, 1000, 20_000)
NO_WAIT = "SETTINGS mutations_sync = 0, alter_sync = 0"
HOLD = "SYSTEM STOP MERGES "
"""Stands in for a table so large that a mutation takes long."""
PATCHABLE = " SETTINGS enable_block_number_column = 1, enable_block_offset_column = 1"


def create_table(model: Model, database: str = "") -> Iterator[str]:
    if len(model.tables) >= MAX_TABLES and not database:
        return
    database = database or model.pick(model.databases)
    engines = ["", "ReplicatedReplacingMergeTree"]
    if Habit.ENGINES in model.habits:
        engines = ["MergeTree", "ReplacingMergeTree", "ReplicatedMergeTree"]
        engines += [] if model.address is Address.INSIDE else ["TinyLog"]
    table = Table(database=database, name=model.new_name("t", database), engine=model.pick(engines))
    table.columns.append(f"c{next(model.numbers)}")
    table.patchable = not table.is_log and model.one_in(4)
    model.tables.append(table)
    yield (
        f"CREATE TABLE {table}{model.on_cluster()} (id UInt32, n UInt64, {table.columns[0]} UInt32)"
        + (f" ENGINE = {table.engine}" if table.engine else "")
        + ("" if table.is_log else " PARTITION BY id % 3 ORDER BY id")
        + (PATCHABLE if table.patchable else "")
    )
    yield fill(model, table)


def fill(model: Model, table: Table) -> str:
    values = ", ".join(f"number + {next(model.numbers)}" for _ in ("n", *table.columns))
    rows = f"numbers({model.pick((0, 5, 500))}, {model.pick(ROWS)})"
    return f"INSERT INTO {table} SELECT number, {values} FROM {rows}"


def insert(model: Model) -> Iterator[str]:
    if model.usable():
        yield fill(model, model.pick(model.usable()))


def insert_values(model: Model) -> Iterator[str]:
    if not model.usable():
        return
    table = model.pick(model.usable())
    rows = ", ".join(f"({key}, {next(model.numbers)})" for key in range(model.pick((1, 4))))
    yield f"INSERT INTO {table} (id, n) VALUES {rows}"
    if Habit.REPEATS in model.habits and model.one_in(2):
        table.has_repeats = True
        for source, target in (each.tables for each in model.readers if len(each.tables) > 1):
            target.has_repeats |= source.has_repeats
        yield f"INSERT INTO {table} (id, n) VALUES {rows}"


def copy_rows(model: Model) -> Iterator[str]:
    if model.usable():
        source, target = model.pick(model.usable()), model.pick(model.usable())
        rows = f"SELECT id, max(n) + {next(model.numbers)} FROM {source.final} GROUP BY id"
        yield f"INSERT INTO {target} (id, n) {rows}"


def read(model: Model) -> Iterator[str]:
    if model.usable():
        yield f"SELECT count(), sum(n) FROM {model.pick(model.usable()).final}"


def mutate(model: Model) -> Iterator[str]:
    if model.merge_trees():
        yield mutation(model, model.pick(model.merge_trees()), some_keys(model))


def mutate_by_subquery(model: Model) -> Iterator[str]:
    """Only the ingress promises that the subquery sees the client's latest rows."""
    if model.address is Address.INSIDE or not model.merge_trees() or len(model.usable()) < 2:
        return
    target = model.pick(model.merge_trees())
    source = model.pick([table for table in model.usable() if table is not target])
    if model.one_in(2):
        yield f"TRUNCATE TABLE {source}"
    if not model.one_in(4):
        yield fill(model, source)
    yield mutation(model, target, f"id IN (SELECT id FROM {source})")


def some_keys(model: Model) -> str:
    return model.pick((f"id % 7 = {model.pick(range(7))}", f"id < {model.pick((3, 50, 600))}"))


def mutation(model: Model, table: Table, condition: str) -> str:
    update = f"n = n + {next(model.numbers)} WHERE {condition}"
    alter = f"ALTER TABLE {table}{model.on_cluster()}"
    wait = (
        f"SETTINGS mutations_sync = {1 if model.address is Address.INSIDE else model.pick((1, 2))}"
    )
    forms = [
        f"DELETE FROM {table} WHERE {condition}",
        f"{alter} DELETE WHERE {condition} {wait}",
        f"{alter} UPDATE {update} {wait}",
    ]
    return model.pick(forms + [f"UPDATE {table} SET {update}"] * 2 * table.patchable)


def leave_mutation_pending(model: Model) -> Iterator[str]:
    tables = [table for table in model.alterable() if not model.is_needed(table)]
    if not tables:
        return
    table = model.pick(tables)
    changes = [f"UPDATE n = n + 1 WHERE {some_keys(model)}", f"DELETE WHERE {some_keys(model)}"]
    change = rename_column(model, table) if table.columns and model.one_in(2) else None
    table.pending = True
    yield f"{HOLD}{table}"
    yield f"ALTER TABLE {table} {change or model.pick(changes)} {NO_WAIT}"


def alter_table(model: Model) -> Iterator[str]:
    if not model.alterable():
        return
    table = model.pick(model.alterable())
    changes = [add_column, change_index, change_comment]
    changes += [rename_column, drop_column, widen_column] if table.columns else []
    yield f"ALTER TABLE {table}{model.on_cluster()} {model.pick(changes)(model, table)}"


def add_column(model: Model, table: Table) -> str:
    table.columns.append(f"c{next(model.numbers)}")
    return f"ADD COLUMN {table.columns[-1]} UInt32{model.pick(('', ' DEFAULT id * 2'))}"


def rename_column(model: Model, table: Table) -> str:
    place, new = model.pick(range(len(table.columns))), f"c{next(model.numbers)}"
    old, table.columns[place] = table.columns[place], new
    return f"RENAME COLUMN {old} TO {new}"


def drop_column(model: Model, table: Table) -> str:
    return f"DROP COLUMN {table.columns.pop(model.pick(range(len(table.columns))))}"


def widen_column(model: Model, table: Table) -> str:
    return f"MODIFY COLUMN {model.pick(table.columns)} Int64"


def change_index(model: Model, table: Table) -> str:
    if table.indexes:
        return f"DROP INDEX {table.indexes.pop()}"
    table.indexes.append(f"i{next(model.numbers)}")
    return f"ADD INDEX {table.indexes[-1]} n TYPE minmax"


def change_comment(model: Model, _: Table) -> str:
    return f"{model.pick(('MODIFY COMMENT', 'COMMENT COLUMN n'))} 'note {next(model.numbers)}'"


def change_parts(model: Model) -> Iterator[str]:
    if model.merge_trees():
        table = model.pick(model.merge_trees())
        drop = f"ALTER TABLE {table} DROP PARTITION {model.pick(range(3))}"
        yield model.pick((drop, f"OPTIMIZE TABLE {table} FINAL", f"TRUNCATE TABLE {table}"))


def replace_partition(model: Model) -> Iterator[str]:
    """From a copy of the table's structure, as tools do that overwrite partitions."""
    if not model.merge_trees():
        return
    table = model.pick(model.merge_trees())
    name = model.new_name("t", table.database)
    staged = Table(database=table.database, name=name, engine=table.engine, columns=table.columns)
    yield f"CREATE TABLE {staged} AS {table}"
    yield fill(model, staged)
    yield f"ALTER TABLE {table} REPLACE PARTITION {model.pick(range(3))} FROM {staged}"
    yield f"DROP TABLE {staged}"


def detach(model: Model) -> Iterator[str]:
    if not model.merge_trees():
        return
    table = model.pick(model.merge_trees())
    if model.one_in(2) and not model.is_needed(table):
        table.detached = True
        yield f"DETACH TABLE {table}{model.pick((' PERMANENTLY', ' PERMANENTLY', ''))}"
    elif (partition := model.pick(range(3))) not in table.detached_partitions:
        if table.has_repeats and model.address is Address.INSIDE:  # docs/clients-reference.md
            return
        table.detached_partitions.append(partition)
        if table.patchable:  # otherwise it is refused until a merge happens to apply them
            yield f"ALTER TABLE {table} APPLY PATCHES SETTINGS mutations_sync = 1"
        if model.address is Address.INSIDE:  # docs/clients-reference.md
            yield f"SYSTEM SYNC REPLICA ON CLUSTER default {table}"
        yield f"ALTER TABLE {table} DETACH PARTITION {partition}"


def attach_all(model: Model) -> Iterator[str]:
    for table in model.tables:
        if table.detached:
            table.detached = False
            yield f"ATTACH TABLE {table}"
            # It may have been detached before this connection's replica had fetched all rows.
            yield f"SYSTEM SYNC REPLICA {table}"
        while table.detached_partitions:
            yield f"ALTER TABLE {table} ATTACH PARTITION {table.detached_partitions.pop()}"


def move_table(model: Model) -> Iterator[str]:
    if not model.movable():
        return
    table, other = model.pick(model.movable()), model.pick(model.movable())
    if other is not table and (other.database, other.replaces) == (table.database, table.replaces):
        yield f"EXCHANGE TABLES {table} AND {other}{model.on_cluster()}"
        table.name, other.name = other.name, table.name
        return
    old, table.name = str(table), model.new_name("t", table.database)
    yield f"RENAME TABLE {old} TO {table}{model.on_cluster()}"


def drop_table(model: Model) -> Iterator[str]:
    if len(model.movable()) > 2:
        table = model.pick(model.movable())
        model.tables.remove(table)
        yield f"DROP TABLE {table}{model.on_cluster()}{model.pick(('', ' SYNC'))}"
