"""Compatibility with programs for earlier releases of these components.

Their arguments were specific to AWS. `aws.earlier_programs` converts them, and is
only imported when needed.
"""

from __future__ import annotations

import functools
from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields, is_dataclass, replace
from types import ModuleType
from typing import Any, TypeVar

Class = TypeVar("Class", bound=type)


@dataclass(frozen=True)
class OfDeployment:
    """An argument whose value can only be computed once the deployment is known."""

    value_for: Callable[[Any], Any]


def converters() -> ModuleType:
    from clickhouse_byoc.components.aws import earlier_programs

    return earlier_programs


def earlier_name(name: str) -> Any:
    """Implements `__getattr__` of a module from which a class was removed."""
    if name.startswith("__"):
        raise AttributeError(name)
    try:
        return getattr(converters(), name)
    except AttributeError:
        raise AttributeError(f"there is no {name} here") from None


def accepts_earlier(names: Mapping[str, str]) -> Callable[[Class], Class]:
    """Accepts earlier argument names. For each one, `earlier_programs` has a function with the
    same name that returns the present argument."""

    def decorate(decorated: Class) -> Class:
        create = decorated.__init__  # type: ignore[misc]

        @functools.wraps(create)
        def init(self: Any, **given: Any) -> None:
            for name in names.keys() & given.keys():
                convert = getattr(converters(), name)
                given[names[name]] = convert(given.pop(name))
            create(self, **given)

        decorated.__init__ = init  # type: ignore[misc]
        return decorated

    return decorate


def resolve_value(value: Any, deployment: Any) -> Any:
    """Resolves all arguments that depend on the deployment."""
    if isinstance(value, OfDeployment):
        return value.value_for(deployment)
    if not is_dataclass(value) or isinstance(value, type):
        return value
    waiting = {
        each.name: getattr(value, each.name)
        for each in fields(value)
        if isinstance(getattr(value, each.name), OfDeployment)
    }
    found = {name: each.value_for(deployment) for name, each in waiting.items()}
    return replace(value, **found) if found else value


def resolve_fields(args: Any, *names: str) -> None:
    """Resolves fields in `__post_init__` of frozen argument classes that refer to their
    deployment."""
    for name in names:
        before = getattr(args, name)
        after = resolve_value(before, args.deployment)
        if after is not before:
            object.__setattr__(args, name, after)
