"""Generates changes to every key of a stack file, from the models of the configuration."""

import copy
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Any

from clickhouse_byoc.infra.config import AnyConfig, ConfigError, parse
from clickhouse_byoc.infra.config.model_fields import sections_in
from clickhouse_byoc.infra.config.pipes import PipeConfig
from clickhouse_byoc.infra.config.section import Section
from tests.infra.config.documents import Document, changed, without

UNSET = object()
STEPS = (-1, 1, 2, 4, 6)
MAX_CHOICES = 4


class Edits(dict[str, Any]):
    """A change that is valid only together with changes of other keys, by path."""


@dataclass(frozen=True, kw_only=True)
class Cases:
    """Booleans, choices and numbers are changed without being listed."""

    model: type[Section]
    deployed: Mapping[str, Document]
    """Together they have every section."""
    values: Mapping[str, Sequence[Any]]
    """Other values, or Edits, by key."""


@dataclass(frozen=True, kw_only=True)
class Change:
    key: str
    edits: Mapping[str, Any]

    def __str__(self) -> str:
        return ", ".join(f"{p} = {'unset' if v is UNSET else v}" for p, v in self.edits.items())

    def applied(self, document: Document) -> Document:
        for path, value in self.edits.items():
            edit = copy.deepcopy(value)
            document = without(path, document) if value is UNSET else changed(path, edit, document)
        return document


def keys_of(model: type[Section], prefix: str = "") -> Iterator[str]:
    """As the reference writes them, without the namespace. Sections are not keys; lists are.
    tests/contract/test_declared.py has the keys of a pipe that are fixed."""
    for field in model.model_fields.values():
        key, section = f"{prefix}{field.alias}", next(sections_in(field.annotation), None)
        is_list = getattr(field.annotation, "__origin__", None) is tuple
        if section is None or is_list:
            yield key
        if section not in (None, PipeConfig):
            yield from keys_of(section, f"{key}[]." if is_list else f"{key}.")


def valid_changes(document: Document, cases: Cases) -> Iterator[tuple[Change, AnyConfig]]:
    """One other value of a number is enough."""
    config, numbers = parse(document), set[str]()
    for change in candidates(config, document, "", "", cases.values):
        paths = {path for path, value in change.edits.items() if type(value) is int}
        after = None if paths & numbers else valid(change, document)
        if after is not None and after != config:
            numbers |= paths
            yield change, after


def valid(change: Change, document: Document) -> AnyConfig | None:
    try:
        return parse(change.applied(document))
    except ConfigError, KeyError, IndexError:  # or an edit of a section that is not there
        return None


def candidates(
    section: Section, written: Any, keys: str, paths: str, values: Mapping[str, Sequence[Any]]
) -> Iterator[Change]:
    for name, field in type(section).model_fields.items():
        key, path, now = f"{keys}{field.alias}", f"{paths}{field.alias}", getattr(section, name)
        given = written.get(field.alias)
        for other in (*others(now), *values.get(key, ()), *([] if given is None else [UNSET])):
            yield Change(key=key, edits=other if isinstance(other, Edits) else {path: other})
        if isinstance(now, Section):
            yield from candidates(now, given or {}, f"{key}.", f"{path}.", values)
        elif isinstance(given, list) and now and isinstance(now[0], Section):
            yield Change(key=key, edits={path: given[:-1]})
            for index in sorted({0, len(now) - 1}):
                inner = f"{path}.{index}."
                yield from candidates(now[index], given[index], f"{key}[].", inner, values)


def others(now: Any) -> list[Any]:
    if isinstance(now, bool):
        return [not now]
    if isinstance(now, Enum):
        return [member.value for member in type(now) if member is not now][:MAX_CHOICES]
    return [now + step for step in STEPS] if isinstance(now, int) else []


def packed(changes: Sequence[Change], document: Document) -> Iterator[list[Change]]:
    """Groups of changes that do not touch each other's keys and are valid together."""
    waiting = list(changes)
    while waiting:
        group: list[Change] = []
        left, so_far = [], document
        for change in waiting:
            if not any(overlap(change, other) for other in group) and valid(change, so_far):
                group.append(change)
                so_far = change.applied(so_far)
            else:
                left.append(change)
        yield group
        waiting = left


def overlap(one: Change, other: Change) -> bool:
    paths = ((f"{a}.", f"{b}.") for a in one.edits for b in other.edits)
    return any(a.startswith(b) or b.startswith(a) for a, b in paths)
