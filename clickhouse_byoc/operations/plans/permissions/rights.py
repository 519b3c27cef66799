"""Single permissions, and whether one includes another."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cache

WHO_OF_IDENTITY = ""
"""The principal of identity policies, which apply to their owner."""


@dataclass(frozen=True, kw_only=True, order=True)
class Condition:
    operator: str
    key: str
    values: tuple[str, ...]


@dataclass(frozen=True, kw_only=True, order=True)
class Right:
    """One action on one resource for one principal. The `excepts_` flags invert the patterns."""

    allows: bool = True
    who: str = WHO_OF_IDENTITY
    action: str
    resource: str
    conditions: tuple[Condition, ...] = ()
    excepts_action: bool = False
    excepts_resource: bool = False

    @property
    def excepts(self) -> bool:
        return self.excepts_action or self.excepts_resource


def includes(wide: Right, narrow: Right) -> bool:
    """Returns whether `wide` includes `narrow`."""
    if wide == narrow:
        return True
    if wide.excepts or narrow.excepts or wide.allows != narrow.allows:
        return False
    return (
        matches(wide.who, narrow.who, folded=False)
        and matches(wide.action, narrow.action, folded=True)
        and matches(wide.resource, narrow.resource, folded=False)
        and all(
            any(is_weaker(asked, met) for met in narrow.conditions) for asked in wide.conditions
        )
    )


def is_weaker(asked: Condition, met: Condition) -> bool:
    """Returns whether every request that meets `met` also meets `asked`."""
    if asked == met:
        return True
    if (asked.operator, asked.key.lower()) != (met.operator, met.key.lower()):
        return False
    few, many = set(asked.values), set(met.values)
    return few <= many if "Not" in asked.operator else many <= few


def rights_beyond(rights: Iterable[Right], given: Iterable[Right]) -> tuple[Right, ...]:
    """The permissions that no `given` one includes."""
    given = tuple(given)
    same = frozenset(given)
    return tuple(
        sorted(
            right
            for right in set(rights)
            if right not in same and not any(includes(wide, right) for wide in given)
        )
    )


def matches(pattern: str, text: str, *, folded: bool) -> bool:
    """IAM patterns: * matches anything, ? one character. `text` may be a narrower pattern."""
    if pattern == text or pattern == "*":
        return True
    if "*" not in pattern and "?" not in pattern:
        return folded and pattern.lower() == text.lower()
    return (
        compile_pattern(pattern.lower() if folded else pattern).fullmatch(
            text.lower() if folded else text
        )
        is not None
    )


@cache
def compile_pattern(pattern: str) -> re.Pattern[str]:
    words = {"*": ".*", "?": "[^*]"}
    return re.compile("".join(words.get(sign, re.escape(sign)) for sign in pattern), re.DOTALL)
