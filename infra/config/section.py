"""Base class of all configuration sections, and shared field types."""

import re
from collections.abc import Callable
from typing import Annotated, ClassVar, NamedTuple

from pydantic import (
    AfterValidator,
    BaseModel,
    BeforeValidator,
    ConfigDict,
    WithJsonSchema,
)
from pydantic.alias_generators import to_camel
from pydantic_core import PydanticCustomError


class Section(BaseModel):
    """Immutable, with camelCase keys; unknown keys are rejected."""

    model_config = ConfigDict(
        frozen=True,
        extra="forbid",
        alias_generator=to_camel,
        arbitrary_types_allowed=True,
        defer_build=True,
        use_enum_values=False,
    )
    keeps_text: ClassVar[bool] = False
    """Its texts, and those of its sections, are SQL or data. They are neither trimmed nor split."""


class Finding(NamedTuple):
    """A problem between several fields, each of which is valid on its own."""

    path: tuple[str | int, ...]
    """Keys and indexes from the root of the document."""
    wrong: str
    right: str
    also: tuple[tuple[str | int, ...], ...] = ()
    """Other fields that the finding depends on. It is skipped if one of them is invalid."""


class Secret:
    """A value that is never shown. `text` is None while it is encrypted in a stack file."""

    __slots__ = ("text",)

    def __init__(self, text: str | None) -> None:
        self.text = text

    def __repr__(self) -> str:
        return "Secret(...)"


class AsTyped(str):
    """A value as written in the stack file; shown without added quotes."""

    __slots__ = ()


def wrong(what: str, right: str) -> PydanticCustomError:
    """The error to raise in a validator: what is wrong with the value, and how to fix it."""
    return PydanticCustomError("byoc", "{wrong}", {"wrong": what, "right": right})


def pattern_validator(pattern: str, what: str, right: str) -> Callable[[str], str]:
    compiled = re.compile(pattern)

    def check(value: str) -> str:
        if not compiled.fullmatch(value):
            raise wrong(what, right)
        return value

    return check


def name_validator(longest: int) -> AfterValidator:
    return AfterValidator(
        pattern_validator(
            rf"(?=.{{1,{longest}}}$)[a-z]([-a-z0-9]*[a-z0-9])?",
            "is not a valid name",
            f"Use 1 to {longest} lower-case letters, digits and hyphens, beginning with a letter",
        )
    )


def rewrite_validator(rewrite: Callable[[str], str]) -> BeforeValidator:
    """Accepts another notation of a text."""
    return BeforeValidator(lambda value: rewrite(value) if isinstance(value, str) else value)


AnyCase = rewrite_validator(str.lower)
"""Accepts any case for values that are always lower-case."""
FinalDot = rewrite_validator(lambda name: name.removesuffix("."))
"""Strips the trailing dot that Route 53 and Cloud DNS show on DNS names."""

DnsName = Annotated[
    str,
    AnyCase,
    FinalDot,
    AfterValidator(
        pattern_validator(
            r"(?=.{4,200}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z]{2,63}",
            "is not a valid DNS name",
            "Use a name in lower-case labels, such as byoc.example.com",
        )
    ),
]

SecretText = Annotated[
    Secret,
    WithJsonSchema({"type": "object", "properties": {"secure": {"type": "string"}}}),
]
