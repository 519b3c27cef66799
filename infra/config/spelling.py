"""Accepts values in any unambiguous spelling, and rejects those that YAML has changed beyond
recovery."""

import re
import unicodedata
from collections.abc import Iterator, Mapping
from datetime import date
from enum import Enum
from typing import Any, NamedTuple, get_args, get_origin

from pydantic_core import ErrorDetails

from clickhouse_byoc.common.file_limits import MAX_YAML_ENTRIES
from clickhouse_byoc.common.yaml_files import go_text
from clickhouse_byoc.infra.config.notations import (
    bare_version,
    full_hour,
    is_hour,
    split_list,
    without_unit,
)
from clickhouse_byoc.infra.config.section import AsTyped, Section

Path = tuple[str | int, ...]


class LiteralTexts(NamedTuple):
    """The text in the stack file, where YAML parsed it as something else."""

    values: Mapping[Path, str] = {}
    keys: Mapping[Path, str] = {}


NOTHING_TYPED = LiteralTexts()


class Normalizer:
    """Normalizes a document along its models; `lost` collects values that cannot be recovered."""

    def __init__(self, typed: LiteralTexts) -> None:
        self.typed = typed
        self.lost: list[ErrorDetails] = []
        self.entries_left = MAX_YAML_ENTRIES
        """Lists on one line get the limit that the file's own lists have."""
        self.keeps_text = False

    def section(self, value: Mapping[str, Any], model: type[Section], path: Path) -> dict[str, Any]:
        """Keys without a value count as not set."""
        fields = {field.alias or name: field for name, field in model.model_fields.items()}
        outer, self.keeps_text = self.keeps_text, self.keeps_text or model.keeps_text
        for key in fields if self.keeps_text else ():
            if self.typed.values.get((*path, key)) == "Null":  # the name of a table engine
                self.lose((*path, key), "Null", *cause("Null", "no value"))
        found = {
            key: self.field(item, fields[key].annotation, (*path, key)) if key in fields else item
            for key, item in value.items()
            if item is not None or key not in fields
        }
        self.keeps_text = outer
        return found

    def field(self, value: Any, annotation: Any, path: Path) -> Any:
        if path[-1] == "version" and isinstance(value, str):
            value = bare_version(tidy(value))
        return self.value(value, annotation, path)

    def value(self, value: Any, annotation: Any, path: Path) -> Any:
        kind = meant_kind(annotation)
        if get_origin(kind) is tuple:
            return self.entries(value, get_args(kind)[0], path)
        if get_origin(kind) is dict:
            of_value = get_args(kind)[1]
            return self.mapping(value, of_value, path) if isinstance(value, dict) else value
        if isinstance(value, dict | list) or not isinstance(kind, type):
            is_section = isinstance(kind, type) and issubclass(kind, Section)
            return (
                self.section(value, kind, path) if is_section and isinstance(value, dict) else value
            )
        if issubclass(kind, bool) or value is None:
            return value
        if issubclass(kind, int):
            return self.number(value, path)
        if issubclass(kind, date):
            return self.day(value, path)
        if issubclass(kind, Enum):
            return match_choice(value if isinstance(value, bool) else self.text(value, path), kind)
        return self.text(value, path)

    def entries(self, value: Any, annotation: Any, path: Path) -> Any:
        """A single entry is accepted as a list of one, and so are several on one line."""
        kind = meant_kind(annotation)
        is_section = isinstance(kind, type) and issubclass(kind, Section)
        if isinstance(value, list | tuple):
            given = [(item, (*path, i)) for i, item in enumerate(value)]
        elif value in (None, "") or isinstance(value, dict) != is_section:
            return value
        else:
            given = [(value, path)]
        return [
            self.value(entry, annotation, place)
            for item, place in given
            for entry in ([item] if is_section else self.split(item))
        ]

    def split(self, item: Any) -> list[Any]:
        is_line = isinstance(item, str) and not self.keeps_text
        found = split_list(item) if is_line and self.entries_left > 0 else [item]
        self.entries_left -= len(found) - 1
        return found if self.entries_left >= 0 else [item]

    def mapping(self, value: dict[str, Any], of_value: Any, path: Path) -> Any:
        found: dict[str, Any] = {}
        for key, item in value.items():
            typed = self.typed.keys.get((*path, key))
            if typed is not None and typed != key:
                self.lose((*path, typed), typed, *cause(typed, key))
            found[typed or tidy(key)] = self.value(item, of_value, (*path, key))
        return found

    def text(self, value: Any, path: Path) -> Any:
        typed = self.typed.values.get(path)
        if typed is None:
            return tidy(value) if isinstance(value, str) and not self.keeps_text else value
        if typed != go_text(value):
            self.lose(path, typed, *cause(typed, go_text(value)))
        return typed

    def number(self, value: Any, path: Path) -> Any:
        key = str(path[-1])
        if isinstance(value, str):
            return self.hour(value, path) if is_hour(key) else without_unit(value, key)
        typed = self.typed.values.get(path, "")
        digits = typed.lstrip("+-")
        if digits[:1] == "0" and digits.isdecimal() and int(digits) != abs(int(value)):
            self.lose(path, typed, octal(go_text(value)), f"Use {int(digits)} or {value}")
        return value

    def hour(self, text: str, path: Path) -> int | str:
        hour = full_hour(text)
        if hour is None:
            self.lose(path, text, "is not a full hour in UTC", "Use an hour such as 6 or 06:00")
        return text if hour is None else hour

    def day(self, value: Any, path: Path) -> Any:
        """The engine passes 2026-10-28 as 2026-10-28 00:00:00 +0000 UTC."""
        if not isinstance(value, str):
            right = "Use a date such as 2026-10-28 (year, month, day)"
            self.lose(path, self.typed.values.get(path, go_text(value)), "is not a date", right)
            return value
        return tidy(value).removesuffix(" 00:00:00 +0000 UTC")

    def lose(self, path: Path, typed: str, wrong: str, right: str) -> None:
        context = {"wrong": wrong, "right": right}
        self.lost.append(
            ErrorDetails(type="byoc", loc=path, msg=wrong, input=AsTyped(typed), ctx=context)
        )


def cause(typed: str, read: str) -> tuple[str, str]:
    """Why YAML changed the text, and how to write it instead."""
    right = f'Write "{typed}", in quotes'
    if read.endswith(" UTC") or typed[4:5] == "-":
        return "is a date in YAML, not text", right
    if typed[:1] == "0" and typed.isdecimal():
        return octal(read), right
    if "." in typed and typed.endswith("0"):
        return f"is a number in YAML, which drops the last zero and reads {read}", right
    return f"is not text in YAML, which reads {read}", right


def octal(read: str) -> str:
    return f"begins with 0, so YAML reads it as an octal number, {read}"


def meant_kind(annotation: Any) -> Any:
    """The type without None and validators."""
    while not isinstance(annotation, type) or get_origin(annotation):
        if get_origin(annotation) in (tuple, dict):
            return annotation
        inner = [each for each in get_args(annotation) if each is not type(None)]
        if not inner:
            return annotation
        annotation = inner[0]
    return annotation


def tidy(text: str) -> str:
    """Trims spaces and normalizes accents to composed characters."""
    return unicodedata.normalize("NFC", text.strip())


def match_choice(value: Any, kind: type[Enum]) -> Any:
    """Finds a choice in any letter case and with any separator between its words, or by its full
    name, such as Sunday for Sun."""
    wanted = fold_words(go_text(value))
    for choice, name in choices(kind):
        if wanted in (fold_words(choice), fold_words(name)):
            return choice
    return value


def fold_words(words: str) -> str:
    return re.sub(r"(?<=\w)[-_ ](?=[a-z])", "", words.casefold())


def choices(kind: type[Enum]) -> Iterator[tuple[str, str]]:
    for member in kind:
        choice, name = str(member.value), member.name.casefold()
        yield choice, name if name.startswith(choice.casefold()) else choice.casefold()


def normalize(
    document: Mapping[str, Any], model: type[Section], typed: LiteralTexts
) -> tuple[dict[str, Any], list[ErrorDetails]]:
    """The normalized document, and errors for values that YAML has changed."""
    speller = Normalizer(typed)
    return speller.section(document, model, ()), speller.lost
