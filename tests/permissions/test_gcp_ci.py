"""Pipelines on Google Cloud: whose jobs act as which account, and what it may do."""

from __future__ import annotations

from dataclasses import replace

import pytest

from clickhouse_byoc.permissions.ci import CiSystem
from clickhouse_byoc.permissions.gcp.ci import (
    DECRYPTION,
    READ_OBJECTS,
    WRITE_OBJECTS,
    CiAccount,
    Pipelines,
    federation,
)
from clickhouse_byoc.permissions.gcp.deployment import (
    DEPLOYMENT_ACCOUNTS,
    IdentityKind,
    Needs,
    created_accounts,
)
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.gcp.onboarding.gcloud import gcloud
from clickhouse_byoc.permissions.gcp.onboarding.plan import OnboardingOptions, access_accounts
from clickhouse_byoc.permissions.gcp.onboarding.terraform import terraform
from clickhouse_byoc.permissions.gcp.operator import OPERATOR_ROWS, READING_ROWS
from clickhouse_byoc.permissions.names import BucketPurpose
from clickhouse_byoc.permissions.phases import Phase

SCOPE = Scope(name="acme", region="europe-west4", project="acme-clickhouse")
KEY = "projects/acme-clickhouse/locations/europe-west4/keyRings/state/cryptoKeys/stacks"
GITHUB = Pipelines(
    system=CiSystem.GITHUB,
    repository="acme/clickhouse",
    environment="prod",
    state_bucket="acme-state",
)
GITLAB = replace(GITHUB, system=CiSystem.GITLAB)
BRANCH = "assertion.sub == 'project_path:acme/clickhouse:ref_type:branch:ref:main'"
MAPPINGS = {
    "GitHub": (
        GITHUB,
        "assertion.sub == 'repo:acme/clickhouse:pull_request'"
        " || assertion.sub == 'repo:acme/clickhouse:ref:refs/heads/main'",
        "assertion.sub == 'repo:acme/clickhouse:environment:prod'",
    ),
    "GitLab": (
        GITLAB,
        "assertion.sub.startsWith('project_path:acme/clickhouse:ref_type:branch:ref:')",
        f"({BRANCH}) && has(assertion.environment) && assertion.environment == 'prod'",
    ),
}


@pytest.mark.parametrize(("pipelines", "preview", "apply"), MAPPINGS.values(), ids=MAPPINGS.keys())
def test_only_approved_jobs_apply(pipelines: Pipelines, preview: str, apply: str) -> None:
    mapping = federation(pipelines, SCOPE).mapping
    assert mapping["attribute.preview"] == f"{preview} ? 'yes' : 'no'"
    assert mapping["attribute.apply"] == f"{apply} ? 'yes' : 'no'"


def test_pipelines_read_to_preview_and_never_deprovision() -> None:
    wanted = OnboardingOptions(scope=SCOPE, operators=(), readers=(), pipelines=GITHUB)
    *_, preview, apply = access_accounts(wanted)
    assert (preview.id, apply.id) == ("acme-ci-preview", "acme-ci-apply")
    assert held(preview) == {row.permission for row in READING_ROWS}
    applied = {Phase.PROVISION, Phase.OPERATE}
    assert held(apply) == {row.permission for row in OPERATOR_ROWS if applied & row.phases}
    assert held(apply) < {row.permission for row in OPERATOR_ROWS}


def held(account) -> set[str]:
    return {permission for role in account.roles for permission in role.permissions}


def test_terraform_limits_what_jobs_write() -> None:
    configuration = terraform((), SCOPE, GITHUB)
    provider = "${google_iam_workload_identity_pool_provider.ci.name}"
    assert configuration["output"] == {"ciIdentityProvider": {"value": provider}}
    resources = configuration["resource"]
    roles = {each["role"]: each for each in resources["google_storage_bucket_iam_member"].values()}
    assert "condition" not in roles[READ_OBJECTS]
    assert "acme-state/objects/.pulumi/" in roles[WRITE_OBJECTS]["condition"]["expression"]
    assert "google_kms_crypto_key_iam_member" not in resources


def test_jobs_decrypt_secrets_with_the_key_of_the_stacks() -> None:
    resources = terraform((), SCOPE, replace(GITHUB, secrets_key=KEY))["resource"]
    members = resources["google_kms_crypto_key_iam_member"]
    assert len(members) == len(CiAccount)
    assert {(m["crypto_key_id"], m["role"]) for m in members.values()} == {(KEY, DECRYPTION)}


def test_terraform_without_pipelines_has_nothing_for_them() -> None:
    configuration = terraform((), SCOPE)
    assert "data" not in configuration
    assert set(configuration["resource"]) == {"google_project_service"}


def test_pods_act_as_service_accounts_unless_their_identity_is_direct() -> None:
    assert created_accounts(frozenset(Needs), IdentityKind.SERVICE_ACCOUNT) == DEPLOYMENT_ACCOUNTS


def test_a_shared_bucket_is_named_after_the_deployment() -> None:
    assert SCOPE.bucket_name(BucketPurpose.DATA) == "acme-acme-clickhouse-data"


def test_gcloud_has_commands_for_pipelines_and_their_key_only_on_request() -> None:
    def count(words: str, pipelines=None) -> int:
        return sum(words in line for line in gcloud((), SCOPE, pipelines)["commands"])

    assert (count("create-oidc"), count("create-oidc", GITHUB)) == (0, 1)
    assert count("kms keys", GITHUB) == 0
    assert count("kms keys", replace(GITHUB, secrets_key=KEY)) == 2


@pytest.mark.parametrize(("wanted", "former"), [(GITHUB, "gitlab"), (GITLAB, "github")])
def test_gcloud_removes_only_the_provider_of_the_other_system(wanted, former) -> None:
    commands = [line.split() for line in gcloud((), SCOPE, wanted)["commands"]]
    assert [words[2] for words in commands if words[:2] == ["retry", "remove_provider"]] == [former]


def test_templates_let_creators_of_nodes_use_only_the_account_of_nodes() -> None:
    given = (
        access_accounts(OnboardingOptions(scope=SCOPE, operators=())),
        SCOPE,
        None,
        DEPLOYMENT_ACCOUNTS,
    )
    resources = terraform(*given)["resource"]
    assert set(resources["google_service_account_iam_member"]) == {
        "acme_node_acme_provision",
        "acme_node_acme_operate",
    }
    assert "acme_node_defaultNodeServiceAccount" in resources["google_project_iam_member"]
    grants = [
        line
        for line in gcloud(*given)["commands"]
        if "--role=roles/iam.serviceAccountUser " in line
    ]
    assert [line.split()[4] for line in grants] == [SCOPE.email("acme-node")] * 2
