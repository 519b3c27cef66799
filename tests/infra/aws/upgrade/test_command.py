"""`byoc upgrade-plan` looks at the deployment's account, and at no other."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from moto import mock_aws
from typer.testing import CliRunner

from clickhouse_byoc.cli.root import app
from tests.infra.config.documents import GOOD


@mock_aws
def test_credentials_of_another_account_are_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)
    monkeypatch.delenv("AWS_PROFILE", raising=False)
    keys = {f"byoc:{name}": value for name, value in GOOD.items()}
    file = tmp_path / "Pulumi.prod.yaml"
    file.write_text(yaml.safe_dump({"config": keys}))
    answer = CliRunner().invoke(app, ["upgrade-plan", "--stack", str(file)])
    assert answer.exit_code == 1
    assert "these credentials are for account 123456789012" in answer.output
