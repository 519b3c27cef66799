"""The accounts that the owner of a Google Cloud project creates for the operator."""

from __future__ import annotations

import shlex
from dataclasses import replace

from clickhouse_byoc.permissions.gcp.deployment import (
    BUCKET_ROLES,
    DEPLOYMENT_ACCOUNTS,
    REGISTRY_ROLE,
    IdentityKind,
    Needs,
    collector_condition,
    created_accounts,
    needed_accounts,
)
from clickhouse_byoc.permissions.gcp.names import MAX_ACCOUNT_ID_LENGTH, MAX_NAME_LENGTH, Scope
from clickhouse_byoc.permissions.gcp.onboarding.gcloud import (
    gcloud,
    revoke_former_roles,
    revoke_others,
)
from clickhouse_byoc.permissions.gcp.onboarding.plan import (
    AccessAccount,
    AccessRole,
    Condition,
    OnboardingOptions,
    access_accounts,
    condition,
)
from clickhouse_byoc.permissions.gcp.onboarding.terraform import terraform
from clickhouse_byoc.permissions.gcp.operator import OPERATOR_ROWS, READING_ROWS
from clickhouse_byoc.permissions.gcp.rows import GRANTABLE, Feature, Grant, Limit
from clickhouse_byoc.permissions.names import BucketPurpose
from clickhouse_byoc.permissions.phases import Phase

SCOPE = Scope(name="acme", region="europe-west4", project="acme-clickhouse")
DEPLOYER = "serviceAccount:deployer@operator-project.iam.gserviceaccount.com"
READER = "group:support@operator.example"
WANTED = OnboardingOptions(scope=SCOPE, operators=(DEPLOYER,), readers=(READER,))
OWN_BUCKETS = "resource.name.startsWith('projects/_/buckets/acme-acme-clickhouse-')"


def granted(account: AccessAccount) -> dict[str, str]:
    """Each permission with the expression of its condition, empty where it has none."""
    return {
        permission: role.condition.expression if role.condition else ""
        for role in account.roles
        for permission in role.permissions
    }


def expected(rows: tuple[Grant, ...]) -> dict[str, str]:
    limits = {row.permission: condition(row.limit, SCOPE) for row in rows}
    return {name: limit.expression if limit else "" for name, limit in limits.items()}


def test_each_phase_gets_its_permissions_and_readers_may_read() -> None:
    provision, operate, deprovision, read = access_accounts(WANTED)
    for account, phase in zip((provision, operate, deprovision), Phase, strict=True):
        rows = tuple(row for row in OPERATOR_ROWS if phase in row.phases)
        assert (account.id, account.members) == (f"acme-{phase.value}", (DEPLOYER,))
        assert granted(account) == expected(rows)
    assert (read.id, read.members) == ("acme-read", (READER,))
    assert granted(read) == expected(READING_ROWS)


def test_phases_features_and_readers_are_optional() -> None:
    phases = frozenset({Phase.OPERATE})
    [account] = access_accounts(replace(WANTED, readers=(), phases=phases))
    assert account.id == "acme-operate"
    without_keys = frozenset(Feature) - {Feature.KEY_WRITE}
    [account] = access_accounts(replace(WANTED, readers=(), phases=phases, features=without_keys))
    rows = (row for row in OPERATOR_ROWS if Phase.OPERATE in row.phases)
    assert granted(account) == expected(tuple(r for r in rows if r.feature in without_keys))


def test_a_role_has_permissions_and_one_condition() -> None:
    roles = [role for account in access_accounts(WANTED) for role in account.roles]
    assert all(role.permissions for role in roles)
    assert len({role.id for role in roles}) == len(roles)


def test_conditions_name_the_roles_and_the_buckets() -> None:
    assert condition(Limit.NONE, SCOPE) is None
    objects = condition(Limit.OWN_OBJECTS, SCOPE)
    assert objects is not None
    assert objects.expression == OWN_BUCKETS
    for limit, names in GRANTABLE.items():
        found = condition(limit, SCOPE)
        assert found is not None
        assert all(f"'{name}'" in found.expression for name in names)
        assert found.expression.startswith("api.getAttribute(")
        assert found.expression.endswith(f" && {OWN_BUCKETS}") == (limit is Limit.BUCKET_ROLES)


def test_reading_needs_no_condition_and_changes_nothing() -> None:
    reading = {row.permission for row in READING_ROWS}
    assert {"container.clusters.get", "storage.buckets.getIamPolicy"} <= reading
    assert "container.clusters.connect" in reading
    assert not reading & {"container.clusters.create", "storage.objects.list"}
    assert {row.limit for row in READING_ROWS} == {Limit.NONE}


def account_with_two_roles() -> AccessAccount:
    limit = Condition(title="Only named roles", expression="a.hasOnly(['b', 'c'])")
    free = AccessRole(id="free", title="Free", account="acme-read", permissions=("a.b.get",))
    limited = replace(free, id="limited", permissions=("a.b.setIamPolicy",), condition=limit)
    return AccessAccount(id="acme-read", purpose="Reads", members=(), roles=(free, limited))


def test_terraform_has_conditions_only_where_there_are_some() -> None:
    template = terraform((account_with_two_roles(),), SCOPE)
    assert "output" not in template, "it would name the identity provider of pipelines"
    resources = template["resource"]
    members = resources["google_project_iam_member"]
    assert "condition" not in members["free"]
    assert members["limited"]["condition"]["expression"] == "a.hasOnly(['b', 'c'])"
    assert "google_service_account_iam_member" not in resources, "nobody is to impersonate it"


def test_gcloud_is_told_the_condition_or_that_there_is_none() -> None:
    """Without `--condition`, gcloud asks."""
    commands = gcloud((account_with_two_roles(),), SCOPE)["commands"]
    words = [shlex.split(line) for line in commands if " projects add-iam-policy-binding" in line]
    assert [line[-1] for line in words] == [
        "--condition=None",
        "--condition=^;^title=Only named roles;expression=a.hasOnly(['b', 'c'])",
    ]


def test_an_account_that_serves_a_feature_is_created_with_it() -> None:
    always = {account.suffix for account in needed_accounts(frozenset())}
    assert always == {"node", "server", "controller", "collector"}
    assert {a.suffix for a in needed_accounts(frozenset({Needs.DNS}))} == {*always, "dns"}
    assert needed_accounts(frozenset(Needs)) == DEPLOYMENT_ACCOUNTS


def test_pods_with_roles_of_their_own_need_no_account() -> None:
    created = created_accounts(frozenset(Needs), IdentityKind.DIRECT)
    assert {account.suffix for account in created} == {"node", "tde"}


def test_names_of_a_warehouse_are_short_enough() -> None:
    longest = Scope(name="a" * MAX_NAME_LENGTH, region="europe-west4", project="p" * 30)
    assert len(longest.warehouse_account_id("w" * 20)) <= MAX_ACCOUNT_ID_LENGTH
    assert len(longest.bucket_name(BucketPurpose.BACKUP, "w" * 20)) <= 63
    assert longest.bucket_name(BucketPurpose.DATA, "a") != longest.bucket_name(
        BucketPurpose.DATA, "b"
    )


def test_gcloud_never_gives_grep_an_empty_pattern() -> None:
    """With a grep that matches every line then, nothing would be revoked."""
    account = replace(account_with_two_roles(), members=())
    lines = gcloud((account,), SCOPE)["commands"]
    kept = [shlex.split(line)[3] for line in lines if line.startswith("retry revoke_others")]
    assert len(kept) == 2 and all(kept)


def test_gcloud_removes_only_the_accounts_that_are_no_longer_wanted() -> None:
    accounts = access_accounts(replace(WANTED, phases=frozenset({Phase.OPERATE})))
    lines = [line for line in gcloud(accounts, SCOPE)["commands"] if line.startswith("retry rem")]
    removed = {shlex.split(line)[2].partition("@")[0] for line in lines}
    assert removed == {"acme-provision", "acme-deprovision", "acme-ci-preview", "acme-ci-apply"}


def test_only_the_collectors_role_for_objects_has_a_condition() -> None:
    assert [bool(collector_condition(role)) for role in BUCKET_ROLES] == [True, False]


def test_no_account_reads_a_registry_that_the_deployment_lacks() -> None:
    def has_role(*features: Needs) -> bool:
        accounts = needed_accounts(frozenset(features))
        return any(REGISTRY_ROLE in each.project_roles for each in accounts)

    assert (has_role(), has_role(Needs.REGISTRY)) == (False, True)


def test_terraform_describes_only_the_account_that_has_a_description() -> None:
    plain = account_with_two_roles()
    marked = replace(plain, id="acme-provision", description="mark")
    accounts = terraform((plain, marked), SCOPE)["resource"]["google_service_account"]
    assert [each.get("description", "absent") for each in accounts.values()] == ["absent", "mark"]


def test_gcloud_names_the_grants_that_it_does_not_revoke() -> None:
    assert revoke_others("acme.*", ["a b", "c d"], "project")[3] == "a b\nc d"
    assert revoke_others("acme.*", [], "project")[3] == "none"


def test_only_the_account_that_provisions_carries_the_external_id() -> None:
    def descriptions(wanted: OnboardingOptions) -> list[list[str]]:
        commands = gcloud(access_accounts(wanted), SCOPE)["commands"]
        update = "apply iam service-accounts update "
        return [shlex.split(line)[4:] for line in commands if line.startswith(update)]

    assert descriptions(WANTED) == []
    assert descriptions(replace(WANTED, external_id="agreed")) == [
        [SCOPE.email("acme-provision"), "--description=byoc-external-id=agreed"]
    ]


def test_gcloud_keeps_a_grant_only_with_its_present_condition() -> None:
    revoke = revoke_former_roles((account_with_two_roles(),), SCOPE)
    free, limited = revoke[3].splitlines()
    member = f"serviceAccount:{SCOPE.email('acme-read')}"
    assert free == f"projects/acme-clickhouse/roles/free {member}"
    assert limited == f"projects/acme-clickhouse/roles/limited {member} a.hasOnly(['b', 'c'])"
