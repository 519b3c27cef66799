"""What a deployment creates in Azure Resource Manager."""

import json

import pytest

from clickhouse_byoc.contract.separation import pool_accounts
from clickhouse_byoc.infra.azure.taking_down import config_for_removal
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.operation import OPERATION
from clickhouse_byoc.permissions.azure.deployment import ASSIGNED_INSIDE
from clickhouse_byoc.permissions.azure.roles import Role
from clickhouse_byoc.warehouses.manifests.replica import GRACE
from tests.components.azure.deployments import example, outside
from tests.engine import Registered, Run
from tests.engine_azure_outputs import CALLER, ISSUER, ONBOARDED
from tests.shapes.shapes import shape

ACCOUNT, CONTAINER = "azure:storage/account:Account", "azure:storage/container:Container"
ASSIGNMENT = "azure:authorization/assignment:Assignment"
CLUSTER = "azure:containerservice/kubernetesCluster:KubernetesCluster"
POOL = "azure:containerservice/kubernetesClusterNodePool:KubernetesClusterNodePool"
CREDENTIAL = "azure:armmsi/federatedIdentityCredential:FederatedIdentityCredential"
KEY, GROUP = "azure:keyvault/key:Key", "azure:core/resourceGroup:ResourceGroup"
PROVIDER = "pulumi:providers:azure"
CLIENT_IDS = {
    phase: f"{digit * 8}-0000-4000-8000-000000000000"
    for phase, digit in {"provision": "a", "operate": "b", "deprovision": "c", "read": "d"}.items()
}
OPERATED = {
    **shape("azure-own-vpc").document,
    "access": {"clientIds": CLIENT_IDS},
    "cluster": {"diskType": "Premium_LRS"},
}


def roles_of(seen: Run, identity: str) -> set[tuple[Role, str]]:
    """Each with the name of its scope."""
    return {
        (role_in(each), each.inputs["scope"].rpartition("/")[2])
        for each in seen.all(ASSIGNMENT)
        if each.inputs["principalId"].endswith(identity)
    }


def role_in(assignment: Registered) -> Role:
    return Role(assignment.inputs["roleDefinitionId"].rpartition("/")[2])


def needs(seen: Run, resource: Registered) -> set[str]:
    """Names of everything that is created before it, and deleted after it."""
    by_urn = {each.urn: each for each in seen.resources}
    direct = [by_urn[urn] for urn in resource.depends_on]
    return {each.name for each in direct}.union(*(needs(seen, each) for each in direct))


def test_the_cluster_waits_for_its_way_out_and_for_its_roles() -> None:
    seen = example("public")
    assert needs(seen, seen.one(CLUSTER)) >= {
        "network-nat",
        "network-nat-2",
        "cluster-cluster-subnets-nodes",
        "cluster-cluster-subnets-api",
        "cluster-cluster-node-identity-own",
        "cluster-node-registry-own",
    }
    subnets = seen.all("azure:network/subnet:Subnet")
    assert {each.inputs["defaultOutboundAccessEnabled"] for each in subnets} == {False}
    assert roles_of(seen, "-node") == {(Role.ACR_PULL, "acme")}


def test_a_new_nat_address_cannot_replace_the_cluster() -> None:
    """The engine would take the whole profile for unknown, with the subnet in it."""
    seen = example("public")
    allowed = seen.one(CLUSTER).inputs["apiServerAccessProfile"]["authorizedIpRanges"]
    assert allowed == ["203.0.113.0/24"]


def test_the_kubeconfig_of_a_private_cluster_has_a_name_that_peers_resolve() -> None:
    seen = example("peered")
    document = json.loads(seen.outputs["kubeconfig"])
    server = document["clusters"][0]["cluster"]["server"]
    assert seen.one(CLUSTER).inputs["privateClusterEnabled"] is True
    assert server == "https://azure-peered.hcp.westeurope.azmk8s.io:443"
    assert list(document["users"][0]["user"]) == ["exec"]
    assert "kubeconfig" not in seen.secret_outputs


def test_workload_pools_have_one_scale_set_in_each_zone() -> None:
    seen = example("public")
    pools = {each.inputs["name"]: each.inputs for each in seen.all(POOL)}
    sizes = {name: (p["zones"], p["minCount"], p["maxCount"]) for name, p in pools.items()}
    assert sizes == {
        **{f"workload{zone}": ([zone], 1, 3) for zone in "123"},
        **{f"large{zone}": ([zone], 0, 2) for zone in "123"},
    }
    assert pools["large1"]["nodeTaints"] == ["byoc.clickhouse.dev/pool=workload:NoSchedule"]
    assert seen.one(CLUSTER).inputs["defaultNodePool"]["zones"] == ["1", "2", "3"]


def test_a_drain_outlasts_the_grace_period_of_a_replica() -> None:
    minutes = example("public").all(POOL)[0].inputs["upgradeSettings"]["drainTimeoutInMinutes"]
    assert minutes * 60 > 2 * GRACE.total_seconds()


def test_only_a_named_version_upgrades_an_existing_cluster() -> None:
    assert "kubernetesVersion" in example("trial").one(CLUSTER).ignore_changes
    assert "kubernetesVersion" not in example("public").one(CLUSTER).ignore_changes


def test_guarded_data_outlives_the_stack_with_all_that_opens_it() -> None:
    seen = example("peered")
    for holder in (*seen.all(ACCOUNT), *seen.all(CONTAINER)):
        assert (holder.protect, holder.retain_on_delete) == (True, True)
        assert needs(seen, holder) >= {
            "group",
            "identities-keys",
            "encryption-vault",
            "encryption-buckets",
            "encryption-storage-keys-buckets",
        }
    features = json.loads(seen.one(PROVIDER).inputs["features"])
    assert features["resourceGroup"]["preventDeletionIfContainsResources"] is True


def test_disposable_data_is_deleted_with_the_stack() -> None:
    seen = example("trial")
    holders = (*seen.all(ACCOUNT), *seen.all(CONTAINER))
    assert len(holders) == 6 + 2 * len(pool_accounts(3))
    assert not any(each.protect or each.retain_on_delete for each in holders)
    assert not seen.all(KEY)


def test_keys_and_cluster_are_protected_until_the_deployment_is_deleted(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def protection(seen: Run) -> list[bool]:
        return [bool(each.protect) for each in (*seen.all(KEY), seen.one(CLUSTER))]

    assert protection(example("peered")) == [True] * 4
    monkeypatch.setenv(OPERATION, "destroy")
    assert protection(outside(shape("azure-peered").document)) == [False] * 4


def test_only_backups_and_metrics_expire() -> None:
    policies = example("public").all("azure:storage/managementPolicy:ManagementPolicy")
    actions = {each.name: each.inputs["rules"][0]["actions"]["baseBlob"] for each in policies}
    assert actions == {
        "storage-backup": {
            "deleteAfterDaysSinceModificationGreaterThan": 90,
            "tierToCoolAfterDaysSinceModificationGreaterThan": 14,
        },
        "storage-monitoring": {
            "deleteAfterDaysSinceModificationGreaterThan": 395,
            "tierToCoolAfterDaysSinceModificationGreaterThan": None,
        },
    }


def test_the_firewall_of_an_account_gets_single_addresses_without_a_prefix() -> None:
    rules = example("public").all(ACCOUNT)[0].inputs["networkRules"]
    assert (rules["defaultAction"], rules["ipRules"]) == ("Deny", ["203.0.113.7"])


def test_another_deployment_is_admitted_by_its_subnet() -> None:
    other = example("public").outputs["nodesSubnet"]
    seen = outside(shape("azure-trial").document | {"storage": {"allowedSubnets": [other]}})
    for account in seen.all(ACCOUNT):
        subnets = account.inputs["networkRules"]["virtualNetworkSubnetIds"]
        assert subnets == [seen.outputs["nodesSubnet"], other]


def test_a_deleted_container_can_be_restored_even_without_soft_delete() -> None:
    kept = example("trial").all(ACCOUNT)[0].inputs["blobProperties"]
    assert not kept.get("deleteRetentionPolicy")
    assert kept["containerDeleteRetentionPolicy"] == {"days": 7}


def test_servers_reach_only_their_own_containers() -> None:
    seen, blobs = example("peered"), Role.STORAGE_BLOB_DATA_CONTRIBUTOR
    own = seen.named("storage-data-payments").inputs["name"]
    own_backups = seen.named("storage-backup-payments").inputs["name"]
    shared, separate = roles_of(seen, "-server"), roles_of(seen, "-server-payments")
    signing = {(role, name) for role, name in shared if role is Role.STORAGE_BLOB_DELEGATOR}
    assert len(signing) == 2 and signing <= separate
    shared, separate = shared - signing, separate - signing
    assert shared == {(blobs, "data"), (blobs, "backup")}
    assert separate == {(blobs, own), (blobs, own_backups)}
    for account in pool_accounts(3):
        names = (
            seen.named(f"storage-{each}-{account}").inputs["name"] for each in ("data", "backup")
        )
        containers = {(blobs, name) for name in names}
        assert roles_of(seen, f"-server-{account}") - signing == containers
        separate |= containers
    assert roles_of(seen, "-controller") == {*shared, *separate, (Role.KEY_VAULT_READER, "tde")}
    data = {(role, name) for role, name in shared | separate if name.startswith("data")}
    assert roles_of(seen, "-collector") == data
    limited = {each.inputs["principalId"] for each in seen.all(ASSIGNMENT)
               if "condition" in each.inputs}  # fmt: skip
    assert limited == {"principal-of-azure-peered-collector"}


def test_all_servers_may_open_data_keys_through_a_second_identity() -> None:
    seen = example("peered")
    trusted = [c.inputs for c in seen.all(CREDENTIAL) if c.parent_name == "identity-tde"]
    assert {(each["issuer"], each["subject"].rpartition(":")[2]) for each in trusted} == {
        (ISSUER, "clickhouse-server"),
        (ISSUER, "warehouse-payments"),
        *((ISSUER, each) for each in pool_accounts(3)),
    }
    assert roles_of(seen, "-tde") == {(Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER, "tde")}


def test_the_caller_is_an_administrator_unless_others_are_listed() -> None:
    both = {Role.AKS_RBAC_CLUSTER_ADMIN, Role.KEY_VAULT_CRYPTO_OFFICER}
    assert {role for role, _ in roles_of(example("peered"), CALLER)} == both
    assert roles_of(example("public"), CALLER) == set()
    assert {role for role, _ in roles_of(example("public"), "444444444444")} == both


def test_disks_use_an_identity_of_the_onboarding_only_if_nobody_else_may_grant_their_key() -> None:
    disk_set = "azure:compute/diskEncryptionSet:DiskEncryptionSet"
    own, operated = example("own-vpc"), outside(OPERATED)
    assert own.one(disk_set).inputs["identity"] == {"type": "SystemAssigned"}
    assert roles_of(own, "-disks") == {(Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER, "volumes")}
    assert own.one(ASSIGNMENT, "encryption-disks").urn in own.one(CLUSTER).depends_on
    assert operated.one(disk_set).inputs["identity"]["identityIds"] == [ONBOARDED]


def test_records_are_relative_to_a_zone_in_any_subscription() -> None:
    document, other = shape("azure-peered").document, "99999999-9999-4999-8999-999999999999"
    zone = document["endpoints"]["dnsZone"].replace(document["subscription"], other)
    seen = outside({**document, "endpoints": {**document["endpoints"], "dnsZone": zone}})
    records = seen.all("azure:dns/aRecord:ARecord")
    assert {each.inputs["name"]: each.inputs["records"] for each in records} == {
        name: ["10.82.3.254"] for name in ("*.db", "*.private.db", "payments-private.db")
    }
    assert {each.provider_name for each in records} == {f"azure-{other}"}
    assert other in seen.named("identity-dns-dns-zone-zone").inputs["roleDefinitionId"]


def test_an_operator_assigns_only_what_it_may_and_creates_no_group() -> None:
    seen = outside(OPERATED)
    assignments = seen.all(ASSIGNMENT)
    assert not seen.all(GROUP)
    assert {role_in(each) for each in assignments} <= ASSIGNED_INSIDE
    assert {each.inputs["principalType"] for each in assignments} == {"ServicePrincipal"}
    for each in assignments:  # the identities of the onboarding have a fixed answer here
        scope = each.inputs["scope"]
        assert scope == ONBOARDED or "/resourceGroups/clickhouse-byoc-azure-own-vpc" in scope
    provider = seen.one(PROVIDER).inputs
    assert (provider["clientId"], provider["useCli"]) == (CLIENT_IDS["provision"], "false")
    assert CLIENT_IDS["provision"] in seen.outputs["kubeconfig"]


def test_a_deployment_is_deleted_with_the_identity_for_that() -> None:
    config = parse(OPERATED)
    assert isinstance(config, AzureStackConfig)
    assert config_for_removal(config).access.client_id == CLIENT_IDS["deprovision"]


def test_keys_and_records_get_none_of_the_owners_tags() -> None:
    seen = outside(shape("azure-public").document | {"tags": {"Cost Center": "1"}})
    ours = {"clickhouse-byoc", "clickhouse-byoc-deployment"}
    for type_ in (KEY, "azure:dns/aRecord:ARecord"):
        assert {tag for each in seen.all(type_) for tag in each.inputs["tags"]} == ours
    assert seen.one(CLUSTER).inputs["tags"].keys() == {*ours, "Cost Center"}
