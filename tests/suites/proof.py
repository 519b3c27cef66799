"""Whether the records show that this code has passed each suite: `make release-check`."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from tests.suites.records import Run
from tests.suites.selection import changes_its_pods, is_selected
from tests.suites.table import LONG, TEST, Suite


@dataclass(frozen=True, kw_only=True)
class EarlierCode:
    """A commit whose runs still count for the suites that the changes since do not affect."""

    tree: str
    changed: Collection[str]

    def counts_for(self, suite: Suite) -> bool:
        if suite.name in (TEST, LONG):
            return not self.changed
        return not (is_selected(suite, self.changed) or changes_its_pods(suite, self.changed))


@dataclass(frozen=True, kw_only=True)
class Row:
    suite: Suite
    run: Run | None
    """The last one that counts."""
    failures: int = 0

    @property
    def unexpected_skips(self) -> list[str]:
        skipped = self.run.skipped if self.run else ()
        return [each for each in skipped if not any(part in each for part in self.suite.skips)]

    @property
    def result(self) -> str:
        if self.run is None:
            return "not run"
        if not self.run.passed:
            return "failed"
        return "unexpected skips" if self.unexpected_skips else "passed"

    @property
    def is_proved(self) -> bool:
        return self.result == "passed"


def judge(suite: Suite, runs: Sequence[Run], tree: str, earlier: Sequence[EarlierCode] = ()) -> Row:
    """`runs` begin with the oldest."""
    trees = {tree, *(code.tree for code in earlier if code.counts_for(suite))}
    own = [run for run in runs if run.suite == suite.name and run.tree in trees]
    failures = sum(not run.passed for run in own)
    return Row(suite=suite, run=own[-1] if own else None, failures=failures)


def format_table(rows: Sequence[Row]) -> list[str]:
    """Markdown, for the notes of a release."""
    table = [("suite", "result", "commit", "minutes", "skipped", "engine"), *map(cells, rows)]
    widths = [max(map(len, column)) for column in zip(*table, strict=True)]
    table.insert(1, tuple("-" * width for width in widths))
    return [f"| {' | '.join(map(str.ljust, line, widths, strict=True))} |" for line in table]


def cells(row: Row) -> tuple[str, ...]:
    if (run := row.run) is None:
        return (row.suite.name, row.result, "", "", "", "")
    repeated = f" after {row.failures} failed" if run.passed and row.failures else ""
    figures = (f"{run.minutes:.1f}", str(sum(run.skipped.values())))
    return (row.suite.name, row.result + repeated, run.commit[:8], *figures, run.engine)
