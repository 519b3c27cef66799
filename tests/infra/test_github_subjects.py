"""Pipelines of a GitHub repository sign in with the subject that GitHub sends, on every cloud."""

import json
import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from typer.testing import CliRunner

from clickhouse_byoc.cli import config as config_commands
from clickhouse_byoc.cli.access import commands as access_commands
from clickhouse_byoc.infra.accounts import access_listing_of, stack_form_of
from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.config.pipelines import pipeline_notes
from tests.infra.fixed import aws_cases, azure_cases, gcp_cases

CASES = {"aws": aws_cases, "gcp": gcp_cases, "azure": azure_cases}
IDS = {"ownerId": 4711, "repositoryId": 1234567890}
JOBS = ("pull_request", "ref:refs/heads/main", "environment:production")
COMMAND = "gh api repos/acme/infra/actions/oidc/customization/sub --jq .sub_claim_prefix"
on_each_cloud = pytest.mark.parametrize("cloud", CASES)


def onboarding(cloud: str, **keys: Any) -> dict[str, Any]:
    return {**CASES[cloud].ONBOARDING, "pipelines": CASES[cloud].PIPELINES | keys}


def template(cloud: str, tool: str, **keys: Any) -> str:
    return json.dumps(
        access_listing_of(cloud).onboarding_template(parse(onboarding(cloud, **keys)), tool)
    )


@on_each_cloud
@pytest.mark.parametrize(
    ("keys", "prefix"), [(IDS, "repo:acme@4711/infra@1234567890"), ({}, "repo:acme/infra")]
)
def test_only_the_form_that_the_repository_uses_is_trusted(cloud, keys, prefix) -> None:
    for tool in stack_form_of(cloud).FORM.tools:
        trusted = set(re.findall(r"repo:[\w@/:*]+", template(cloud, tool, **keys)))
        assert trusted == {f"{prefix}:{job}" for job in JOBS}


def test_the_claim_repository_keeps_the_plain_name() -> None:
    assert "assertion.repository == 'acme/infra' " in template("gcp", "terraform", **IDS)


@on_each_cloud
@pytest.mark.parametrize(
    ("keys", "field", "advice"),
    [
        ({"ownerId": 4711}, "repositoryId", COMMAND),
        ({"repositoryId": 815}, "ownerId", COMMAND),
        (IDS | {"ownerId": 0}, "ownerId", "1 or more"),
        (IDS | {"repositoryId": "*"}, "repositoryId", "number"),
        ({"system": "gitlab", "ownerId": 4711}, "ownerId", "only to GitHub"),
        ({"repository": "acme@1/infra@2"}, "repository", "ownerId and repositoryId"),
    ],
)
def test_wrong_ids_are_refused_with_advice(cloud, keys, field, advice) -> None:
    with pytest.raises(ConfigError) as refused:
        parse(onboarding(cloud, **keys))
    [problem] = refused.value.problems
    assert problem.field == f"byoc:pipelines.{field}"
    assert advice in str(problem)


@on_each_cloud
def test_a_user_who_omits_the_ids_gets_the_command(cloud: str, tmp_path: Path) -> None:
    file = tmp_path / "Pulumi.onboarding.yaml"
    keys = {f"byoc:{name}": value for name, value in onboarding(cloud).items()}
    file.write_text(yaml.safe_dump({"config": keys}))
    for app, arguments in (
        (config_commands.app, ["check"]),
        (access_commands.app, ["render", "terraform", "--stack"]),
    ):
        result = CliRunner().invoke(app, [*arguments, str(file)])
        assert result.exit_code == 0
        assert COMMAND in result.stderr


@on_each_cloud
@pytest.mark.parametrize("keys", [IDS, {"system": "gitlab"}, {"issuer": "github.example.com"}])
def test_others_are_not_warned(cloud, keys) -> None:
    assert not list(pipeline_notes(parse(onboarding(cloud, **keys))))
