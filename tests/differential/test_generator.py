"""What generated scripts contain, and their text form."""

from __future__ import annotations

import re

import pytest

from tests.differential.client import Difference
from tests.differential.generator import SUITE_SEED, script_of
from tests.differential.report import format_report
from tests.differential.script import STACK_ADDRESSES, Statement, Step, format_script, parse_script

SAME_ROUND = r"(?:(?!event: ).*\n)*?"
KILL = r"(?:event: kill-controller.*\n)?"
SITUATIONS = {
    "a database is dropped and created again inside the cluster": (
        r"inside \w+: DROP DATABASE (\w+).*\n.*CREATE DATABASE (IF NOT EXISTS )?\1\b"
    ),
    "a database is renamed": r"RENAME DATABASE",
    "data is detached during a restart": rf"DETACH .*\n{SAME_ROUND}{KILL}event: restart",
    "a mutation is pending during a backup": rf"_sync = 0\n{SAME_ROUND}{KILL}event: backup",
    "a subquery reads new rows": r"INSERT INTO (\S+) .*\n.* IN \(SELECT id FROM \1\)",
    "rows are deleted while a service sleeps": rf"sleep\nevent: sweep\n{SAME_ROUND}.*DELETE FROM",
    "the controller is killed": r"event: kill-controller",
    "a materialized view": r"CREATE MATERIALIZED VIEW",
    "a dictionary": r"CREATE DICTIONARY",
    "a user": r"CREATE USER \w+_u",
}


@pytest.fixture(scope="module")
def steps() -> list[Step]:
    return script_of(SUITE_SEED, "quick")


def test_a_seed_gives_one_script(steps: list[Step]) -> None:
    assert script_of(SUITE_SEED, "quick") == steps


@pytest.mark.parametrize("pattern", SITUATIONS.values(), ids=SITUATIONS)
def test_the_script_of_the_suite_has(steps: list[Step], pattern: str) -> None:
    """If this fails after a change of the generator or of Hypothesis, choose another seed."""
    assert re.search(pattern, format_script(steps))


def test_clients_use_all_addresses_and_only_their_own_objects(steps: list[Step]) -> None:
    statements = [step for step in steps if isinstance(step, Statement)]
    assert {each.address for each in statements} == set(STACK_ADDRESSES)
    for each in statements:
        assert set(re.findall(r"\bs\d+_\d+", each.sql)) == {each.client}, each


def test_a_report_is_the_script_of_one_client_up_to_the_difference() -> None:
    steps = parse_script(
        "ingress a: SELECT 'x: y'\ninside b: SELECT 2\nevent: resize 3\nevent: compare\n"
        "ingress a: SELECT 3"
    )
    found = Difference(client="a", place=3, kind="the warehouse differs", details=("rows of t",))
    report = format_report(found, steps)
    assert parse_script(report) == [steps[0], steps[2], steps[3]]
    assert report.endswith("-- DIFFERENCE: the warehouse differs\n--   rows of t\n")


@pytest.mark.parametrize("line", ["SELECT 1", "event: explode", "outside a: SELECT 1"])
def test_an_unknown_line_is_refused(line: str) -> None:
    with pytest.raises(ValueError, match=r"neither|not a valid"):
        parse_script(line)
