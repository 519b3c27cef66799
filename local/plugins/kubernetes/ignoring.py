"""Fields that the program leaves to others (`ignore_changes`), in what is applied."""

from __future__ import annotations

import copy
import re
from collections.abc import Iterable
from typing import Any

from clickhouse_byoc.local.plugins.kubernetes.managed_fields import fields_of, fields_of_others, has
from clickhouse_byoc.local.plugins.provider import Props
from clickhouse_byoc.local.plugins.values import PropertyPath

PART = re.compile(r'\["((?:[^"\\]|\\.)*)"\]|\[(\d+|\*)\]|([^.\[\]]+)')


def without_ignored(inputs: Props, ignored: Iterable[str], live: Props, manager: str) -> Props:
    """What to apply: an ignored field stays with its owner, or stays ours as the cluster has it.
    What client-side tools own passes to the program with the apply, so it counts as ours."""
    inputs = copy.deepcopy(inputs)
    others, ours = fields_of_others(live, manager), fields_of(live, manager)
    for text in ignored:
        path = parse_path(text)
        if has(others, path) and not has(ours, path):
            _remove(inputs, path)
        else:
            _copy(inputs, live, path)
    return inputs


def is_ignored(path: PropertyPath, ignored: Iterable[str]) -> bool:
    """Whether the path is one of the ignored or below it."""
    parts = [str(part) for part in path]
    return any(
        len(wanted) <= len(parts)
        and all(part in ("*", found) for part, found in zip(wanted, parts, strict=False))
        for wanted in map(parse_path, ignored)
    )


def parse_path(text: str) -> list[str]:
    """`spec.template["a.b"][0]` -> spec, template, a.b, 0."""
    return [quoted or index or plain for quoted, index, plain in PART.findall(text)]


def _remove(object_: Any, path: list[str]) -> None:
    holder = _value_at(object_, path[:-1])
    if isinstance(holder, dict):
        holder.pop(path[-1], None)


def _copy(object_: Any, source: Any, path: list[str]) -> None:
    """Copies the source's value at the path. Does nothing if it has none, or if the path crosses a
    list, whose items may differ."""
    value = _value_at(source, path)
    holder = _value_at(object_, path[:-1])
    if value is not None and isinstance(holder, dict):
        holder[path[-1]] = copy.deepcopy(value)


def _value_at(object_: Any, path: list[str]) -> Any:
    for part in path:
        if not isinstance(object_, dict):
            return None
        object_ = object_.get(part)
    return object_
