"""The fixed seeds keep the cases for which they were chosen."""

from __future__ import annotations

import re

import pytest

from tests.differential.script import format_script, parse_script
from tests.differential.unhappy.generator import SUITE_SEEDS, script_of

CASES = {
    "a default database after SET": r"native owner: SET .*\nnative owner: DELETE FROM t ",
    "a wait in a brief session": r"event: lag 6\n.*\nbrief default: DELETE FROM t ",
    "a syntax error in a later command": r"DROP COLUMN a, .* WHER ",
    "a native cancel": r"event: cancel\nnative owner: CREATE OR REPLACE",
    "KILL QUERY": r"event: cancel\npool \w+: CREATE",
    "a copy without the grant to drop": r"loader: (CREATE|REPLACE) TABLE .* AS ",
    "another role": r"SET ROLE",
}


@pytest.mark.parametrize("pattern", CASES.values(), ids=CASES)
def test_a_fixed_seed_has_the_case(pattern: str) -> None:
    assert any(re.search(pattern, format_script(script_of(seed))) for seed in SUITE_SEEDS)


@pytest.mark.parametrize("seed", SUITE_SEEDS)
def test_a_printed_script_can_be_replayed(seed: int) -> None:
    assert parse_script(format_script(script_of(seed))) == script_of(seed)
