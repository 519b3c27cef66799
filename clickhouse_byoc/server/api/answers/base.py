"""The base class of answers."""

from __future__ import annotations

from dataclasses import dataclass, field, fields
from typing import Annotated, Any, ClassVar, Self, TypeVar, dataclass_transform

from pydantic import ConfigDict, Field, TypeAdapter
from pydantic.alias_generators import to_camel

ADDITION = "x-addition"
"""Marks an operation or a field that the API of ClickHouse Cloud does not have."""

IS_ANSWER = "x-answer"
"""Marks a schema until the document has removed the nulls from it."""

T = TypeVar("T")
Added = Annotated[T, Field(json_schema_extra={ADDITION: True})]


def complete_schema(schema: dict[str, Any], kind: type) -> None:
    """Marks the schema, and describes inherited fields, whose docstrings pydantic does not read."""
    schema[IS_ANSWER] = True
    if kind.__base__ is not Answer:
        for name, inherited in (
            TypeAdapter[Any](kind.__bases__[0]).json_schema()["properties"].items()
        ):
            if "description" in inherited:
                schema["properties"][name]["description"] = inherited["description"]


@dataclass_transform(kw_only_default=True, field_specifiers=(field,))
class Answer:
    """Each subclass is a dataclass. Its values are checked by mypy and not at run time, so that a
    word of a newer release in a cluster does not make a request fail.

    A field that may be None is left out when it is. The docstring of a field describes it;
    openapi/vocabulary.py has those that mean the same everywhere.
    """

    json_names: ClassVar[dict[str, str]]
    __pydantic_config__ = ConfigDict(
        alias_generator=to_camel,
        use_attribute_docstrings=True,
        json_schema_extra=complete_schema,
    )

    def __init_subclass__(cls) -> None:
        declared = fields(dataclass(kw_only=True)(cls))  # type: ignore[arg-type]
        cls.json_names = {f.name: f.metadata.get("alias") or to_camel(f.name) for f in declared}

    @classmethod
    def from_record(cls, record: object, **others: Any) -> Self:
        """Takes each field that is not in `others` from the attribute of the same name."""
        return cls(**{n: getattr(record, n) for n in cls.json_names if n not in others}, **others)


def as_stored(value: object) -> Any:
    """Marks JSON from the database or a cluster that has the form of its answer already."""
    return value


@dataclass(frozen=True)
class Raw:
    """An answer without the envelope: JSON of a type, or else a text or a file."""

    media_type: str
    json: object = None
