"""Tells a renamed field of a JSON file from one that its records merely leave out.

A JSON file has no schema, and the parser cannot see fields that it does not know. So it refuses a
record that lacks a required field, and the controller then reads the names in that file.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.warehouses.pipes.fields import Layout
from clickhouse_byoc.warehouses.pipes.files import File, is_among
from clickhouse_byoc.warehouses.pipes.tables import Names, function_name
from clickhouse_byoc.warehouses.server.statements import identifier, literal

MAX_SHAPES, MAX_SHAPES_PER_OMISSION = 2000, 20


@dataclass(frozen=True, kw_only=True)
class Shape:
    """What some records of a file have in common."""

    absent: Sequence[str]
    """The required fields that they lack."""
    empty: Sequence[str]
    """The required fields that they lack, or that are null."""
    unknown: Sequence[str]
    """Their fields that no column takes."""


def shapes_query(layout: Layout, digest: str, file: File) -> str:
    pipe = layout.pipe
    required = ", ".join(map(literal, layout.required))
    taken = ", ".join(literal(each.name) for each in layout.fields)
    return f"""
WITH JSONExtractKeysAndValuesRaw(json) AS pairs, arrayMap(pair -> pair.1, pairs) AS names
SELECT DISTINCT arrayFilter(name -> NOT has(names, name), [{required}]) AS absent,
    arrayFilter(name -> NOT has(names, name) OR has(pairs, (name, 'null')), [{required}]) AS empty,
    arrayFilter(name -> NOT has([{taken}], name), names) AS unknown
FROM {function_name(pipe)}({identifier(Names(pipe).collection(digest))},
    format = 'JSONAsString', structure = 'json String')
WHERE {is_among([file])} LIMIT {MAX_SHAPES_PER_OMISSION} BY empty LIMIT {MAX_SHAPES}
"""  # noqa: S608 - the names are quoted


def shapes_from(rows: Sequence[Mapping[str, Any]]) -> list[Shape]:
    return [Shape(absent=r["absent"], empty=r["empty"], unknown=r["unknown"]) for r in rows]


def is_renamed(name: str, shapes: Sequence[Shape]) -> bool:
    """A field is renamed if the file has an unknown field in its place: anywhere if no record has
    the field, and otherwise in exactly the records that lack it."""
    without = [set(each.unknown) for each in shapes if name in each.absent]
    beside = [set(each.unknown) for each in shapes if name not in each.absent]
    if not without or not beside:
        return any(without)
    return bool(set.intersection(*without).difference(*beside))


def omitted_fields(shapes: Sequence[Shape]) -> set[str]:
    empty = {name for each in shapes for name in each.empty}
    return {name for name in empty if not is_renamed(name, shapes)}
