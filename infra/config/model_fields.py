"""Finds the fields of a model by their path in a document."""

from collections.abc import Iterator, Mapping
from typing import Any, get_args

from pydantic import BaseModel
from pydantic.fields import FieldInfo

from clickhouse_byoc.infra.config.section import Section

Path = tuple[str | int, ...]


def field_at(model: type[Section], path: Path) -> FieldInfo | None:
    names = [index for index, part in enumerate(path) if isinstance(part, str)]
    if not names:
        return None
    by_alias = {
        field.alias or name: field for name, field in fields_in(model, path[: names[-1]]).items()
    }
    return by_alias.get(str(path[names[-1]]))


def fields_in(model: type[Section], path: Path) -> Mapping[str, FieldInfo]:
    """Fields of the section at `path`; empty if there is no section."""
    found: type[BaseModel] | None = model
    for part in path:
        if isinstance(part, int) or found is None:
            continue
        fields = {field.alias or name: field for name, field in found.model_fields.items()}
        field = fields.get(part)
        found = None if field is None else next(sections_in(field.annotation), None)
    return {} if found is None else found.model_fields


def sections_in(annotation: Any) -> Iterator[type[Section]]:
    if isinstance(annotation, type) and issubclass(annotation, Section):
        yield annotation
    for argument in get_args(annotation):
        yield from sections_in(argument)


def value_at(document: Any, path: Path) -> Any:
    value = document
    for part in path:
        try:
            value = value[part]
        except KeyError, IndexError, TypeError:
            return None
    return value
