"""Stack files that somebody else wrote, or that an editor broke: a sentence with the cause."""

from collections.abc import Callable
from pathlib import Path

import pytest
from typer.testing import CliRunner

from clickhouse_byoc.cli.config import app

START = """config:
  byoc:name: lion
  byoc:region: eu-west-1
  byoc:account: "444455556666"
"""
ZONES = "zones: [eu-west-1a, eu-west-1b, eu-west-1c]"
GOOD = START + f"  byoc:network: {{{ZONES}}}\n"


@pytest.fixture
def check(tmp_path: Path) -> Callable[[str | bytes], tuple[int, str]]:
    """`byoc config check` with a file of this content: the exit code, and what is said."""

    def run(content: str | bytes) -> tuple[int, str]:
        file = tmp_path / "Pulumi.lion.yaml"
        file.write_bytes(content if isinstance(content, bytes) else content.encode())
        done = CliRunner().invoke(app, ["check", str(file)])
        assert done.exception is None or isinstance(done.exception, SystemExit)
        return done.exit_code, done.stdout + done.stderr

    return run


Check = Callable[[str | bytes], tuple[int, str]]

BROKEN = {
    "an open quotation mark": (
        GOOD + '  byoc:tags: {team: "lions}\n  # the end\n', "line 6: the quotation mark is not"
    ),
    "an open list": (START + "  byoc:network: {zones: [a, b\n  byoc:tags: {}\n", "line 5: the li"),
    "no space after a colon": (
        GOOD.replace("name: lion", "name:lion"), "a space follows the colon of the key above"
    ),
    "a space from a web page": (
        GOOD.replace("region: eu", "region:\u00a0eu"), "line 3 has a non-standard space"
    ),
    "such a space before a key": (
        GOOD + "  byoc:storage:\n    \u00a0removal: guarded\n", "line 7: there is a non-standard"
    ),
    "a bell": (GOOD.replace("lion", "li\aon"), "line 2 has a control character (U+0007)"),
    "a sign that begins no value": (GOOD + "  byoc:tags: {a: @b}\n", "begins with @ needs quotes"),
    "a pattern": (GOOD + "  byoc:tags: {a: *}\n", "begins with * or & needs quotes"),
    "a path in double quotes": (GOOD + '  byoc:tags: {a: "C:\\work"}\n', "use single quotes"),
    "settings twice": (GOOD + "config: {}\n", "line 6: duplicate key config, already"),
    "UTF-16 without its mark": (GOOD.encode("utf-16-be"), "line 1 has a zero byte; save the file"),
    "nothing": ("", "config: has no settings"),
}  # fmt: skip


@pytest.mark.parametrize(("content", "says"), BROKEN.values(), ids=BROKEN.keys())
def test_a_broken_file_is_refused_with_its_line(
    check: Check, content: str | bytes, says: str
) -> None:
    code, said = check(content)
    assert (code, says in said) == (2, True), said


def test_a_number_has_its_right_neighbours(check: Check) -> None:
    window = "maintenanceWindow: {weekday: Tue, startHourUtc: 5}"
    warehouse = (
        f"  byoc:warehouses: [{{name: a, {window}, services: [{{name: b, role: primary}}]}}]\n"
    )
    assert (
        "startHourUtc: 5 is between two allowed values. Use a multiple of 6"
        in check(GOOD + warehouse)[1]
    )
    pools = f"  byoc:cluster: {{nodePools: [{{name: a, minNodes: {'8' * 30}}}]}}\n"
    assert "is too large. Use a smaller number" in check(GOOD + pools)[1]


PEERING = "{{name: {}, vpcId: vpc-0123456789abcde{}, cidrs: [{}]}}"
SAME_NETWORKS = PEERING.format("a", "a0", ", ".join(["10.9.0.0/16"] * 4000))
THOUSANDS = {
    "the same network": f"  byoc:peering: [{SAME_NETWORKS}]\n",
    "unknown keys": "".join(f"  byoc:k{number}: 1\n" for number in range(4000)),
    "unknown warehouses": f"  byoc:warehouses: [{', '.join(['{nam: a}'] * 4000)}]\n",
}


@pytest.mark.parametrize("more", THOUSANDS.values(), ids=THOUSANDS.keys())
def test_thousands_of_problems_are_not_looked_for(check: Check, more: str) -> None:
    code, said = check(GOOD + more)
    assert (code, "100 problems or more" in said) == (2, True), said[:300]
    assert len(said) < 100_000


def test_networks_inside_each_other_are_found_wherever_they_stand(check: Check) -> None:
    first = PEERING.format("one", "a0", "172.31.5.0/24, 192.168.0.0/24")
    second = PEERING.format("two", "b0", "192.168.1.0/24, 172.31.0.0/16")
    said = check(GOOD + f"  byoc:peering: [{first}, {second}]\n")[1]
    assert "1 problem," in said
    assert 'byoc:peering[1].cidrs[1]: "172.31.0.0/16" overlaps 172.31.5.0/24 (peering one)' in said


def test_json_in_quotes_is_not_nested_without_end(check: Check) -> None:
    nested = '{"a": ' + "[" * 900 + "]" * 900 + "}"
    code, said = check(GOOD + f"  byoc:platform: '{nested}'\n")
    assert (code, "byoc:platform" in said) == (2, True)
