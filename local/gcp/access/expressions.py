"""IAM conditions: the part of the Common Expression Language that they use."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from datetime import datetime
from functools import cache
from typing import Any

Context = Mapping[str, Any]
Expression = Callable[[Context], Any]

TOKEN = re.compile(
    r"""\s*(?:(?P<text>"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|(?P<number>-?\d+)"""
    r"""|(?P<name>[A-Za-z_]\w*)|(?P<sign>&&|\|\||[=!<>]=|[<>!()\[\],.]))"""
)
COMPARISONS: Mapping[str, Callable[[Any, Any], bool]] = {
    "==": lambda a, b: a == b,
    "!=": lambda a, b: a != b,
    "<": lambda a, b: a < b,
    "<=": lambda a, b: a <= b,
    ">": lambda a, b: a > b,
    ">=": lambda a, b: a >= b,
    "in": lambda a, b: a in b,
}
METHODS: Mapping[str, Callable[..., Any]] = {
    "contains": lambda text, part: part in text,
    "endsWith": lambda text, part: text.endswith(part),
    "extract": lambda text, template: extract(text, template),
    "hasOnly": lambda held, wanted: set(held) <= set(wanted),
    "matches": lambda text, pattern: re.search(pattern, text) is not None,
    "size": len,
    "startsWith": lambda text, part: text.startswith(part),
}

MAX_ROLES = 10


class InvalidExpressionError(Exception):
    """The text is not a condition that IAM accepts, or this interpreter knows."""


@cache
def parse(text: str) -> Expression:
    parser = Parser(tokens(text))
    found = parser.either()
    if parser.left:
        raise InvalidExpressionError(f"unexpected {parser.left[0]!r} in {text!r}")
    return found


def holds(text: str, context: Context) -> bool:
    """A condition that cannot be decided does not hold."""
    try:
        return parse(text)(context) is True
    except KeyError, TypeError, AttributeError:
        return False


def tokens(text: str) -> list[str]:
    found, position = [], 0
    while text[position:].strip():
        match = TOKEN.match(text, position)
        if match is None:
            raise InvalidExpressionError(f"unexpected {text[position:].strip()[:10]!r}")
        found.append(match[0].strip())
        position = match.end()
    return found


class Parser:
    def __init__(self, left: list[str]) -> None:
        self.left = left

    def take(self, *wanted: str) -> str | None:
        """Consumes the next token if it is one of `wanted`."""
        return self.left.pop(0) if self.left and self.left[0] in wanted else None

    def need(self, wanted: str) -> None:
        if not self.take(wanted):
            raise InvalidExpressionError(f"{wanted!r} is missing before {self.left[:1]}")

    def either(self) -> Expression:
        first = self.both()
        while self.take("||"):
            first = combine(any, first, self.both())
        return first

    def both(self) -> Expression:
        first = self.comparison()
        while self.take("&&"):
            first = combine(all, first, self.comparison())
        return first

    def comparison(self) -> Expression:
        if self.take("!"):
            inner = self.comparison()
            return lambda context: not inner(context)
        first = self.member()
        sign = self.take(*COMPARISONS)
        if not sign:
            return first
        second, compare = self.member(), COMPARISONS[sign]
        return lambda context: compare(first(context), second(context))

    def member(self) -> Expression:
        found = self.primary()
        while self.take("."):
            name = self.left.pop(0)
            found = self.method(found, name) if self.take("(") else attribute(found, name)
        return found

    def method(self, owner: Expression, name: str) -> Expression:
        given = self.items(")")
        if name == "getAttribute":
            key, default = given
            return lambda context: context.get(key(context), default(context))
        if name == "hasOnly" and len(given[0]({})) > MAX_ROLES:
            raise InvalidExpressionError(f"hasOnly takes at most {MAX_ROLES} roles")
        if name not in METHODS:
            raise InvalidExpressionError(f"no function {name!r} is known")
        function = METHODS[name]
        return lambda context: function(owner(context), *(item(context) for item in given))

    def items(self, end: str) -> list[Expression]:
        found: list[Expression] = []
        while not self.take(end):
            found.append(self.either())
            if not self.take(",") and self.left[:1] != [end]:
                raise InvalidExpressionError(f"{end!r} is missing")
        return found

    def primary(self) -> Expression:
        if self.take("("):
            inner = self.either()
            self.need(")")
            return inner
        if self.take("["):
            items = self.items("]")
            return lambda context: [item(context) for item in items]
        if not self.left:
            raise InvalidExpressionError("the expression ends too early")
        word = self.left.pop(0)
        if word[0] in "\"'":
            return constant(re.sub(r"\\(.)", r"\1", word[1:-1]))
        if word.lstrip("-").isdigit():
            return constant(int(word))
        if word in ("true", "false"):
            return constant(word == "true")
        if word in ("timestamp", "date") and self.take("("):
            (given,) = self.items(")")
            return lambda context: datetime.fromisoformat(given(context))
        if word not in ("api", "destination", "request", "resource"):
            raise InvalidExpressionError(f"no variable {word!r} is known")
        return lambda context: context if word == "api" else context[word]


def constant(value: Any) -> Expression:
    return lambda context: value


def attribute(owner: Expression, name: str) -> Expression:
    return lambda context: owner(context)[name]


def combine(how: Callable[[Any], bool], first: Expression, second: Expression) -> Expression:
    return lambda context: how(part(context) is True for part in (first, second))


def extract(text: str, template: str) -> str:
    """Returns the text that matches the template's `{name}`, or "" if either side is missing."""
    before, _, rest = template.partition("{")
    after = rest.partition("}")[2]
    start = text.find(before)
    if start < 0:
        return ""
    found = text[start + len(before) :]
    if not after:
        return found
    return found.partition(after)[0] if after in found else ""
