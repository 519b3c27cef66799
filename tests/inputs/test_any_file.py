"""A command takes a file or says what is wrong with it, soon and in little memory."""

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from clickhouse_byoc.common.file_limits import MAX_FILE_BYTES, MAX_ROWS, MAX_YAML_BYTES
from tests.inputs.limited import CPU_S, Limited, limited

STACK = """config:
  byoc:name: lynx
  byoc:region: eu-north-1
  byoc:account: "777788889999"
  byoc:network:
    cidr: 10.8.0.0/16
    zones: [eu-north-1a, eu-north-1b, eu-north-1c]
  byoc:peering:
    - {name: shop, vpcId: vpc-0fedcba9876543210, cidrs: [10.9.0.0/16]}
  byoc:tags: {owner: Zo\u00eb, room: "0815"}
  byoc:warehouses:
    - name: main
      services: [{name: web, role: primary, replicas: 2, memoryGib: 16}]
"""
RULES = """- name: early
  at: "06:45"
  until: "08:00"
  days: [Mon, Thu]
  timeZone: Europe/Paris
  replicas: 4
- {name: late, at: 21:30, memoryGib: 32}
"""
LOAD = "time,cpu_cores,memory_gib\n" + "".join(
    f"2026-02-03T04:{minute:02}:00Z,{minute / 8},{minute + 0.5}\n" for minute in range(40)
)
RIGHTS = """{"rows": [{"role": "operator", "action": "s3:GetObject", "resource": "*",
  "phases": ["life"], "conditions": [["StringEquals", "aws:RequestedRegion", ["eu-north-1"]]]}]}
"""
POLICY = {"Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}]}
ROLE_POLICY = {
    "urn": "urn:pulumi:lynx::byoc::aws:iam/rolePolicy:RolePolicy::read",
    "custom": True,
    "inputs": {"role": "reader", "policy": json.dumps(POLICY)},
}
STATE = json.dumps({"version": 3, "deployment": {"resources": [ROLE_POLICY]}}, indent=1)
SHORT = ("--policy", "horizontal")


@dataclass(frozen=True, kw_only=True)
class Command:
    good: str
    words: Callable[[str, str], list[str]]
    """With the name of a file, and of one that stays good."""


COMMANDS = {
    "config check": Command(good=STACK, words=lambda file, _: ["config", "check", file]),
    "access diff": Command(good=RIGHTS, words=lambda file, good: ["access", "diff", file, good]),
    "ci permissions": Command(good=STATE, words=lambda file, good: ["ci", "permissions", file, good]
    ),
    "simulate": Command(good=LOAD, words=lambda file, _: ["simulate", file, *SHORT]),
    "simulate --schedule": Command(
        good=RULES,
        words=lambda file, _: [
            "simulate", "--pattern", "steady", "--hours", "2", "--schedule", file, *SHORT,
        ],
    ),
}  # fmt: skip

ALIASES = "x0: &x0 [a, a]\n" + "".join(
    f"x{n}: &x{n} [{', '.join([f'*x{n - 1}'] * 9)}]\n" for n in range(1, 12)
)
PIECES = (
    "", "\t", "\0", "\a", "\u00a0", "\ufeff", "\r", "\n", "\n\n  ", "  ", '"', "'", "`", "@", "*x",
    "&x ", "#", ": ", "- ", ",", ";", "{", "}", "]", "%", "---\n", "<<: *x", "!!python/tuple ",
    "-1", "0", "007", "1.50", "1,5", "1e999", "NaN", ".inf", "null", "true", "2026-02-30", "25:61",
    "\\ud800", "\U0001f600", "9" * 5000, "x" * 70_000, "[" * 500, "[" * 90_000, '{"a":' * 90_000,
    "a: b\n" * 9000, "[],\n" * 60_000, "\n" * 90_000, ALIASES,
)  # fmt: skip
ENCODINGS = ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-32", "cp1252")


@st.composite
def saved(draw: st.DrawFn, good: str) -> bytes:
    """A good file after an accident or two, as some editor wrote it."""
    text = good
    for _ in range(draw(st.integers(0, 3))):
        begin = draw(st.integers(0, len(text)))
        end = begin + draw(st.sampled_from((0, 0, 1, 3, 12, 40)))
        text = text[:begin] + draw(st.sampled_from(PIECES)) + text[end:]
    text = text.replace("\n", draw(st.sampled_from(("\n", "\n", "\r\n", "\r"))))
    content = text.encode(draw(st.sampled_from(ENCODINGS)), errors="replace")
    return content[: draw(st.sampled_from((len(content), len(content), len(content) * 2 // 3)))]


@pytest.fixture(scope="module")
def process(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Limited]:
    folder = tmp_path_factory.mktemp("good")
    warm_up = []
    for number, command in enumerate(COMMANDS.values()):
        file = folder / f"Pulumi.good{number}.yaml"
        file.write_text(command.good, encoding="utf-8")
        warm_up.append(command.words(str(file), str(file)))
    with limited(warm_up) as found:
        yield found


def assert_answers(process: Limited, command: Command, folder: Path, content: bytes) -> int:
    file, good = folder / "Pulumi.typed.yaml", folder / "Pulumi.good.yaml"
    file.write_bytes(content)
    good.write_text(command.good, encoding="utf-8")
    answer = process.run(command.words(str(file), str(good)))
    assert not answer.crash, answer
    assert answer.code in (0, 2), answer
    assert answer.code == 0 or file.name in answer.said, answer
    assert answer.cpu_s < CPU_S, answer.cpu_s
    return answer.code


@pytest.mark.parametrize("name", COMMANDS)
def test_a_file_is_taken_or_refused_in_a_sentence(
    name: str, process: Limited, tmp_path_factory: pytest.TempPathFactory
) -> None:
    command, folder = COMMANDS[name], tmp_path_factory.mktemp("any")

    @settings(max_examples=60, suppress_health_check=list(HealthCheck))
    @given(saved(command.good))
    def answers(content: bytes) -> None:
        assert_answers(process, command, folder, content)

    answers()


TOO_MUCH = {
    "bytes": lambda command: command.good.encode() + b" " * MAX_FILE_BYTES,
    "aliases": lambda command: (ALIASES + command.good + ALIASES).encode(),
    "depth": lambda command: b"[" * (MAX_YAML_BYTES - 1),
    "rows": lambda command: command.good.encode() + b"\n1,1,1" * MAX_ROWS,
    "small lists": lambda command: b"[" + b"[],\n" * (MAX_FILE_BYTES // 5) + b"[]]",
}


@pytest.mark.parametrize("what", TOO_MUCH)
@pytest.mark.parametrize("name", COMMANDS)
def test_too_much_is_refused(name: str, what: str, process: Limited, tmp_path: Path) -> None:
    command = COMMANDS[name]
    assert assert_answers(process, command, tmp_path, TOO_MUCH[what](command)) == 2
