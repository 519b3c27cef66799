"""A difference as a script that shows it again."""

from __future__ import annotations

from collections.abc import Sequence

from tests.differential.client import Difference
from tests.differential.script import Step, format_script, steps_of


def format_report(difference: Difference, steps: Sequence[Step]) -> str:
    """The steps up to the difference, without those of other clients."""
    before = steps[: difference.place + 1]
    shown = steps_of(difference.client, before) if difference.client else before
    details = "".join(f"--   {line}\n" for line in difference.details)
    return f"{format_script(shown)}-- DIFFERENCE: {difference.kind}\n{details}"
