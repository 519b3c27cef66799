"""Service accounts, roles, policies and identity pools, by Google's official client."""

from __future__ import annotations

from dataclasses import replace

import pytest

from clickhouse_byoc.local.gcp.access.members import NOT_PERMITTED
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.metadata.identity import PodAccount, Project, member_of
from clickhouse_byoc.local.gcp.projects import number_of
from tests.local.gcp.clients import PROJECT, client, refusal

PARENT = f"projects/{PROJECT}"


def new_account(cloud: Cloud, id_: str = "clickhouse") -> str:
    accounts = client(cloud, "iam").projects().serviceAccounts()
    made = accounts.create(name=PARENT, body={"accountId": id_}).execute()
    return f"serviceAccount:{made['email']}"


def test_service_accounts(cloud: Cloud) -> None:
    accounts = client(cloud, "iam").projects().serviceAccounts()
    member = new_account(cloud)
    name = f"{PARENT}/serviceAccounts/{member.partition(':')[2]}"
    again = accounts.create(name=PARENT, body={"accountId": "clickhouse"})
    assert refusal(again)[0] == 409
    assert refusal(accounts.create(name=PARENT, body={"accountId": "ch"}))[0] == 400
    body = {"serviceAccount": {"displayName": "Servers"}, "updateMask": "display_name"}
    accounts.patch(name=name, body=body).execute()
    found = accounts.get(name=name.replace(PROJECT, "-", 1)).execute()
    assert found["displayName"] == "Servers"
    accounts.delete(name=name).execute()
    assert refusal(accounts.get(name=name)) == (404, "Unknown service account")


def test_a_stale_policy_is_refused(cloud: Cloud) -> None:
    projects = client(cloud, "cloudresourcemanager").projects()
    member = new_account(cloud)
    first = projects.getIamPolicy(resource=PROJECT, body={}).execute()
    binding = {"role": "roles/logging.logWriter", "members": [member]}
    new = first | {"bindings": [*first["bindings"], binding]}
    changed = projects.setIamPolicy(resource=PROJECT, body={"policy": new}).execute()
    assert binding in changed["bindings"]
    status, message = refusal(projects.setIamPolicy(resource=PROJECT, body={"policy": new}))
    assert (status, "concurrent policy changes" in message) == (409, True)


WRONG_BINDINGS = {
    "a role with a typing error": {"role": "roles/storage.objectUsr"},
    "a custom role that does not exist": {"role": f"{PARENT}/roles/none"},
    "an account that does not exist": {
        "members": [f"serviceAccount:none@{PROJECT}.iam.gserviceaccount.com"]
    },
    "a pod before the first cluster": {
        "members": [f"serviceAccount:{PROJECT}.svc.id.goog[clickhouse/server]"]
    },
    "no member": {"members": ["clickhouse"]},
    "a condition that is none": {
        "condition": {"title": "t", "expression": "resource.name.beginsWith('a')"}
    },
}


@pytest.mark.parametrize("wrong", WRONG_BINDINGS.values(), ids=WRONG_BINDINGS.keys())
def test_wrong_bindings(cloud: Cloud, wrong: dict[str, object]) -> None:
    projects = client(cloud, "cloudresourcemanager").projects()
    binding = {"role": "roles/storage.objectUser", "members": ["user:a@example.com"], **wrong}
    body = {"policy": {"version": 3, "bindings": [binding]}}
    assert refusal(projects.setIamPolicy(resource=PROJECT, body=body))[0] == 400


def test_custom_roles_keep_their_ids_after_deletion(cloud: Cloud) -> None:
    roles = client(cloud, "iam").projects().roles()
    wanted = {"title": "Reader", "stage": "GA", "includedPermissions": ["storage.buckets.get"]}
    body = {"roleId": "reader", "role": wanted}
    name = roles.create(parent=PARENT, body=body).execute()["name"]
    wrong = {"roleId": "wrong", "role": {"includedPermissions": ["storage.buckets.gett"]}}
    assert refusal(roles.create(parent=PARENT, body=wrong))[0] == 400
    roles.delete(name=name).execute()
    assert roles.get(name=name).execute()["deleted"]
    assert refusal(roles.create(parent=PARENT, body=body))[0] == 400
    assert "deleted" not in roles.undelete(name=name, body={}).execute()


def test_identity_pools(cloud: Cloud) -> None:
    pools = client(cloud, "iam").projects().locations().workloadIdentityPools()
    parent = f"{PARENT}/locations/global"
    made = pools.create(parent=parent, workloadIdentityPoolId="github", body={}).execute()
    assert made["done"]
    assert made["response"]["name"].startswith(f"projects/{number_of(PROJECT)}/")
    provider = {
        "attributeMapping": {"google.subject": "assertion.sub"},
        "oidc": {"issuerUri": "https://token.actions.githubusercontent.com"},
    }
    providers = pools.providers()
    given = {"parent": f"{parent}/workloadIdentityPools/github"}
    id_ = {"workloadIdentityPoolProviderId": "github"}
    assert refusal(providers.create(**given, **id_, body={"oidc": provider["oidc"]}))[0] == 400
    assert providers.create(**given, **id_, body=provider).execute()["done"]


def test_an_etag_may_be_in_url_safe_base64(cloud: Cloud) -> None:
    projects = client(cloud, "cloudresourcemanager").projects()
    cloud.store.entries[f"cloudresourcemanager/{PARENT}:policy"].document["etag"] = "Bw+/"
    projects.setIamPolicy(resource=PROJECT, body={"policy": {"etag": "Bw-_"}}).execute()


def test_enforcement(cloud: Cloud) -> None:
    """A role gives what it says, where its condition holds, and nothing besides."""
    member = new_account(cloud, "provisioner")
    projects = client(cloud, "cloudresourcemanager").projects()
    grants = "api.getAttribute('iam.googleapis.com/modifiedGrantsByRole', [])"
    condition = {
        "title": "only logs",
        "expression": f"{grants}.hasOnly(['roles/logging.logWriter'])",
    }
    policy = projects.getIamPolicy(resource=PROJECT, body={}).execute()
    policy["bindings"] += [
        {"role": "roles/compute.networkAdmin", "members": [member]},
        {
            "role": "roles/resourcemanager.projectIamAdmin",
            "members": [member],
            "condition": condition,
        },
    ]
    policy["version"] = 3
    projects.setIamPolicy(resource=PROJECT, body={"policy": policy}).execute()
    cloud.gate.principals = ("serviceAccount:*",)
    networks = client(cloud, "compute", member).networks()
    body = {"name": "vpc", "autoCreateSubnetworks": False}
    networks.insert(project=PROJECT, body=body).execute()
    accounts = client(cloud, "iam", member).projects().serviceAccounts()
    status, message = refusal(accounts.create(name=PARENT, body={"accountId": "another"}))
    assert (status, "iam.serviceAccounts.create" in message) == (403, True)

    mine = client(cloud, "cloudresourcemanager", member).projects()
    for role, allowed in (("roles/logging.logWriter", True), ("roles/owner", False)):
        policy = projects.getIamPolicy(resource=PROJECT, body={}).execute()
        policy["bindings"].append({"role": role, "members": [member]})
        request = mine.setIamPolicy(resource=PROJECT, body={"policy": policy})
        if allowed:
            request.execute()
        else:
            assert refusal(request)[0] == 403
    assert cloud.gate.trace[-1].missing == ("resourcemanager.projects.setIamPolicy",)
    used = {permission for call in cloud.gate.trace for permission, _ in call.permissions}
    assert "compute.networks.create" in used


def test_impersonation(cloud: Cloud) -> None:
    member = new_account(cloud)
    name = f"projects/-/serviceAccounts/{member.partition(':')[2]}"
    tokens = client(cloud, "iamcredentials").projects().serviceAccounts()
    body = {"scope": ["https://www.googleapis.com/auth/cloud-platform"]}
    assert tokens.generateAccessToken(name=name, body=body).execute()["accessToken"]


def test_a_pod_gets_a_token_by_a_grant_to_its_short_name(cloud):
    accounts = client(cloud, "iam").projects().serviceAccounts()
    name = accounts.create(name=f"projects/{PROJECT}", body={"accountId": "writer"}).execute()[
        "name"
    ]
    granted = f"serviceAccount:{PROJECT}.svc.id.goog[system/exporter]"
    policy = {"bindings": [{"role": "roles/iam.workloadIdentityUser", "members": [granted]}]}
    cloud.store.add(f"iam/{name}:policy", "policies", policy)  # the API needs a cluster first
    cloud.gate.principals = ("principal:*",)

    def token_for(pod):
        member = member_of(
            PodAccount(namespace="system", name=pod), Project(id=PROJECT, number="1"), {}
        )
        tokens = client(cloud, "iamcredentials", member).projects().serviceAccounts()
        return tokens.generateAccessToken(name=name, body={"scope": ["cloud-platform"]})

    assert token_for("exporter").execute()["accessToken"]
    assert refusal(token_for("other"))[0] == 403


def test_cloud_dns_refuses_an_administrator_who_may_grant_only_named_roles(cloud: Cloud) -> None:
    member, role = new_account(cloud, "provisioner"), "roles/dns.admin"
    zone = {"name": "db", "dnsName": "db.example.com.", "description": "db"}
    client(cloud, "dns").managedZones().create(project=PROJECT, body=zone).execute()
    custom = {"roleId": "zones", "role": {"includedPermissions": ["dns.managedZones.setIamPolicy"]}}
    made = client(cloud, "iam").projects().roles().create(parent=PARENT, body=custom).execute()
    only = f"api.getAttribute('iam.googleapis.com/modifiedGrantsByRole', []).hasOnly(['{role}'])"
    binding = {"role": made["name"], "members": [member]}
    cloud.gate.principals = ("serviceAccount:*",)
    grant = {"policy": {"bindings": [{"role": role, "members": [member]}]}}
    zones = client(cloud, "dns", member).managedZones()
    request = zones.setIamPolicy(resource=f"{PARENT}/managedZones/db", body=grant)

    def hold(binding: dict) -> None:
        policy = {"policy": {"version": 3, "bindings": [binding]}}
        projects = client(cloud, "cloudresourcemanager").projects()
        projects.setIamPolicy(resource=PROJECT, body=policy).execute()

    hold(binding | {"condition": {"title": "only DNS", "expression": only}})
    assert refusal(request)[0] == 403
    hold(binding)
    assert request.execute()["bindings"] == grant["policy"]["bindings"]


@pytest.mark.parametrize(
    ("member", "admitted"),
    [("user:a@example.com", True), ("group:a@operator.example", False), ("allUsers", False)],
)
def test_an_organization_can_restrict_members_by_domain(
    cloud: Cloud, member: str, admitted: bool
) -> None:
    cloud.settings = replace(cloud.settings, member_domains=("example.com",))
    projects = client(cloud, "cloudresourcemanager").projects()
    body = {"policy": {"bindings": [{"role": "roles/viewer", "members": [member]}]}}
    request = projects.setIamPolicy(resource=PROJECT, body=body)
    if admitted:
        assert request.execute()["bindings"] == body["policy"]["bindings"]
    else:
        assert refusal(request) == (400, NOT_PERMITTED)
