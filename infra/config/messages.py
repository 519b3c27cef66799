"""Describes problems of a document in the words of its stack file."""

import difflib
import json
import re
from collections.abc import Mapping
from dataclasses import dataclass
from ipaddress import IPv4Network
from typing import Any, get_args

from pydantic.fields import FieldInfo
from pydantic_core import ErrorDetails

from clickhouse_byoc.infra.config.clouds import clouds_with, counterpart
from clickhouse_byoc.infra.config.model_fields import Path, field_at, fields_in, value_at
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.config.section import AsTyped, Finding, Secret, Section

MAX_SHOWN_LENGTH = 100
SMELLS_OF_SECRET = re.compile(r"key|secret|password|token|credential", re.IGNORECASE)
LOOKS_SECRET = re.compile(
    r"[th]skey-|AKIA[0-9A-Z]{16}|-----BEGIN |://[^/\s:]+:[^/\s]+@|password\": "
    r"|[?&-](Signature|sig)="
)


@dataclass(frozen=True, kw_only=True)
class Messages:
    model: type[Section]
    document: Mapping[str, Any]
    secret_keys: frozenset[str]
    """Keys whose values are never shown."""

    def of_error(self, error: ErrorDetails) -> Problem:
        path = clean(error["loc"])
        what, right = self._explain(error, path)
        held = None if error["type"] == "missing" else self._display_value(path, error["input"])
        return Problem(field=field_name(path), held=held, wrong=what, right=right)

    def of_finding(self, finding: Finding) -> Problem:
        value = value_at(self.document, finding.path)
        held = (
            self._default(finding.path)
            if value is None
            else self._display_value(finding.path, value)
        )
        return Problem(
            field=field_name(finding.path), held=held, wrong=finding.wrong, right=finding.right
        )

    def _default(self, path: Path) -> str | None:
        """The default value, marked as such, because the problem may be a value that nobody
        wrote."""
        field = field_at(self.model, path) if isinstance(path[-1], str) else None
        default = None if field is None or field.is_required() else field.default
        is_plain = isinstance(default, str | int | IPv4Network) and default != ""
        return f"the default {_text(default)}" if is_plain else None

    def _explain(self, error: ErrorDetails, path: Path) -> tuple[str, str]:
        context = error.get("ctx", {})
        match error["type"]:
            case "byoc":
                return context["wrong"], context["right"]
            case "missing":
                return "", self._example(path)
            case "extra_forbidden":
                return self._unknown(path)
            case "enum" | "literal_error":
                return "is not a valid choice", _choices(str(context["expected"]), error["input"])
            case "greater_than_equal":
                return "is too small", f"Use {context['ge']} or more"
            case "less_than_equal":
                return "is too large", f"Use {context['le']} or less"
            case "multiple_of":
                return (
                    "is between two allowed values",
                    f"Use a multiple of {context['multiple_of']}",
                )
            case "too_short":
                return (
                    "has too few entries",
                    f"List {context['min_length']} or more",
                )
            case "too_long":
                return "has too many entries", f"Use {context['max_length']} or fewer"
            case "is_instance_of":
                return (
                    "is in plain text, but must be a secret",
                    f"Run `pulumi config set --secret --path '{field_name(path)}'`",
                )
        if error["type"].startswith("date"):
            return "is not a date", _date(str(error["input"]))
        return KINDS.get(error["type"], (error["msg"].lower(), self._example(path)))

    def _unknown(self, path: Path) -> tuple[str, str]:
        """A key that another cloud has is not a spelling mistake."""
        if elsewhere := clouds_with(path):
            *others, last = (cloud.title for cloud in elsewhere)
            named = " and ".join(filter(None, (", ".join(others), last)))
            instead = counterpart(path, self.model)
            wrong = f"is set for a key that only {named} {'have' if elsewhere[1:] else 'has'}"
            right = f"Use {instead}" if instead else "Remove it"
            if "cloud" not in self.document and not elsewhere[1:]:
                right += (
                    f", or set byoc:cloud to {elsewhere[0].model.model_fields['cloud'].default}"
                )
            return wrong, right
        known = [field.alias or name for name, field in fields_in(self.model, path[:-1]).items()]
        section, _, inner = str(path[-1]).partition(".")
        if inner and fields_in(self.model, (*path[:-1], section)):
            parent = field_name((*path[:-1], section))
            return (
                "is set for a key with a dot",
                f"Write {inner} on an indented line below {parent}",
            )
        near = _nearest_key(str(path[-1]), known)
        right = f"Did you mean {near}?" if near else f"Use one of {', '.join(sorted(known))}"
        return "is set for an unknown key", right

    def _example(self, path: Path) -> str:
        field = field_at(self.model, path)
        return (
            f"Set a value such as {_text(field.examples[0])}"
            if field and field.examples
            else "Set a value"
        )

    def _display_value(self, path: Path, value: object) -> str:
        """The value as shown in messages; hidden if it could be a secret."""
        field = field_at(self.model, path)
        names = [part for part in path if isinstance(part, str)]
        secret = (
            path[0] in self.secret_keys
            or isinstance(value, Secret)
            or (field is not None and _is_secret(field))
            or (field is None and SMELLS_OF_SECRET.search(names[-1]))
        )
        text = _text(value)
        if secret or LOOKS_SECRET.search(text):
            return "(value not shown)"
        return text if len(text) <= MAX_SHOWN_LENGTH else f"{text[:MAX_SHOWN_LENGTH]}..."


def field_name(path: Path) -> str:
    """The key as written in a stack file, such as byoc:network.zones[2]."""
    parts = [f"[{part}]" if isinstance(part, int) else f".{part}" for part in path[1:]]
    return f"byoc:{path[0]}" + "".join(parts)


def clean(loc: tuple[int | str, ...]) -> Path:
    return tuple(part for part in loc if part != "[key]")


KINDS = {
    "int_type": ("is not a number", "Use a whole number"),
    "int_parsing": ("is not a number", "Use a whole number"),
    "int_parsing_size": ("is too large", "Use a smaller number"),
    "int_from_float": ("is not a whole number", "Use a whole number"),
    "bool_type": ("is neither true nor false", "Use true or false"),
    "bool_parsing": ("is neither true nor false", "Use true or false"),
    "string_type": ("is not text", "Use text, in quotes if YAML would read it as something else"),
    "tuple_type": ("is not a list", 'Use a list, with one "- entry" per line'),
    "dict_type": ("is not a mapping", 'Use a mapping, with one "key: value" per line'),
    "model_type": ("is not a mapping", 'Use a mapping, with one "key: value" per line'),
    "model_attributes_type": ("is not a mapping", 'Use a mapping, with one "key: value" per line'),
}


def _date(given: str) -> str:
    """A date with dots, such as 28.10.2026, has the day first."""
    parts = re.fullmatch(r"(\d\d?)\.(\d\d?)\.(\d{4})", given)
    example = f"{parts[3]}-{parts[2]:0>2}-{parts[1]:0>2}" if parts else "2026-10-28"
    return f"Write the date as {example} (year, month, day)"


def _choices(expected: str, given: object) -> str:
    values = re.findall(r"'([^']*)'", expected)
    near = difflib.get_close_matches(str(given), values, n=1)
    listed = f"one of {', '.join(values)}"
    return (
        f"Did you mean {near[0]}? Valid choices: {', '.join(values)}" if near else f"Use {listed}"
    )


def _nearest_key(key: str, known: list[str]) -> str | None:
    folded = {name.lower(): name for name in known}
    near = difflib.get_close_matches(key.replace("_", "").lower(), folded, n=1, cutoff=0.6)
    return folded[near[0]] if near else None


def _text(value: object) -> str:
    if isinstance(value, AsTyped):
        return str(value)
    return json.dumps(value, default=str, ensure_ascii=False)


def _is_secret(field: FieldInfo) -> bool:
    return Secret in (field.annotation, *get_args(field.annotation)) or any(
        Secret in get_args(argument) for argument in get_args(field.annotation)
    )
