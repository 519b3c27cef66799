"""Chooses the columns of a pipe whose request names none."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from clickhouse_byoc.contract.pipes.model import Column, Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.sql.mutations import names_in
from clickhouse_byoc.sql.statement import Statement
from clickhouse_byoc.warehouses.pipes.fields import BUCKET_FIELDS, KAFKA_FIELDS
from clickhouse_byoc.warehouses.pipes.formats import BY_POSITION
from clickhouse_byoc.warehouses.pipes.nested import container_of
from clickhouse_byoc.warehouses.pipes.values import bare_type, can_be_nullable, is_nullable

ROOMY_TYPES = {"Date": "Date32", "DateTime": "DateTime64(6)"}


def roomy_type(inferred: str, *, from_text: bool, is_element: bool = False) -> str:
    """Widens the type at any depth: later records may have NULL, an earlier day or fractions of a
    second."""
    name, shape = bare_type(inferred), container_of(inferred)
    if shape.types:
        types = [roomy_type(each, from_text=from_text, is_element=True) for each in shape.types]
        types[0] = shape.types[0] if shape.family == "Map" else types[0]
        own = str(replace(shape, types=tuple(types)))
        return f"Nullable({own})" if is_element and is_nullable(inferred) else own
    if not can_be_nullable(name):
        return name
    return f"Nullable({ROOMY_TYPES.get(name, name) if from_text else name})"


def new_table_columns(draft: Pipe, fields: Sequence[Column]) -> tuple[Column, ...]:
    """The inferred fields under their mapped names, and then the mapped virtual fields."""
    inferred = {each.name: each.type for each in fields}
    types = inferred | (BUCKET_FIELDS if isinstance(draft.source, BucketSource) else KAFKA_FIELDS)
    if unknown := [field for field, _ in draft.field_mappings if field not in types]:
        raise InvalidRequestError(
            f"The source has no field {unknown[0]}.", f"Its fields: {', '.join(types)}."
        )
    columns: dict[str, str] = {}
    for field, kind in types.items():
        mapped = [column for source, column in draft.field_mappings if source == field]
        columns |= dict.fromkeys(mapped, kind)
        if not mapped and field in inferred:
            columns.setdefault(field, kind)
    table = draft.destination.definition
    keys = (*table.sorting_key, table.partition_by, table.primary_key, table.ttl)
    named = {name.decode() for name in names_in(Statement.parse(" ".join(keys).encode()))}
    named |= {*table.sorting_key, table.version_column, *table.summed_columns}
    return tuple(
        Column(name=name, type=bare_type(kind) if name in named else kind)
        for name, kind in columns.items()
    )


def check_names(draft: Pipe, columns: Sequence[Column], fields: Collection[str]) -> None:
    """A field without a column, beside a column without a field, is probably the same thing under
    two names. Its values would be lost without an error."""
    if isinstance(draft.source, BucketSource) and draft.source.format in BY_POSITION:
        return
    mapped = {column: field for field, column in draft.field_mappings}
    read = {mapped.get(each.name, each.name) for each in columns}
    empty = [each.name for each in columns if each.name not in (*mapped, *fields)]
    ignored = [field for field in fields if field not in read]
    if empty and ignored:
        raise InvalidRequestError(
            f"Table {draft.destination.table} has no column for the fields {', '.join(ignored)},"
            f" and the source has no field for the columns {', '.join(empty)}.",
            f"Map them, such as {ignored[0]}={empty[0]}, or name the columns to fill.",
        )
