"""Rules for fixed times as people write them, held against the schema that the cluster applies."""

from datetime import date
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.cli.services.schedule_file import rules_in

TODAY = date(2026, 3, 2)
RULE = "{name: noon, at: '12:15', replicas: 4}"
READ = {"name": "noon", "at": "12:15", "replicas": 4}
WEEK = ["Mon", "Tue", "Wed", "Thu", "Fri"]


def read(folder: Path, text: str | bytes) -> Any:
    file = folder / "times.yaml"
    file.write_bytes(text if isinstance(text, bytes) else text.encode())
    return rules_in(file, TODAY)


ACCEPTED = {
    "one rule": (RULE, {}),
    "a whole service": (f"kind: Service\nspec:\n  schedule:\n  - {RULE}\n", {}),
    "the key above the list": (f"schedule: [{RULE}]", {}),
    "UTF-16": (f"[{RULE}]".encode("utf-16"), {}),
    "a number in quotes": (RULE.replace("4", "'4'"), {}),
    "seconds": (RULE.replace("12:15", "12:15:00"), {}),
    "the end of the day": (RULE.replace("}", ", until: '24:00'}"), {"until": "00:00"}),
    "a time zone in small letters": (
        RULE.replace("}", ", timeZone: asia/tokyo}"), {"timeZone": "Asia/Tokyo"},
    ),
    "from Monday to Friday": (RULE.replace("}", ", days: Mon-Fri}"), {"days": WEEK}),
    "over the weekend": (
        RULE.replace("}", ", days: [saturday-Mon]}"), {"days": ["Sat", "Sun", "Mon"]},
    ),
    "days with commas": (RULE.replace("}", ", days: 'mon, Tuesday'}"), {"days": WEEK[:2]}),
}  # fmt: skip


@pytest.mark.parametrize(("text", "more"), ACCEPTED.values(), ids=ACCEPTED.keys())
def test_what_has_one_meaning_is_accepted(
    tmp_path: Path, text: str | bytes, more: dict[str, Any]
) -> None:
    assert read(tmp_path, text) == [READ | more]


REFUSED = {
    "no replicas": (RULE.replace("4", "0"), "rule 1: replicas is 0", "from 1 to 20"),
    "less than none": (
        RULE.replace("replicas: 4", "memoryGib: -8"), "memoryGib is -8", "from 8 to 356",
    ),
    "a size between two": (
        RULE.replace("replicas: 4", "memoryGib: 9"), "memoryGib is 9", "in steps of 4",
    ),
    "both": (RULE.replace("}", ", memoryGib: 8}"), "sets both", "one of them"),
    "neither": ("{name: noon, at: '12:15'}", "sets neither replicas nor memoryGib", "one of them"),
    "the English clock": (RULE.replace("12:15", "1:15 pm"), "at is '1:15 pm'", "'07:30'"),
    "a tab": ("- name: noon\n\tat: '12:15'\n", "line 2 is indented with a tab", "a list such as"),
    "the code page of Windows": ("- {name: fr\u00fch}".encode("cp1252"), "line 1 is not UTF-8", ""),
    "no name": ("- {at: '12:15', replicas: 4}", "rule 1 has no name", "a list such as"),
    "a number as a name": (RULE.replace("noon", "12"), "name is 12", "in quotes"),
    "nothing": ("# later\n", "does not contain a list of rules", "a list such as"),
    "thousands": (f"- {RULE}\n" * 4000, "has 4,000 rules", "The maximum is 10"),
}  # fmt: skip


@pytest.mark.parametrize(("text", "says", "remedy"), REFUSED.values(), ids=REFUSED.keys())
def test_what_the_cluster_would_refuse_is_refused_with_its_cause(
    tmp_path: Path, text: str | bytes, says: str, remedy: str
) -> None:
    with pytest.raises(UsageError) as refused:
        read(tmp_path, text)
    assert "times.yaml" in refused.value.problem
    assert says in refused.value.problem
    assert remedy in refused.value.remedy
