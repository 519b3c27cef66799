"""The operator's access to a project: few permissions, and no way to more of them."""

import re
from typing import Any

import pytest

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.deploying import deploy
from clickhouse_byoc.infra.gcp import program
from clickhouse_byoc.infra.gcp.access.listing import onboarding_template, operator_access
from clickhouse_byoc.permissions.gcp.operator import OPERATOR_ROWS, READING_ROWS
from clickhouse_byoc.permissions.gcp.rows import GRANTABLE, Feature, Limit
from clickhouse_byoc.permissions.phases import Phase
from tests.engine import Run, run
from tests.engine_gcp_outputs import LOOKUPS
from tests.infra.config.documents import Document, changed

DEPLOYER = "serviceAccount:deployer@operator-project.iam.gserviceaccount.com"
ONBOARDING: Document = {
    "kind": "onboarding",
    "cloud": "gcp",
    "name": "acme",
    "region": "europe-west4",
    "project": "acme-clickhouse",
    "access": {"operators": [DEPLOYER], "readers": [DEPLOYER]},
}
MAX_PERMISSIONS = 90
"""ClickHouse Cloud's own roles for BYOC on Google Cloud had 554 in 2025."""
CUSTOM_ROLE = "gcp:projects/iAMCustomRole:IAMCustomRole"
PROJECT_GRANT = "gcp:projects/iAMMember:IAMMember"
ACCOUNT_GRANT = "gcp:serviceaccount/iAMMember:IAMMember"


def onboarded(path: str = "name", value: Any = "acme") -> Run:
    config = parse(changed(path, value, ONBOARDING))
    return run(lambda: program.onboard(config), lookups=LOOKUPS)


def test_the_operator_has_few_permissions() -> None:
    optional = (Feature.PEERING, Feature.PRIVATE_SERVICE)
    usual = {row.permission for row in OPERATOR_ROWS if row.feature not in optional}
    assert len(usual) <= MAX_PERMISSIONS
    assert len({row.permission for row in OPERATOR_ROWS}) == len(OPERATOR_ROWS)


def can_be_limited(permission: str) -> bool:
    """Cloud DNS does not support conditions that name roles."""
    return permission.endswith("setIamPolicy") and not permission.startswith("dns.")


def test_every_right_to_grant_roles_names_the_roles() -> None:
    granting = [row for row in OPERATOR_ROWS if can_be_limited(row.permission)]
    assert {row.limit for row in granting} == set(GRANTABLE)
    assert all(len(roles) <= 10 for roles in GRANTABLE.values()), "IAM allows no more"
    assert not any("owner" in r or "editor" in r for roles in GRANTABLE.values() for r in roles)


def test_reading_changes_nothing_and_sees_no_data() -> None:
    verbs = {row.permission.rpartition(".")[2] for row in READING_ROWS}
    assert all(verb.startswith(("get", "list", "connect")) for verb in verbs)
    assert not any("objects" in row.permission for row in READING_ROWS)


def test_each_phase_has_an_account_with_conditional_grants() -> None:
    seen = onboarded()
    accounts = {a.inputs["accountId"] for a in seen.all("gcp:serviceaccount/account:Account")}
    assert accounts == {"acme-provision", "acme-operate", "acme-deprovision", "acme-read"}
    for grant in seen.all(PROJECT_GRANT):
        role = seen.one(CUSTOM_ROLE, grant.name)
        limited = any(map(can_be_limited, role.inputs["permissions"]))
        assert ("condition" in grant.inputs) == limited
        assert re.fullmatch(r"[a-zA-Z0-9_.]{3,64}", role.inputs["roleId"])
    admitted = {grant.inputs["member"] for grant in seen.all(ACCOUNT_GRANT)}
    assert admitted == {DEPLOYER}


def test_access_can_be_reduced_and_revoked() -> None:
    accounts = onboarded("access.granted", "operate").all("gcp:serviceaccount/account:Account")
    assert [a.inputs["accountId"] for a in accounts] == ["acme-operate", "acme-read"]
    gone = onboarded("access", {"operators": [DEPLOYER], "granted": "none"})
    assert CUSTOM_ROLE not in gone.types()


def test_without_iam_write_the_owner_creates_the_accounts() -> None:
    access = {"operators": [DEPLOYER], "iamWrite": False, "deploymentAccounts": "onboarding"}
    seen = onboarded("access", access)
    permissions = {p for r in seen.all(CUSTOM_ROLE) for p in r.inputs["permissions"]}
    assert not permissions & {"iam.serviceAccounts.create", "iam.serviceAccounts.actAs",
                              "resourcemanager.projects.setIamPolicy"}  # fmt: skip
    users = [g for g in seen.all(ACCOUNT_GRANT)
             if g.inputs["role"] == "roles/iam.serviceAccountUser"]  # fmt: skip
    assert {g.inputs["serviceAccountId"].rpartition("/")[2].split("@")[0] for g in users} == {
        "acme-node"
    }


def test_other_tools_get_the_same_roles() -> None:
    config = parse(ONBOARDING)
    made = {role.inputs["roleId"]: set(role.inputs["permissions"])
            for role in onboarded().all(CUSTOM_ROLE)}  # fmt: skip
    terraform = onboarding_template(config, "terraform")["resource"]
    roles = terraform["google_project_iam_custom_role"].values()
    assert {role["role_id"]: set(role["permissions"]) for role in roles} == made
    commands = onboarding_template(config, "gcloud")["commands"]
    assert sum(command.startswith("retry ensure_role ") for command in commands) == len(made)
    with pytest.raises(InvalidRequestError, match="terraform, gcloud"):
        onboarding_template(config, "cloudformation")


def test_the_permissions_are_listed_with_their_conditions() -> None:
    access = operator_access(parse(ONBOARDING))
    by_action = {each.action: each for each in access.permissions}
    assert "hasOnly" in by_action["resourcemanager.projects.setIamPolicy"].conditions[0]
    assert by_action["container.clusters.create"].phases == ("provision",)
    with pytest.raises(InvalidRequestError, match=r"byoc:access\.operators is not set"):
        operator_access(parse({k: v for k, v in ONBOARDING.items()
                                       if k not in ("kind", "access")}))  # fmt: skip


def test_the_operator_enters_the_cluster_through_one_object() -> None:
    email = "acme-provision@acme-clickhouse.iam.gserviceaccount.com"
    document = {k: v for k, v in ONBOARDING.items() if k != "kind"}
    config = parse(document | {"access": {"serviceAccount": email}})
    seen = run(lambda: deploy(config), lookups=LOOKUPS)
    binding = seen.named("cluster-admins")
    assert binding.provider_name == "kubernetes-first"
    subjects = {subject["name"] for subject in binding.inputs["subjects"]}
    assert subjects == {f"acme-{phase}@acme-clickhouse.iam.gserviceaccount.com" for phase in Phase}
    assert seen.one("pulumi:providers:gcp").inputs["impersonateServiceAccount"] == email


def test_limits_have_no_name_only_where_nothing_is_limited() -> None:
    assert [limit for limit in Limit if not limit.value] == [Limit.NONE]
