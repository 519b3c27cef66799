"""A pull request cannot weaken its own check unseen."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.cli.ci.reports.summary import summary
from clickhouse_byoc.cli.policy import read_settings
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.deployments.policy_packs import require_packs
from clickhouse_byoc.operations.plans.review import document
from clickhouse_byoc.operations.plans.risks.danger import Danger
from clickhouse_byoc.operations.plans.risks.policy_changes import SETTINGS, policy_dangers
from clickhouse_byoc.operations.projects.files import TEMPLATE, create_project
from tests.cli.ci.repository import commit
from tests.cli.ci.reviews import review
from tests.policies.case import MISSING, changed

EXEMPTION = {
    "rule": "byoc-bucket-protected", "stack": "*", "resource": "storage-*", "owner": "Ada",
    "reason": "A trial.", "until": "never",
}  # fmt: skip
EXEMPTIONS = len(json.loads((TEMPLATE / SETTINGS).read_text())["exemptions"])


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """It lies in a folder of its repository."""
    create_project(tmp_path / "acme", "acme", "aws")
    subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    commit(tmp_path)
    return tmp_path / "acme"


def found(project: Path, base: str = "HEAD") -> list[Danger]:
    return policy_dangers(project, base, require_packs(project), read_settings(project))


def edit(project: Path, change: dict[str, Any], encoding: str = "utf-8") -> None:
    file = project / SETTINGS
    file.write_text(json.dumps(changed(json.loads(file.read_bytes()), change)), encoding=encoding)


@pytest.mark.parametrize(
    ("change", "says"),
    [
        ({"severities.critical": "disabled"}, "**disabled** instead of mandatory: `aws-eks-"),
        ({"rules.aws-kms-rotation.level": "advisory"}, "of mandatory: `aws-kms-rotation`"),
        ({"ruleSet": MISSING}, "**advisory** instead of mandatory: `byoc-identity-rights`"),
        ({"rules.byoc-trusted-accounts.parameters.trusted": ["*"]}, 'accounts` gains `["*"]`'),
        ({"rules.byoc-internet-share.parameters.ipv4Prefix": 1}, "is `1` instead of `12`"),
        (
            {f"exemptions.{EXEMPTIONS}": EXEMPTION},
            "adds an exemption of `storage-*` in `*` from `byoc-bucket",
        ),
        ({"exemptions.0": MISSING}, "removes an exemption of `storage-*` in `local`"),
    ],
)
def test_a_changed_setting_is_a_danger(project: Path, change: dict[str, Any], says: str) -> None:
    edit(project, change)
    commit(project)
    [danger] = found(project, "HEAD~1")
    assert says in danger.message


def test_another_encoding_and_layout_change_nothing(project: Path) -> None:
    edit(project, {"rules.aws-kms-rotation.level": "mandatory"}, "utf-16")
    assert found(project) == []
    commit(project)
    assert found(project) == []


def test_deleted_and_restored_settings_are_compared_with_the_defaults(project: Path) -> None:
    text = (project / SETTINGS).read_text()
    (project / SETTINGS).unlink()
    assert found(project)[0].message.startswith("**advisory** instead of mandatory")
    commit(project)
    (project / SETTINGS).write_text(text)
    assert found(project)[0].message.startswith("**mandatory** instead of advisory")


def test_settings_that_were_invalid_are_not_taken_for_unchanged(project: Path) -> None:
    (project / SETTINGS).write_text("{")
    commit(project)
    (project / SETTINGS).write_text("{}")
    assert ["cannot be compared" in each.message for each in found(project)] == [True]


def test_changed_code_of_the_check_is_a_danger(project: Path) -> None:
    files = ["ci/preview.sh", "policies/__main__.py", "policies/new.py"]
    for file in (*files, "__main__.py"):
        (project / file).write_text("")
    assert [each.about for each in found(project)] == files


def test_a_project_without_a_pack_is_refused(project: Path) -> None:
    (project / "policies" / "PulumiPolicy.yaml").unlink()
    with pytest.raises(InvalidRequestError, match="no policy pack"):
        require_packs(project)
    assert require_packs(project, ["other"]) == [str(project / "other")]


def test_another_pack_runs_besides_the_projects_own(project: Path) -> None:
    packs = require_packs(project, ["other", "policies", str(project / "policies")])
    assert packs == [str(project / "policies"), str(project / "other")]


def test_the_summary_warns_of_all_changes_also_if_no_resource_changes(project: Path) -> None:
    edit(project, {"exemptions": [EXEMPTION | {"resource": f"r{n}"} for n in range(30)]})
    shown = review(dangers=tuple(found(project)))
    text = summary(shown)
    assert f"**Review before you approve**: the policies change ({30 + EXEMPTIONS})." in text
    assert "`r29`" in text
    assert document(shown)["dangers"][0]["kind"] == "policies"
