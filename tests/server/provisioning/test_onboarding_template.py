"""The templates for the owner of an account."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.local.control_plane import local_settings
from clickhouse_byoc.server.provisioning.new_infrastructure import (
    NewInfrastructure,
    onboarding_template,
)
from clickhouse_byoc.server.settings import Provisioning

OPERATOR = "222222222222"
SETTINGS = Provisioning(deployment="lake", defaults={"access": {"operatorAccount": OPERATOR}})
ASKED = NewInfrastructure(region="eu-central-1", account="111111111111", external_id="agreed-text")
PROJECT = NewInfrastructure(region="europe-west4", account="acme-clickhouse")
DEPLOYER = "serviceAccount:deployer@operator-project.iam.gserviceaccount.com"


def test_a_role_admits_the_operator_with_the_agreed_text_only() -> None:
    template = onboarding_template(ASKED, "cloudformation", SETTINGS)
    roles = [
        each["Properties"]["AssumeRolePolicyDocument"]["Statement"]
        for each in template["Resources"].values()
        if each["Type"] == "AWS::IAM::Role"
    ]
    admitting = [each for each in roles if OPERATOR in json.dumps(each)]
    assert admitting
    for statement, tagging in admitting:
        assert tagging["Action"] == ["sts:TagSession"]
        assert statement["Condition"]["StringEquals"]["sts:ExternalId"] == "agreed-text"


def test_terraform_gets_the_same_roles() -> None:
    template = onboarding_template(ASKED, "terraform", SETTINGS)
    assert {"aws_iam_role", "aws_iam_policy"} <= template["resource"].keys()


def test_a_region_without_a_zone_c_has_a_template() -> None:
    asked = replace(ASKED, region="ca-central-1")
    assert onboarding_template(asked, "cloudformation", SETTINGS)["Resources"]


def test_an_operator_without_an_account_is_told_which_setting_is_missing() -> None:
    with pytest.raises(
        InvalidRequestError, match=r"provisioning\.defaults\.access\.operatorAccount"
    ):
        onboarding_template(ASKED, "terraform", Provisioning())


def test_a_project_admits_the_operator_s_principals() -> None:
    settings = Provisioning(operators=(DEPLOYER,))
    commands = onboarding_template(PROJECT, "gcloud", settings)["commands"]
    assert any("clickhouse-provision" in each and DEPLOYER in each for each in commands)
    with pytest.raises(InvalidRequestError, match="gcloud, terraform"):
        onboarding_template(PROJECT, "cloudformation", settings)
    with pytest.raises(InvalidRequestError, match=r"provisioning\.operators"):
        onboarding_template(PROJECT, "gcloud", Provisioning())


def test_the_control_plane_of_the_local_cloud_has_templates(tmp_path: Path) -> None:
    settings = local_settings(tmp_path, "http://127.0.0.1", tmp_path / "env.json").provisioning
    assert onboarding_template(ASKED, "cloudformation", settings)["Resources"]
    assert onboarding_template(PROJECT, "gcloud", settings)["commands"]
