"""What a release adds to the operator's rights, and what it takes away."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from typer.testing import CliRunner

from clickhouse_byoc.cli.root import app
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.access.versions import (
    CURRENT,
    Row,
    UnknownVersionError,
    compare,
    difference,
    read_rows,
    row_text,
    rows_of,
)
from clickhouse_byoc.infra.config.stack import Cloud
from clickhouse_byoc.permissions.aws.operator import OPERATOR_ROWS

PROJECT = Path(__file__).parents[2]
ROW: Row = {
    "role": "operator",
    "action": "s3:CreateBucket",
    "resource": "arn:aws:s3:::x",
    "component": "storage",
    "feature": "core",
    "phases": ["provision"],
    "conditions": [["StringEquals", "aws:ResourceAccount", ["{account}"]]],
}
DIFFERENT: dict[str, dict[str, Any]] = {
    "action": {"action": "s3:DeleteBucket"},
    "resource": {"resource": "arn:aws:s3:::y"},
    "phases": {"phases": ["provision", "operate"]},
    "conditions": {"conditions": []},
    "role": {"role": "thanos"},
}
THE_SAME: dict[str, dict[str, Any]] = {
    "component": {"component": "network"},
    "feature": {"feature": "peering"},
}


@pytest.mark.parametrize("changed", DIFFERENT.values(), ids=DIFFERENT.keys())
def test_another_right_is_one_added_and_one_taken_away(changed: dict[str, Any]) -> None:
    after = ROW | changed
    assert difference([ROW], [after]) == ([after], [ROW])


@pytest.mark.parametrize("moved", THE_SAME.values(), ids=THE_SAME.keys())
def test_a_right_that_moved_is_the_same_right(moved: dict[str, Any]) -> None:
    assert difference([ROW], [ROW | moved]) == ([], [])


def test_a_right_is_told_with_what_fences_it() -> None:
    assert row_text(ROW) == (
        "operator (provision): s3:CreateBucket on arn:aws:s3:::x"
        " when StringEquals aws:ResourceAccount {account}"
    )


def test_the_current_rows_and_those_of_a_saved_file(tmp_path: Path) -> None:
    current = rows_of(CURRENT, PROJECT)
    assert sum(row["role"] == "operator" for row in current) == len(OPERATOR_ROWS)
    saved = tmp_path / "rights.json"
    saved.write_text(json.dumps({"rows": current[1:]}))
    assert difference(rows_of(str(saved), PROJECT), current) == ([current[0]], [])


def test_an_unknown_version_is_named() -> None:
    with pytest.raises(UnknownVersionError, match="'no-such-release' is neither a file"):
        rows_of("no-such-release", PROJECT)


def test_the_command_says_what_to_do_about_an_unknown_version() -> None:
    answer = CliRunner().invoke(app, ["access", "diff", "no-such-release"])
    assert answer.exit_code == 2
    assert "save that file with the earlier release" in answer.stderr


def test_a_file_saved_for_google_cloud_is_compared_with_that_cloud(tmp_path: Path) -> None:
    example = PROJECT / "examples" / "Pulumi.gcp-onboarding.yaml"
    document = json.loads(
        CliRunner().invoke(app, ["access", "show", "--json", "-s", str(example)]).stdout
    )
    granting = "resourcemanager.projects.setIamPolicy"
    document["rows"] = [row for row in document["rows"] if row["action"] != granting]
    saved = tmp_path / "rights.json"
    saved.write_text(json.dumps(document))
    [line] = CliRunner().invoke(app, ["access", "diff", str(saved)]).stdout.splitlines()
    phases = "deprovision, operate, provision"
    assert line.startswith(f"+ operator ({phases}): {granting} on the project when a")
    with pytest.raises(InvalidRequestError, match="different clouds: aws and gcp"):
        compare(str(saved), CURRENT, "AWS")


def test_a_version_without_a_cloud_has_no_permissions_on_it(tmp_path: Path) -> None:
    assert read_rows(tmp_path, Cloud.GCP) == []


def test_an_unknown_cloud_is_named() -> None:
    with pytest.raises(InvalidRequestError, match="'oracle' is not one of aws, gcp, azure"):
        compare(CURRENT, CURRENT, "oracle")
