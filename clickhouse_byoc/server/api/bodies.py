"""Request bodies: fields in camelCase, unknown ones are ignored, as clients expect."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Annotated, Any, ClassVar

from pydantic import BaseModel, ConfigDict, Field, ValidationInfo, field_validator
from pydantic.alias_generators import to_camel

from clickhouse_byoc.operations.plain_text import control_character_problem

MAX_ERRORS = 10
MAX_VALUE_LENGTH = 80
MAX_NAME_LENGTH = 256
Name = Annotated[str, Field(min_length=1, max_length=MAX_NAME_LENGTH)]
SECRET_WORDS = (
    "password",
    "secret",
    "hash",
    "token",
    "credentials",
    "accesskey",
    "accountkey",
    "connectionstring",
)


class Body(BaseModel):
    model_config = ConfigDict(
        frozen=True,
        extra="ignore",
        alias_generator=to_camel,
        populate_by_name=True,
        use_attribute_docstrings=True,
    )

    verbatim: ClassVar[tuple[str, ...]] = ()
    """Fields that may contain control characters. All other texts are one line."""

    @field_validator("*")
    @classmethod
    def has_no_control_characters(cls, value: Any, field: ValidationInfo) -> Any:
        if field.field_name not in cls.verbatim:
            for text in texts_in(value):
                if problem := control_character_problem(text):
                    raise ValueError(problem)
        return value

    def sent_fields(self) -> dict[str, Any]:
        """Fields that the caller sent. In a PATCH, the others stay unchanged."""
        return {name: getattr(self, name) for name in self.model_fields_set}


def texts_in(value: Any) -> Iterator[str]:
    """Skips secrets, and nested bodies, which check their own texts."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict):
        yield from texts_in(list(value.items()))
    elif isinstance(value, list | tuple):
        for each in value:
            yield from texts_in(each)


def describe_errors(errors: Sequence[Any]) -> str:
    """Names the first fields, what each holds and what is wrong."""
    more = [f"and {len(errors) - MAX_ERRORS:,} more"] if len(errors) > MAX_ERRORS else []
    return "; ".join([*map(line, errors[:MAX_ERRORS]), *more])


def line(error: Any) -> str:
    place = [str(part) for part in error["loc"] if part not in ("body", "query", "path")]
    is_parameter = error["loc"][:1] in (("query",), ("path",))
    name = ".".join(map(to_camel, place) if is_parameter else place) or "body"
    problem = error["msg"].removeprefix("Value error, ")
    if error["type"] == "missing":
        return f"{name}: is required"
    if error["type"] == "too_long":
        return f"{name}: must have at most {error['ctx']['max_length']} items"
    value = error.get("input")
    if is_secret(name) or isinstance(value, dict | list):
        return f"{name}: {problem}"
    text = repr(value)
    return f"{name}: {text[:MAX_VALUE_LENGTH]} is not valid: {problem}"


def is_secret(name: str) -> bool:
    return any(word in name.lower() for word in SECRET_WORDS)
