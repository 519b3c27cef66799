"""Check whether another replica has all parts of a replica, as they are or merged."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

NAME = re.compile(
    r"(?P<partition>[^_]+)_(?P<first>-?\d+)_(?P<last>\d+)_(?P<level>\d+)(?:_(?P<mutation>\d+))?"
)


@dataclass(frozen=True, kw_only=True)
class Part:
    partition: str
    first: int
    last: int
    level: int
    mutation: int = 0

    def covers(self, other: Part) -> bool:
        return (
            self.first <= other.first
            and other.last <= self.last
            and self.level >= other.level
            and self.mutation >= other.mutation
        )


def part_from(name: str) -> Part:
    found = NAME.fullmatch(name)
    if found is None:
        raise ValueError(f"{name!r} is not a valid part name")
    return Part(
        partition=found["partition"],
        first=int(found["first"]),
        last=int(found["last"]),
        level=int(found["level"]),
        mutation=int(found["mutation"] or 0),
    )


def uncovered_parts(leaving: Iterable[str], held: Iterable[str]) -> list[str]:
    """Parts of the departing replica that are not covered by any part on the other replica."""
    by_partition: dict[str, list[Part]] = {}
    exact = set(held)
    for name in exact:
        part = part_from(name)
        by_partition.setdefault(part.partition, []).append(part)
    return [
        name
        for name in leaving
        if name not in exact and not is_covered(part_from(name), by_partition)
    ]


def is_covered(part: Part, by_partition: dict[str, list[Part]]) -> bool:
    return any(other.covers(part) for other in by_partition.get(part.partition, ()))
