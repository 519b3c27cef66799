"""Compares the fields that a file or a message names with those that its pipe reads.

The queue cannot see a field that it does not know, nor the type that a field has in the file.
"""

import csv
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import accumulate
from typing import Any

from clickhouse_byoc.warehouses.pipes.field_notes import REQUIRED_NOTE
from clickhouse_byoc.warehouses.pipes.fields import Layout
from clickhouse_byoc.warehouses.pipes.formats import TEXT_FORMATS, WITH_HEADER, format_settings
from clickhouse_byoc.warehouses.pipes.nested import JSON_STEP, leaves, unknown_keys
from clickhouse_byoc.warehouses.pipes.tables import Names, function_name
from clickhouse_byoc.warehouses.pipes.values import (
    DECIMAL,
    EXACT_FLOATS,
    LONG_INTEGER,
    MOMENT,
    bare_type,
)
from clickhouse_byoc.warehouses.server.statements import identifier, literal

Schema = Mapping[str, str]
"""The paths of a file's fields, such as `user.name`. In Avro and Parquet, each has the type of its
values. In JSON, the only nested paths are those that the pipe does not read."""
MAX_HEADER_BYTES, MAX_NAMES, ALL_RECORDS = 1 << 19, 10_000, 1 << 62
READ_TIMEOUT_S = 20
PARQUET_WRAPPER = re.compile(
    r"\.((list|bag)\.(element|item|array|array_element)|array|(key_value|map)\.(key|value))(?=\.|$)"
)
"""Matches the groups in which writers put the elements of lists and maps."""
AVRO_SCHEMA = (
    "[hex(splitByChar('\\0', substring(arrayStringConcat(groupArray(char(byte))) AS header,"
    " position(header, 'avro.schema')))[1])]"
)
"""DESCRIBE takes no filter, so the schema is cut out of the header, which a zero byte ends."""
PARQUET_SCHEMA = "any(arrayMap(c -> concat(c.physical_type, ' ', c.path), columns))"
INTEGERS, FLOATS = ("int", "long", "INT32", "INT64"), ("FLOAT", "DOUBLE")
FIRST_LINE = f"groupArray(hex(left(line, {MAX_HEADER_BYTES})))"
READERS = {
    "JSONEachRow": ("JSONAsString", "json String", "", ALL_RECORDS),
    "Parquet": ("ParquetMetadata", "", PARQUET_SCHEMA, 1),
    "Avro": ("RowBinary", "byte UInt8", AVRO_SCHEMA, MAX_HEADER_BYTES),
    **dict.fromkeys(WITH_HEADER, ("LineAsString", "line String", FIRST_LINE, 1)),
}
"""For each format: the format and structure to read it in, what to select, and how many rows."""
TIME_DIGITS = {"timestamp-millis": 3, "timestamp-micros": 6, "timestamp-nanos": 9}


def names_fields(layout: Layout) -> bool:
    if layout.format in WITH_HEADER:
        return is_on(layout, "input_format_with_names_use_header", default=True)
    return layout.format in READERS


def is_on(layout: Layout, setting: str, *, default: bool = False) -> bool:
    return str(format_settings(layout.pipe).get(setting, default)).lower() in ("1", "true")


def schema_query(layout: Layout, digest: str, path: str) -> str:
    """Selects `found` from the header or footer of one file, or from all its JSON records. With
    Hive partitioning, the server would list the bucket for each file."""
    pipe, kind = layout.pipe, "tsv" if layout.format.startswith("Tab") else "csv"
    titles = str(format_settings(pipe).get(f"input_format_{kind}_skip_first_lines", 0))
    skipped = titles if layout.format in WITH_HEADER and titles.isdecimal() else 0
    read_as, structure, found, rows = READERS[layout.format]
    limits = f"max_threads = 1, max_execution_time = {READ_TIMEOUT_S}, "
    if layout.format == "JSONEachRow":
        found, limits = f"groupUniqArrayArray({MAX_NAMES})({json_names(layout, 'json')})", ""
    arguments = f"{identifier(Names(pipe).collection(digest))}, format = '{read_as}'"
    arguments += f", structure = '{structure}'" if structure else ""
    return (
        f"SELECT {found} AS found FROM (SELECT * FROM {function_name(pipe)}({arguments})"  # noqa: S608
        f" WHERE _path = {literal(path)} LIMIT {rows} OFFSET {skipped})"
        f" SETTINGS {limits}s3_retry_attempts = 2, use_hive_partitioning = 0"
    )


def json_names(layout: Layout, record: str) -> str:
    """Returns SQL for the keys of a JSON record, and the nested paths that the pipe does not read.
    The queue accepts some records that the JSON functions refuse, so those are cleaned first."""

    def names_in(json: str) -> str:
        part = f"JSONExtractRawCaseInsensitive({json}, "
        nested = (unknown_keys(f.name, f.read_as, f"{part}{literal(f.name)})") for f in layout.read)
        return f"arrayConcat({', '.join([f'JSONExtractKeys({json})', *filter(None, nested)])})"

    printable = f"replaceRegexpAll(toValidUTF8({record}), '[[:cntrl:]]', ' ')"
    cleaned = rf"replaceRegexpAll({printable}, '([:,[] *)[-+]?[0-9][-+.0-9eE]*', '\\1 0')"
    return f"if(empty({names_in(record)}), {names_in(cleaned)}, {names_in(record)})"


def schema_from(layout: Layout, found: Sequence[str]) -> Schema:
    """Raises ValueError for an Avro header that is cut off."""
    if layout.format == "Avro":
        # The key is followed by the length of the schema, as an integer of variable length.
        text = re.sub(rb"(?s)^avro\.schema[\x80-\xff]*.", b"", bytes.fromhex(found[0]))
        return avro_fields(text.decode(errors="replace"))
    if layout.format in WITH_HEADER and found:
        line = bytes.fromhex(found[0]).decode("utf-8-sig", errors="replace").partition("\r")[0]
        comma = str(format_settings(layout.pipe).get("format_csv_delimiter", ","))
        separator = "\t" if layout.format.startswith("Tab") else comma
        cells = next(csv.reader([line], delimiter=separator, skipinitialspace=True))
        return {cell.strip(): "" for cell in cells}
    if layout.format == "Parquet":
        columns = (each.partition(" ") for each in found)
        return {PARQUET_WRAPPER.sub("", path): kind for kind, _, path in columns}
    return dict.fromkeys(found, "")


def avro_fields(text: str) -> Schema:
    record, _ = json.JSONDecoder().raw_decode(text.lstrip())
    is_record = isinstance(record, dict) and "fields" in record
    return dict(avro_leaves("", record, {})) if is_record else {}


def avro_leaves(path: str, declared: Any, named: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """`named` collects the types that later fields can refer to. A type enters it after its own
    fields, so a recursive one ends."""
    if isinstance(declared, list):
        for each in [each for each in declared if each != "null"][:1] or declared:
            yield from avro_leaves(path, each, named)
    elif isinstance(declared, dict):
        for each in declared.get("fields", ()):
            inner = f"{path}.{each['name']}" if path else each["name"]
            yield from avro_leaves(inner, each["type"], named)
        if "fields" not in declared:
            keys = ("items", "values", "logicalType", "type")
            yield from avro_leaves(path, declared[next(k for k in keys if k in declared)], named)
        if "name" in declared:
            named[declared["name"].rpartition(".")[2]] = declared
    elif (name := str(declared).rpartition(".")[2]) in named:
        yield from avro_leaves(path, named[name], {k: v for k, v in named.items() if k != name})
    else:
        yield path, name.removeprefix("local-")


def unmatched(layout: Layout, schema: Schema) -> tuple[list[str], list[str]]:
    """Returns the fields that only the file has, at any depth, and those that only the pipe has."""
    is_text = layout.format in TEXT_FORMATS
    step = JSON_STEP if is_text else "."
    any_case = is_text or is_on(layout, "input_format_parquet_case_insensitive_column_matching")
    roots = {path.partition(step)[0] for path in schema}
    spellings = {f.name.lower(): f.name for f in layout.fields if any_case and f.name not in roots}

    def prefixes(path: str) -> list[str]:
        root, *rest = path.split(step)
        root = spellings.get(root.lower(), root)
        return list(accumulate(rest, lambda start, key: start + step + key, initial=root))

    taken = {path for f in layout.fields for path, _ in leaves(f.name, f.read_as, step)}
    parents = {prefix for path in taken for prefix in prefixes(path)}
    unknown = {
        next((prefix.replace(step, ".") for prefix in found if prefix not in parents), "")
        for found in map(prefixes, schema)
        if taken.isdisjoint(found)
    }
    given = {*layout.folders, *(prefix for path in schema for prefix in prefixes(path))}
    return sorted(unknown - {""}), [each.name for each in layout.read if each.name not in given]


def faults(layout: Layout, schema: Schema) -> Iterator[str]:
    """Yields what a strict pipe would have rejected, if the queue could have seen it."""
    if not layout.pipe.strict or not schema or layout.format == "JSONEachRow":
        return
    has_header = layout.format in WITH_HEADER and REQUIRED_NOTE in layout.pipe.status.notes
    lacking = unmatched(layout, schema)[1] if has_header or layout.requires_fields else []
    for each in layout.read:
        if each.name in lacking and not layout.has_default(each):
            yield f"it lacks the field {each.name}, which may have another name"
    yield from wrong_conversions(layout, schema)


def wrong_conversions(layout: Layout, schema: Schema) -> Iterator[str]:
    for each in layout.read:
        for path, read_as in leaves(each.name, each.read_as):
            if is_converted_wrongly(kind := schema.get(path, ""), read_as):
                own = f" of the field {path}" if path != each.column.name else ""
                yield f"the Avro type {kind}{own} changes its values in column {each.column.name}"


def converted_paths(layout: Layout, schema: Schema) -> list[str]:
    """Returns the paths whose numbers the server's reader would round or wrap without a trace."""
    kinds = {path.lower(): kind for path, kind in schema.items()} | dict(schema)
    found = []
    for each in layout.read:
        for path, column_type in leaves(each.name, each.column.type):
            kind, name = kinds.get(path, kinds.get(path.lower())), bare_type(column_type)
            rounds = layout.pipe.strict and name in EXACT_FLOATS and kind in INTEGERS
            if rounds or (LONG_INTEGER.fullmatch(name) and kind in INTEGERS + FLOATS):
                found.append(path)
    return found


def is_converted_wrongly(kind: str, read_as: str) -> bool:
    """The server's Avro reader takes any number for the integer that a column stores."""
    decimal, moment = DECIMAL.search(read_as), MOMENT.search(read_as)
    if kind in ("float", "double"):
        return bool(re.search(r"Int\d|Decimal|Date", read_as))
    if kind in TIME_DIGITS and moment:
        return int(moment[1] or 3 * ("DateTime64" in read_as)) != TIME_DIGITS[kind]
    if kind in TIME_DIGITS:
        return "Date" in read_as
    return kind in ("int", "long") and decimal is not None and int(decimal[3]) > 0
