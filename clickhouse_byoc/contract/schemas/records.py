"""Derives the schema, the parser and the writer of a dataclass from its `Field` annotations.

Attributes can be `str`, `int`, `bool`, `datetime`, a `StrEnum`, a mapping of strings, another such
dataclass, or a tuple of one of these. Each may also allow None.
"""

from collections.abc import Callable, Iterator, Mapping
from copy import deepcopy
from dataclasses import MISSING, dataclass, fields, is_dataclass
from datetime import datetime
from enum import StrEnum
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, get_args, get_origin

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument, camel_case
from clickhouse_byoc.contract.schemas.fields import INLINE, OPTIONS, Field, Options
from clickhouse_byoc.contract.schemas.parts import Schema, values_of
from clickhouse_byoc.contract.timestamps import format_timestamp, parse_timestamp
from clickhouse_byoc.contract.unreadable import PARSE_ERRORS

Reader = Callable[[Any], Any]

SIMPLE_TYPES: dict[Any, Schema] = {
    str: {"type": "string"},
    int: {"type": "integer"},
    bool: {"type": "boolean"},
    dict: {"type": "object"},
    datetime: {"type": "string", "format": "date-time"},
}


@dataclass(frozen=True, kw_only=True)
class Attribute:
    name: str
    field: Field
    section: str
    key: str
    stored_type: Any
    default: Any
    """This is MISSING if the attribute has no default."""


@cache
def attributes_of(kind: Any) -> tuple[Attribute, ...]:
    """Returns the stored attributes of a dataclass."""
    found = []
    for each in fields(kind):
        if get_origin(each.type) is not Annotated:
            continue
        own_type, declared = get_args(each.type)
        if isinstance(own_type, UnionType):
            own_type = next(one for one in get_args(own_type) if one is not NoneType)
        section, _, key = (declared.key or camel_case(each.name)).rpartition(".")
        attribute = Attribute(
            name=each.name,
            field=declared,
            section=section,
            key=key,
            stored_type=declared.convert.stored_type if declared.convert else own_type,
            default=each.default if each.default_factory is MISSING else each.default_factory(),
        )
        found.append(attribute)
    return tuple(found)


def item_type(kind: Any) -> Any:
    """Returns None unless `kind` is a tuple."""
    return get_args(kind)[0] if get_origin(kind) is tuple else None


def is_enum(kind: Any) -> bool:
    return isinstance(kind, type) and issubclass(kind, StrEnum)


def schema_of(kind: Any, **keywords: Any) -> Schema:
    """Returns the OpenAPI schema of a type. A keyword that is None removes the derived one."""
    if is_dataclass(kind):
        derived = record_schema(kind)
    elif item := item_type(kind):
        derived = {"type": "array", "items": schema_of(item, **keywords.pop("items", {}))}
    elif get_origin(kind) is Mapping:
        derived = {"type": "object", "additionalProperties": schema_of(get_args(kind)[1])}
    else:
        derived = (
            {"type": "string", "enum": values_of(kind)} if is_enum(kind) else SIMPLE_TYPES[kind]
        )
    return {name: each for name, each in (derived | keywords).items() if each is not None}


def record_schema(kind: Any) -> Schema:
    options = OPTIONS.get(kind, Options())
    schema: Schema = {"type": "object", "properties": {}}
    for each in flat_attributes(kind):
        parent = schema
        if each.section in options.sections:
            schema["properties"].setdefault(each.section, deepcopy(options.sections[each.section]))
        if each.section:
            parent = schema["properties"][each.section]
        parent["properties"][each.key] = field_schema(each)
        if each.default is MISSING:
            parent.setdefault("required", []).append(each.key)
    schema["properties"] |= options.extra
    if options.required is not None:
        schema["required"] = list(options.required) or None
    return schema | {"x-kubernetes-validations": list(options.rules) or None}


def flat_attributes(kind: Any) -> Iterator[Attribute]:
    for each in attributes_of(kind):
        yield from flat_attributes(each.stored_type) if each.field is INLINE else [each]


def field_schema(attribute: Attribute) -> Schema:
    declared = attribute.field
    keywords = (declared.convert.keywords if declared.convert else {}) | declared.keywords
    if declared.items:
        keywords["items"] = declared.items
    if declared.defaulted:
        is_record = is_dataclass(attribute.stored_type)
        keywords["default"] = {} if is_record else write_value(attribute, attribute.default)
    return schema_of(attribute.stored_type, **keywords)


def read[T](kind: type[T], section: ReadOnlyDocument | None, *, lenient: bool = False) -> T:
    """Parses a section of an object. Absent fields get their defaults. Unknown ones are ignored.

    With `lenient`, a value that cannot be parsed also gets the default, instead of raising one of
    `PARSE_ERRORS`.
    """
    return kind(**read_fields(kind, section, lenient=lenient))


def read_fields(
    kind: Any, section: ReadOnlyDocument | None, *, lenient: bool = False
) -> dict[str, Any]:
    """Like `read`, but returns the arguments, for a class that has further attributes."""
    section, found = section or {}, {}
    for each, parse in readers_of(kind, lenient):
        if each.field is INLINE:
            found[each.name] = parse(section)
            continue
        value = (section.get(each.section) or {} if each.section else section).get(each.key)
        if each.default is MISSING:
            if value is None:
                raise KeyError(each.key)
            found[each.name] = parse(value)
        elif value or isinstance(value, int) or (value == "" and each.stored_type is str):
            try:
                found[each.name] = parse(value)
            except PARSE_ERRORS:
                if not lenient:
                    raise
    return found


@cache
def readers_of(kind: Any, lenient: bool) -> tuple[tuple[Attribute, Reader], ...]:
    def reader_for(attribute: Attribute) -> Reader:
        parse, convert = reader_of(attribute.stored_type, lenient), attribute.field.convert
        return (lambda value: convert.read(parse(value))) if convert else parse

    return tuple((each, reader_for(each)) for each in attributes_of(kind))


def reader_of(kind: Any, lenient: bool) -> Reader:
    if is_dataclass(kind):
        return lambda value: kind(**read_fields(kind, value, lenient=lenient))  # type: ignore[operator]
    if item := item_type(kind):
        parse = reader_of(item, lenient)
        return lambda value: tuple(map(parse, value))
    if get_origin(kind) is Mapping:
        return dict
    return parse_timestamp if kind is datetime else kind if is_enum(kind) else lambda value: value


def write(record: Any, kind: Any = None) -> Document:
    """Returns a merge patch, in which None removes a field.

    `kind` is a base class of the record, if only the fields of that one are wanted.
    """
    kind = kind or type(record)
    omit_all = OPTIONS.get(kind, Options()).omit_default
    found: Document = {}
    for each in attributes_of(kind):
        value, omit = getattr(record, each.name), each.field.omit_default
        if each.field is INLINE:
            found |= write(value)
            continue
        is_omitted = value is None or (
            (omit_all if omit is None else omit) and value == each.default
        )
        parent = found.setdefault(each.section, {}) if each.section else found
        parent[each.key] = None if is_omitted else write_value(each, value)
    return found


def write_value(attribute: Attribute, value: Any) -> Any:
    convert, cut = attribute.field.convert, attribute.field.cut
    if convert and convert.write:
        value = convert.write(value)
    return plain(value[:cut] if cut else value)


def plain(value: Any) -> Any:
    """Converts a value to JSON. A merge patch replaces a whole list, so its items have no None."""
    if isinstance(value, tuple):
        return [without_nulls(plain(each)) for each in value]
    if isinstance(value, datetime):
        return format_timestamp(value)
    if isinstance(value, StrEnum):
        return value.value
    return write(value) if is_dataclass(value) else value


def without_nulls(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {name: without_nulls(each) for name, each in value.items() if each is not None}
    if isinstance(value, list | tuple):
        return [without_nulls(each) for each in value]
    return value
