"""Errors of the local cloud. Each states the problem and its remedy."""

from __future__ import annotations


class LocalError(Exception):
    """A failure that the user can fix."""

    def __init__(self, problem: str, remedy: str) -> None:
        super().__init__(f"{problem} {remedy}")
        self.problem = problem
        self.remedy = remedy
