"""What the operator can do on the local Azure, before and after `byoc access` changes that."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.infra.access.values import Level
from clickhouse_byoc.infra.azure.access.onboarding_settings import desired_access
from clickhouse_byoc.infra.azure.access.steps import ASSIGNMENTS, IDENTITIES, access_steps
from clickhouse_byoc.infra.azure.preflight.account import check_workspaces
from clickhouse_byoc.infra.azure.subscription import subscription_of
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.local.azure.environment import ADMINS
from clickhouse_byoc.operations.deployments.failure import advice
from clickhouse_byoc.permissions.azure.names import assignment_name
from clickhouse_byoc.permissions.azure.onboarding.plan import AUDIENCE, access_plan
from clickhouse_byoc.permissions.azure.roles import Role
from tests.azure_provider.operated_stacks import create_owners_resources
from tests.components.azure.deployments import outside
from tests.infra.azure.fake_arm import OPERATED
from tests.infra.azure.onboarding import LINKS, ONBOARDING, OPERATOR, SITE, SUBSCRIPTION, WORKSPACE
from tests.infra.config.documents import Document
from tests.local.azure.server import RunningAzure, started_local_azure

PLAN = access_plan(desired_access(parse(ONBOARDING)))
SCOPE = PLAN.scope
HERE = {"location": SCOPE.region}
CLUSTER = SCOPE.resource_id("Microsoft.ContainerService/managedClusters", SCOPE.cluster_name)
VAULT = SCOPE.resource_id("Microsoft.KeyVault/vaults", SCOPE.vault_name)
VOLUMES_KEY = f"{VAULT}/keys/volumes"
VOLUMES_URL = f"https://{SCOPE.vault_name}.vault.azure.net/keys/volumes/1a2b"
KEY_USER = Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER
ASSIGNMENT = "azure:authorization/assignment:Assignment"
JOB = {
    "issuer": "https://token.actions.githubusercontent.com",
    "subject": "repo:acme/clickhouse:environment:prod",
}
CERT_MANAGER = "system:serviceaccount:cert-manager:cert-manager"
CALLERS = dict.fromkeys(("provision", "operate", "deprovision", "read"), OPERATOR) | {
    "ci-apply": JOB
}


@dataclass(frozen=True)
class Subscription:
    azure: RunningAzure
    identities: dict[str, Document]

    def change(self, level: Level, stack: Document = ONBOARDING) -> list[str]:
        steps = access_steps(parse(stack), level, self.azure.addresses.owner())
        for step in steps:
            step.make()
        return [step.text for step in steps]

    def tokens(self) -> dict[str, str]:
        """Of those who can sign in."""
        answers = {
            suffix: self.azure.login(
                client_id=self.identities[suffix]["properties"]["clientId"],
                assertion=self.azure.assertion(**caller),
            )
            for suffix, caller in CALLERS.items()
        }
        return {s: each.json()["access_token"] for s, each in answers.items() if each.is_success}

    def admitted(self, tokens: dict[str, str]) -> set[str]:
        answers = {s: self.azure.call("GET", SCOPE.group_id, token=t) for s, t in tokens.items()}
        return {suffix for suffix, answer in answers.items() if answer.is_success}

    def principal(self, suffix: str) -> str:
        return str(self.identities[suffix]["properties"]["principalId"])

    def assign(
        self, by: str, role: Role, to: str, kind: str = "ServicePrincipal", on: str = SCOPE.group_id
    ) -> int:
        properties = {
            "roleDefinitionId": role.definition_id(SUBSCRIPTION),
            "principalId": to,
            "principalType": kind,
        }
        id_, token = f"{on}/{ASSIGNMENTS}/{uuid.uuid4()}", self.tokens()[by]
        return self.azure.call("PUT", id_, {"properties": properties}, token).status_code

    def trust(self, by: str, suffix: str, issuer: str) -> int:
        properties = {"issuer": issuer, "subject": CERT_MANAGER, "audiences": [AUDIENCE]}
        id_ = f"{self.identities[suffix]['id']}/federatedIdentityCredentials/more"
        return self.azure.call(
            "PUT", id_, {"properties": properties}, self.tokens()[by]
        ).status_code


@pytest.fixture
def subscription(tmp_path: Path) -> Iterator[Subscription]:
    """Onboarded with groups, identities and roles; `restore` adds the rest."""
    with started_local_azure(tmp_path) as azure:
        create_owners_resources(azure)
        for group in (SCOPE.group_id, SCOPE.access_group_id):
            azure.put(group, HERE)
        groups = f"{SCOPE.subscription_id}/resourceGroups"
        identities = {
            e.suffix: azure.put(
                f"{groups}/{e.group}/{IDENTITIES}/{SCOPE.identity_name(e.suffix)}", HERE
            )
            for e in PLAN.identities
        }
        for role in PLAN.roles:
            properties = {
                "roleName": role.name,
                "assignableScopes": role.assignable_scopes,
                "permissions": [{"actions": role.actions, "dataActions": role.data_actions}],
            }
            definitions = f"{SCOPE.group_id}/providers/Microsoft.Authorization/roleDefinitions"
            azure.put(f"{definitions}/{role.id}", {"properties": properties})
        made = Subscription(azure, identities)
        made.change(Level.ALL)
        yield made


@pytest.mark.parametrize("stack", [ONBOARDING, SITE], ids=["onboarding", "deployment"])
def test_shrink_and_revoke_refuse_new_and_existing_tokens_until_restore(
    subscription: Subscription, stack: Document
) -> None:
    before, node = subscription.tokens(), subscription.principal("node")
    assert subscription.admitted(before) == set(CALLERS)
    for level, left in ((Level.OPERATE, {"operate", "read", "ci-apply"}), (Level.NONE, set())):
        assert all("(az " in text for text in subscription.change(level, stack))
        assert set(subscription.tokens()) == subscription.admitted(before) == left
        assert subscription.change(level, stack) == []
        if left:
            assert subscription.assign("ci-apply", Role.READER, node) == 403
    held = {e["properties"]["principalId"] for _, e in assignments(subscription)}
    assert not held & {subscription.principal(suffix) for suffix in PLAN.operators}
    subscription.change(Level.ALL)
    assert subscription.admitted(subscription.tokens()) == set(CALLERS)
    assert subscription.change(Level.ALL) == []


def assignments(subscription: Subscription) -> list[tuple[str, Document]]:
    return [each for each in subscription.azure.resources().items() if ASSIGNMENTS in each[0]]


def test_provisioning_assigns_only_the_deployments_roles_to_others_in_its_group(
    subscription: Subscription,
) -> None:
    node, blobs = subscription.principal("node"), Role.STORAGE_BLOB_DATA_CONTRIBUTOR
    refused = [
        subscription.assign("provision", Role.AKS_RBAC_CLUSTER_ADMIN, node),
        subscription.assign("provision", blobs, ADMINS, "Group"),
        subscription.assign("provision", blobs, node, on=SCOPE.access_group_id),
        subscription.assign("operate", blobs, node),
        *(subscription.assign("provision", blobs, subscription.principal(s)) for s in CALLERS),
        subscription.trust("provision", "operate", OPERATOR["issuer"]),
        subscription.trust("operate", "node", OPERATOR["issuer"]),
    ]
    assert set(refused) == {403}
    assert subscription.assign("provision", blobs, node) == 201


def test_the_operator_cannot_remove_the_roles_that_the_owner_assigned(
    subscription: Subscription,
) -> None:
    azure, token = subscription.azure, subscription.tokens()["deprovision"]
    azure.assign(ADMINS, Role.READER, SCOPE.group_id, principalType="Group")
    inside = [id_ for id_, _ in assignments(subscription) if id_.startswith(f"{SCOPE.group_id}/")]
    assert {azure.call("DELETE", id_, token=token).status_code for id_ in inside} == {403}


def test_shrink_removes_access_that_provisioning_gave_to_outsiders(
    subscription: Subscription,
) -> None:
    azure, issuer = subscription.azure, "https://cluster.example.com/"
    azure.seed(CLUSTER, {"properties": {"oidcIssuerProfile": {"issuerURL": issuer}}})
    outsider, owners = str(uuid.uuid4()), str(uuid.uuid4())
    for suffix in ("server", "controller"):
        id_ = f"{SCOPE.group_id}/{IDENTITIES}/{SCOPE.identity_name(suffix)}"
        subscription.identities[suffix] = azure.put(id_, HERE)
    for suffix in ("dns", "cluster", "controller"):
        assert subscription.trust("provision", suffix, issuer) == 201
    assert subscription.trust("provision", "server", OPERATOR["issuer"]) == 201
    for principal in (outsider, subscription.principal("node")):
        assert subscription.assign("provision", Role.READER, principal) == 201
    azure.assign(owners, Role.READER, SCOPE.group_id, principalType="ServicePrincipal")
    subscription.change(Level.OPERATE)
    held = {each["properties"]["principalId"] for _, each in assignments(subscription)}
    assert outsider not in held
    assert {owners, subscription.principal("node")} <= held
    more = [id_.split("/")[-3] for id_ in azure.resources() if id_.endswith("/more")]
    assert sorted(more) == ["acme-controller", "acme-dns"]


def encrypted_disks(subscription: Subscription, url: str = VOLUMES_URL) -> str:
    """Returns the principal of a disk encryption set that has no role yet."""
    azure, principal = subscription.azure, str(uuid.uuid4())
    for id_ in (VAULT, VOLUMES_KEY, CLUSTER):
        azure.seed(id_, {"properties": {"provisioningState": "Succeeded"}})
    azure.seed(
        SCOPE.resource_id("Microsoft.Compute/diskEncryptionSets", SCOPE.encryption_set_name),
        {"identity": {"principalId": principal}, "properties": {"activeKey": {"keyUrl": url}}},
    )
    return principal


def roles_of(subscription: Subscription, principal: str) -> list[Document]:
    return [e for _, e in assignments(subscription) if e["properties"]["principalId"] == principal]


def test_resources_of_any_type_keep_the_roles_of_their_own_identities(
    subscription: Subscription,
) -> None:
    principals = (encrypted_disks(subscription), other := str(uuid.uuid4()))
    unknown = SCOPE.resource_id("Microsoft.DataProtection/backupVaults", "later")
    subscription.azure.seed(unknown, {"identity": {"principalId": other}})
    for principal in principals:
        assert subscription.assign("provision", KEY_USER, principal, on=VOLUMES_KEY) == 201
    before = [roles_of(subscription, each) for each in principals]
    for level in (Level.OPERATE, Level.NONE):
        subscription.change(level)
        assert [roles_of(subscription, each) for each in principals] == before


def test_each_command_gives_the_disks_the_lost_role_that_the_program_had_assigned(
    subscription: Subscription,
) -> None:
    principal = encrypted_disks(subscription)
    wanted = outside(SITE | OPERATED).one(ASSIGNMENT, "encryption-disks").inputs
    assert wanted["name"] == assignment_name((VOLUMES_KEY, KEY_USER, wanted["principalId"]))
    for level in Level:
        subscription.change(level)
        (role,) = roles_of(subscription, principal)
        assert role["name"] == assignment_name((VOLUMES_KEY, KEY_USER, principal))
        for key in ("scope", "roleDefinitionId", "principalType", "description"):
            assert role["properties"][key] == wanted[key]
        assert subscription.change(level) == []
        subscription.azure.call("DELETE", role["id"]).raise_for_status()


def test_the_disks_get_no_other_key_and_none_before_the_cluster_exists(
    subscription: Subscription,
) -> None:
    for old, new in (("volumes", "tde"), (SCOPE.vault_name, "acme-keys")):
        encrypted_disks(subscription, VOLUMES_URL.replace(old, new))
        assert subscription.change(Level.ALL) == []
    encrypted_disks(subscription)
    subscription.azure.seed(CLUSTER, {"properties": {"nodeResourceGroup": SCOPE.node_group}})
    subscription.azure.call("DELETE", CLUSTER).raise_for_status()
    assert subscription.change(Level.ALL) == []


@pytest.mark.parametrize("link", LINKS)
def test_the_preflight_and_the_error_name_the_key_for_a_linked_workspace(
    subscription: Subscription, link: str
) -> None:
    azure, client = subscription.azure, subscription.identities["operate"]["properties"]["clientId"]
    azure.seed(CLUSTER, body := {"properties": {link: LINKS[link]}})
    operator = azure.addresses.federated(client, azure.assertion(**OPERATOR))
    seen = subscription_of(parse(SITE | {"access": {"pipelines": True}}), operator)
    assert [each.remedy for each in check_workspaces(seen)] == [""]
    for id_, _ in assignments(subscription):
        if id_.startswith(WORKSPACE):
            azure.call("DELETE", id_).raise_for_status()
    [result] = check_workspaces(seen)
    assert "byoc:access.workspaces" in result.remedy
    assert result.remedy.lower().endswith(WORKSPACE.lower())
    refused = azure.call("PUT", CLUSTER, body, subscription.tokens()["operate"])
    assert "byoc:access.workspaces" in advice(refused.text)[-1]


def test_errors_say_what_to_do(subscription: Subscription) -> None:
    azure, client = subscription.azure, subscription.identities["operate"]["properties"]["clientId"]
    with pytest.raises(InvalidRequestError, match="kind: onboarding"):
        subscription.change(Level.ALL, SITE)
    with pytest.raises(OperationError, match="404") as missing:
        subscription.change(Level.NONE, SITE | {"name": "other"})
    assert "byoc:name" in missing.value.remedy
    operator = azure.addresses.federated(client, azure.assertion(**OPERATOR))
    with pytest.raises(OperationError, match="403") as refused:
        access_steps(parse(ONBOARDING), Level.NONE, operator)
    assert "owner" in refused.value.remedy
    azure.call("DELETE", subscription.identities["read"]["id"]).raise_for_status()
    with pytest.raises(OperationError, match="acme-read does not exist"):
        subscription.change(Level.ALL)
