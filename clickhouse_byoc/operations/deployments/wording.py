"""Words for changes, counts and durations."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.operations.deployments.events import Change


class Tense(StrEnum):
    PLANNED = "planned"
    DONE = "done"
    DRIFT = "drift"
    """A change made outside the deployment, found by a refresh."""


@dataclass(frozen=True, kw_only=True)
class Words:
    sign: str
    colour: str
    planned: str
    done: str
    drift: str

    def in_tense(self, tense: Tense) -> str:
        return {Tense.PLANNED: self.planned, Tense.DONE: self.done, Tense.DRIFT: self.drift}[tense]


WORDS: Mapping[Change, Words] = {
    Change.CREATE: Words(
        sign="+", colour="green", planned="to create", done="created", drift="new"
    ),
    Change.UPDATE: Words(
        sign="~", colour="yellow", planned="to update", done="updated", drift="different"
    ),
    Change.REPLACE: Words(
        sign="±", colour="magenta", planned="to replace", done="replaced", drift="different"
    ),
    Change.DELETE: Words(sign="-", colour="red", planned="to delete", done="deleted", drift="gone"),
    Change.SAME: Words(
        sign=" ", colour="bright_black", planned="unchanged", done="unchanged", drift="as recorded"
    ),
}
PRESENT: Mapping[str, str] = {
    "create": "creating",
    "update": "updating",
    "delete": "deleting",
    "replace": "replacing",
    "create-replacement": "creating the replacement of",
    "delete-replaced": "deleting the replaced",
    "refresh": "refreshing",
    "same": "checking",
    "read": "reading",
    "import": "importing",
}


def present(operation: str) -> str:
    return PRESENT.get(operation, operation)


def sentence(counts: Mapping[Change, int], tense: Tense = Tense.DONE) -> str:
    """Formats the counts, such as `3 created, 1 deleted, 40 unchanged` or `nothing`."""
    parts = [
        f"{counts[change]} {words.in_tense(tense)}"
        for change, words in WORDS.items()
        if counts.get(change)
    ]
    return ", ".join(parts) or "nothing"
