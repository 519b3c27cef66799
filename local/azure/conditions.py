"""Conditions of role assignments, version 2.0."""

from __future__ import annotations

import operator
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cache

from clickhouse_byoc.local.azure.documents import AzureError, same


@dataclass(frozen=True, kw_only=True)
class Facts:
    action: str
    sub_operation: str
    attributes: Mapping[str, str]
    """The keys are full names in lower case."""


Condition = Callable[[Facts], bool]
TOKEN = re.compile(r"@\w+\[[^\]]+\]|'[^']*'|&&|\|\||[\w:-]+|\S")
SOURCES = ("@Request[", "@Resource[", "@Principal[", "@Environment[")
GUID = re.compile(r"[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}", re.IGNORECASE)
OPERATOR = re.compile(
    r"(?:For(?P<left>Any|All)Of(?P<right>Any|All)Values:)?(?P<type>String|Guid|Bool)(?P<not>Not)?"
    r"(?P<test>Equals|(?:(?<=String)|(?<=StringNot))(?:Like|StartsWith))(?P<fold>IgnoreCase)?"
)


@cache
def wildcard(pattern: str) -> re.Pattern[str]:
    return re.compile(re.escape(pattern).replace(r"\*", ".*").replace(r"\?", "."), re.DOTALL)


def matches(action: str, pattern: str) -> bool:
    """`a/*/read` also matches `a/read`."""
    forms = {pattern.lower(), pattern.lower().replace("/*/", "/")}
    return any(wildcard(form).fullmatch(action.lower()) for form in forms)


TESTS: dict[str, Callable[[str, str], object]] = {
    "Equals": operator.eq,
    "StartsWith": str.startswith,
    "Like": lambda value, pattern: wildcard(pattern).fullmatch(value),
}


@cache
def parse_condition(text: str) -> Condition:
    parser = Parser(TOKEN.findall(text))
    condition = parser.expression()
    if parser.tokens:
        raise invalid(f"{parser.tokens[0]} is not expected")
    return condition


def invalid(reason: str) -> AzureError:
    message = f"The given role assignment condition is invalid: {reason}."
    return AzureError(400, "InvalidCreateOrUpdateRoleAssignmentRequest", message)


@dataclass
class Parser:
    tokens: list[str]

    def take(self) -> str:
        if not self.tokens:
            raise invalid("it ends too early")
        return self.tokens.pop(0)

    def accept(self, *words: str) -> bool:
        found = bool(self.tokens) and self.tokens[0].upper() in words
        del self.tokens[: int(found)]
        return found

    def expect(self, word: str) -> None:
        if not self.accept(word):
            raise invalid(f"{word} is missing before {self.take()}")

    def expression(self) -> Condition:
        """Azure wants parentheses where AND and OR meet."""
        terms = [self.term()]
        while self.accept("AND", "&&"):
            terms.append(self.term())
        combine = all if len(terms) > 1 else any
        while combine is any and self.accept("OR", "||"):
            terms.append(self.term())
        return lambda facts: combine(term(facts) for term in terms)

    def term(self) -> Condition:
        if self.accept("!", "NOT"):
            inner = self.term()
            return lambda facts: not inner(facts)
        if self.accept("("):
            enclosed = self.expression()
            self.expect(")")
            return enclosed
        if self.accept("ACTIONMATCHES"):
            actions = self.values()
            return lambda facts: any(matches(facts.action, each) for each in actions)
        if self.accept("SUBOPERATIONMATCHES"):
            names = self.values()
            return lambda facts: any(same(facts.sub_operation, each) for each in names)
        if self.accept("EXISTS"):
            name = self.attribute()
            return lambda facts: name in facts.attributes
        return self.comparison()

    def attribute(self) -> str:
        if not (name := self.take()).startswith(SOURCES):
            raise invalid(f"{name} is not an attribute")
        return name.lower()

    def values(self) -> list[str]:
        if not self.accept("{"):
            return [self.take().strip("'")]
        found = [self.take().strip("'")]
        while self.accept(","):
            found.append(self.take().strip("'"))
        self.expect("}")
        return found

    def comparison(self) -> Condition:
        """An attribute that the request does not have satisfies no comparison."""
        name, written = self.attribute(), self.take()
        if not (form := OPERATOR.fullmatch(written)):
            raise invalid(f"{written} is not a known operator")
        values = self.values()
        if len(values) > 1 and not form["right"]:
            raise invalid(f"{written} takes one value")
        if form["type"] == "Guid" and not all(map(GUID.fullmatch, values)):
            raise invalid(f"{written} takes GUIDs")

        def plain(text: str) -> str:
            text = text.replace("-", "") if form["type"] == "Guid" else text
            return text.lower() if form["fold"] or form["type"] != "String" else text

        def holds(facts: Facts) -> bool:
            if (value := facts.attributes.get(name)) is None:
                return False
            tests = (bool(TESTS[form["test"]](plain(value), plain(each))) for each in values)
            return (all if form["right"] == "All" else any)(t != bool(form["not"]) for t in tests)

        return holds
