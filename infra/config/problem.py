"""Problems of a configuration, reported together and in terms of the stack file."""

from dataclasses import dataclass

MAX_PROBLEMS = 100
"""Stop after this many; an invalid file could have thousands."""


@dataclass(frozen=True, kw_only=True)
class Problem:
    """One invalid field."""

    field: str
    """The key as written in a stack file, such as byoc:network.zones[2]."""
    held: str | None
    """The current value as text; None if the key is not set. Never a secret."""
    wrong: str
    """What is wrong, phrased to follow the value."""
    right: str
    """How to fix it, as a sentence without its period; empty if `wrong` says it."""

    def __str__(self) -> str:
        unset = "not set, " if self.wrong else "not set"
        what = unset if self.held is None else f"{self.held} "
        right = f" {self.right}" if self.right else ""
        end = "." if self.right and not self.right.endswith("?") else ""
        return f"{self.field}: {what}{self.wrong}".rstrip() + f".{right}{end}"


class ConfigError(Exception):
    """All problems of one configuration."""

    def __init__(self, source: str, problems: tuple[Problem, ...]) -> None:
        self.source = source
        self.problems = tuple(sorted(problems, key=lambda problem: problem.field))
        count = "1 problem" if len(problems) == 1 else f"{len(problems)} problems"
        if len(problems) >= MAX_PROBLEMS:
            count += " or more"
        lines = [f"  {problem}" for problem in self.problems]
        super().__init__("\n".join([f"{source}: {count}, nothing was planned.", *lines]))
