"""The preflight says when Pulumi would not find the stack's passphrase."""

from __future__ import annotations

from pathlib import Path

import pytest

from clickhouse_byoc.infra.preflight.passphrase import FILE_VARIABLE, VARIABLE, check_passphrase

SALT = "encryptionsalt: v1:abc=\n"
KEY = "secretsprovider: awskms://alias/pulumi\nencryptedkey: abc=\n"
CASES = {
    "no variable": (SALT, {}, ["problem"]),
    "the provider by its name": (SALT + "secretsprovider: passphrase\n", {}, ["problem"]),
    "a file": (SALT, {FILE_VARIABLE: "passphrase"}, ["ok"]),
    "the passphrase in place of its file": (SALT, {FILE_VARIABLE: "hunter2"}, ["problem"]),
    "the passphrase itself": (SALT, {VARIABLE: "hunter2"}, ["ok"]),
    "an empty passphrase": (SALT, {VARIABLE: ""}, ["ok"]),
    "a KMS key": (KEY, {}, []),
    "no stack yet": ("", {}, []),
}


@pytest.mark.parametrize(("keys", "environment", "outcomes"), CASES.values(), ids=CASES.keys())
def test_a_missing_passphrase_is_a_problem(
    keys: str, environment: dict[str, str], outcomes: list[str], tmp_path: Path
) -> None:
    (tmp_path / "passphrase").write_text("hunter2")
    (file := tmp_path / "Pulumi.acme.yaml").write_text(f"{keys}config: {{}}\n")
    found = list(check_passphrase(file, environment))
    assert [each.outcome for each in found] == outcomes
    assert "hunter2" not in str(found)
