"""The base class of answers."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Annotated, TypeVar

from pydantic import BaseModel, ConfigDict, Field
from pydantic.alias_generators import to_camel

ADDITION = "x-addition"
"""Marks an operation or a field that the API of ClickHouse Cloud does not have."""

IS_ANSWER = "x-answer"
"""Marks a schema until the document has removed the nulls from it."""

T = TypeVar("T")
Added = Annotated[T, Field(json_schema_extra={ADDITION: True})]


class Answer(BaseModel):
    """A field that may be None is left out when it is. The docstring of a field describes it;
    openapi/vocabulary.py has those that mean the same everywhere."""

    model_config = ConfigDict(
        alias_generator=to_camel,
        use_attribute_docstrings=True,
        defer_build=True,
        json_schema_extra={IS_ANSWER: True},
    )


@dataclass(frozen=True)
class Raw:
    """An answer without the envelope: JSON of a type, or else a text or a file."""

    media_type: str
    json: object = None
