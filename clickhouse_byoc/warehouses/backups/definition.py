"""The CREATE statement of a table, view or dictionary, as the server writes it into a backup."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

STRING = r"'(?:[^'\\]|\\.)*'"
NAME = r"(?:`(?:[^`\\]|\\.)*`|\w+)"
TOKEN = re.compile(rf"{STRING}|{NAME}(?:\.{NAME})?|\S", re.DOTALL)
QUALIFIED = re.compile(rf"({NAME})\.({NAME})", re.DOTALL)
OPENING = re.compile(
    rf"CREATE (?P<kind>[A-Z ]+?) {NAME}\.{NAME}(?: UUID {STRING})?(?=\s|$)", re.DOTALL
)
ESCAPES = {"n": "\n", "t": "\t", "r": "\r", "0": "\0", "b": "\b", "f": "\f"}


class Item(NamedTuple):
    """A token, or everything from an opening parenthesis to its closing one."""

    text: str
    start: int
    end: int

    @property
    def is_group(self) -> bool:
        return self.text.startswith("(")


@dataclass(frozen=True, kw_only=True)
class Definition:
    """`text` may contain credentials."""

    database: str
    table: str
    text: str

    def __repr__(self) -> str:
        return f"Definition({self.name})"

    @property
    def name(self) -> str:
        return f"{self.database}.{self.table}"

    @property
    def key(self) -> tuple[str, str]:
        return self.database, self.table

    @cached_property
    def kind(self) -> str:
        """For example TABLE or MATERIALIZED VIEW; empty if the statement is not understood."""
        found = OPENING.match(self.text)
        return found["kind"] if found else ""

    @cached_property
    def body(self) -> list[Item]:
        """Everything after the name and the UUIDs."""
        opening = OPENING.match(self.text)
        found = list(items(self.text, opening.end())) if opening else []
        words = [item.text for item in found]
        for at in range(len(found)):
            if words[at : at + 3] == ["TO", "INNER", "UUID"]:
                return found[:at] + found[at + 4 :]
        return found

    @cached_property
    def columns_at(self) -> int:
        """Position of the column list in `body`; -1 if there is none."""
        for at, item in enumerate(self.body):
            if item.is_group:
                return at
            if item.text in ("ENGINE", "AS"):
                break
        return -1

    @property
    def head(self) -> list[Item]:
        """The schedule and the target of a view."""
        return self.body[: max(self.columns_at, 0)]

    @property
    def storage(self) -> list[Item]:
        """Everything after the column list."""
        return self.body[self.columns_at + 1 :]

    @property
    def engine(self) -> str:
        words = [item.text for item in self.storage[:3]]
        return words[2] if words[:2] == ["ENGINE", "="] else ""

    @property
    def arguments(self) -> list[str | None]:
        """Of the engine. None stands for one that is neither a name nor a string."""
        group = next(iter(self.storage[3:4]), None)
        if group is None or not group.is_group:
            return []
        found: list[list[str]] = [[]]
        for item in items(group.text[1:-1]):
            if item.text == ",":
                found.append([])
            else:
                found[-1].append(item.text)
        return [unquote(words[0]) if len(words) == 1 else None for words in found]

    @property
    def target(self) -> tuple[str, str] | None:
        """The table after TO."""
        words = [item.text for item in self.head[-2:]]
        found = QUALIFIED.fullmatch(words[-1]) if words[:-1] == ["TO"] else None
        return (unquote(found[1]), unquote(found[2])) if found else None

    @property
    def schedule(self) -> list[Item]:
        """From REFRESH to the target; empty unless this is a refreshable view."""
        if [item.text for item in self.head[:1]] != ["REFRESH"]:
            return []
        return self.head[:-2] if self.target else self.head

    @cached_property
    def query(self) -> list[Item]:
        """The SELECT of a view."""
        rest = self.storage
        for at, item in enumerate(rest[1:], 1):
            if rest[at - 1].text == "AS" and (item.is_group or item.text in ("SELECT", "WITH")):
                commented = rest[-1].text.startswith("'") and rest[-2].text == "COMMENT"
                return rest[at : -2 if commented else None]
        return []

    def source_of(self, part: list[Item]) -> str:
        return self.text[part[0].start : part[-1].end] if part else ""


def items(text: str, start: int = 0) -> Iterator[Item]:
    depth = 0
    for token in TOKEN.finditer(text, start):
        if not depth:
            start = token.start()
        depth += {"(": 1, ")": -1}.get(token[0], 0)
        if not depth:
            yield Item(text[start : token.end()], start, token.end())


def unquote(word: str) -> str:
    if word[0] not in "'`":
        return word
    return re.sub(r"\\(.)", lambda m: ESCAPES.get(m[1], m[1]), word[1:-1], flags=re.DOTALL)
