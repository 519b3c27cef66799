"""What the generator remembers of a client's objects, so that its statements are valid.

It predicts no result: the plain server does that.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any, TypeVar

from hypothesis import strategies as st

from tests.differential.script import Address

T = TypeVar("T")


class Habit(Enum):
    """Each client has only some, so that one difference does not end all clients."""

    DATABASES = auto()
    ENGINES = auto()
    ON_CLUSTER = auto()
    VIEWS = auto()
    USERS = auto()
    REPEATS = auto()


@dataclass(kw_only=True, eq=False)
class Table:
    """Every table has the columns `id` and `n`, and three partitions unless it is a log."""

    database: str
    name: str
    engine: str
    columns: list[str] = field(default_factory=list)
    """The others, which may be renamed or dropped."""
    indexes: list[str] = field(default_factory=list)
    patchable: bool = False
    has_repeats: bool = False
    """It has taken the same insert twice, so it may have equal parts."""
    detached: bool = False
    detached_partitions: list[int] = field(default_factory=list)
    pending: bool = False
    """A mutation cannot finish before the next comparison."""

    def __str__(self) -> str:
        return f"{self.database}.{self.name}"

    @property
    def is_log(self) -> bool:
        return self.engine.endswith("Log")

    @property
    def replaces(self) -> bool:
        return "Replacing" in self.engine

    @property
    def final(self) -> str:
        """What to select from, whenever the parts are merged."""
        return f"{self} FINAL" if self.replaces else str(self)


@dataclass(frozen=True, kw_only=True)
class Reader:
    """A view or a dictionary."""

    kind: str
    name: str
    tables: tuple[Table, ...]
    """Those that must keep their names while it exists."""


@dataclass(kw_only=True)
class Model:
    draw: Callable[[st.SearchStrategy[Any]], Any]
    client: str
    address: Address
    habits: set[Habit] = field(default_factory=set)
    databases: list[str] = field(default_factory=list)
    tables: list[Table] = field(default_factory=list)
    readers: list[Reader] = field(default_factory=list)
    grantees: dict[str, str] = field(default_factory=dict)
    """USER or ROLE, by name."""
    functions: list[str] = field(default_factory=list)
    numbers: Iterator[int] = field(default_factory=lambda: itertools.count(1))

    def pick(self, among: Sequence[T]) -> T:
        return among[self.draw(st.integers(0, len(among) - 1))]

    def one_in(self, times: int) -> bool:
        return self.pick(range(times)) == times - 1

    def new_name(self, letter: str, database: str = "default") -> str:
        """Outside the client's databases, it begins with the client's name."""
        prefix = f"{self.client}_" if database == "default" else ""
        return f"{prefix}{letter}{next(self.numbers)}"

    def on_cluster(self) -> str:
        if Habit.ON_CLUSTER not in self.habits:
            return ""
        return self.pick(["", " ON CLUSTER default", " ON CLUSTER '{cluster}'"])

    def usable(self) -> list[Table]:
        return [table for table in self.tables if not table.detached and not table.pending]

    def merge_trees(self) -> list[Table]:
        return [table for table in self.usable() if not table.is_log]

    def alterable(self) -> list[Table]:
        """One server does not apply a change of columns to detached parts."""
        return [table for table in self.merge_trees() if not table.detached_partitions]

    def is_needed(self, table: Table) -> bool:
        return any(table in reader.tables for reader in self.readers)

    def movable(self) -> list[Table]:
        return [table for table in self.usable() if not self.is_needed(table)]
