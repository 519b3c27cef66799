"""Reads the engine's error for an update that differs from its saved plan.

The error holds the planned and the actual values, also those of Secrets. Only names are kept.
"""

import re
from dataclasses import dataclass

VIOLATION = re.compile(r"(?s)resource (?:(urn:\S+) )?violates plan: properties changed: (.*)")
PROPERTY = re.compile(r"(?:^|, )[-+~=]{2}(\w+)(?=, |$)")
DIFFERS = "The update differs from the saved plan"


@dataclass(frozen=True, kw_only=True)
class PlanViolation:
    urn: str | None
    """None if the outputs of a component differ, because the engine does not name it."""
    properties: tuple[str, ...]
    """The names up to the first property that has a value. The engine does not escape values, so
    any later text could be part of one.
    """

    def __str__(self) -> str:
        return f"{DIFFERS} in: {', '.join(self.properties)}."


def find_violation(text: str) -> PlanViolation | None:
    match = VIOLATION.search(text)
    if match is None:
        return None
    names = PROPERTY.findall(match[2].partition("[")[0])
    return PlanViolation(urn=match[1], properties=tuple(sorted(set(names))))
