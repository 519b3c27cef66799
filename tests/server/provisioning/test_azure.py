"""Infrastructures on Azure, as the API plans them, and whose identities it may use for that."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.accounts import stack_form_of
from clickhouse_byoc.server.provisioning.infrastructures import facts_of
from clickhouse_byoc.server.provisioning.new_infrastructure import (
    NewInfrastructure,
    onboarding_template,
    planned_stack_file,
)
from clickhouse_byoc.server.provisioning.projects import Projects
from clickhouse_byoc.server.provisioning.stack_file import Changes, changed_stack_file
from tests.server.conftest import Api, no_cluster
from tests.server.identity.holders import result
from tests.server.provisioning.fake_account import OPERATOR, FakeAccount, fake_account
from tests.server.provisioning.fake_subscription import (
    CLIENT_IDS,
    NETWORK,
    SUBSCRIPTION,
    TENANT,
)

OTHER_ID = "99999999-9999-4999-8999-999999999999"
SITE = {"regionId": "westeurope", "accountId": SUBSCRIPTION, "tenantId": TENANT}
REQUEST = SITE | {"servicePrincipalClientId": CLIENT_IDS["provision"], "tags": {"team": "data"}}
OWN = {"vpcId": NETWORK, "privateSubnetIds": ["nodes", "api"]}
ASKED = NewInfrastructure(region="westeurope", account=SUBSCRIPTION, tenant=TENANT)


@pytest.fixture
def account(
    tmp_path: Path, empty_database: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[FakeAccount]:
    yield from fake_account(tmp_path, empty_database, no_cluster, monkeypatch)


@pytest.fixture
def api(account: FakeAccount) -> Api:
    return account.api


def post(api: Api, body: dict[str, Any], action: str = "") -> Any:
    return api.client.post(f"{api.organization}/byocInfrastructure{action}", json=body)


def details(api: Api, body: dict[str, Any]) -> Any:
    path = f"{api.organization}/byocInfrastructure/{result(post(api, body))['id']}"
    return result(api.client.get(path))


def test_one_client_id_gives_the_identities_of_all_phases(api: Api, account: FakeAccount) -> None:
    found = details(api, REQUEST | {"vpcCidrRange": "10.7.0.0/16"})
    assert (found["cloudProvider"], found["vpcCidrRange"]) == ("azure", "10.7.0.0/16")
    config = yaml.safe_load(account.checked_stack)["config"]
    assert config["byoc:access"] == {"clientIds": CLIENT_IDS}
    assert (config["byoc:tenant"], config["byoc:tags"]) == (TENANT, {"team": "data"})


def test_an_own_network_gives_its_ranges(api: Api, account: FakeAccount) -> None:
    found = details(api, REQUEST | OWN)
    assert (found["isByoVpc"], found["byoVpcId"]) == (True, NETWORK)
    assert yaml.safe_load(account.checked_stack)["config"]["byoc:network"]["cidr"] == "10.62.0.0/22"


def test_a_subscription_gets_one_deployment_however_it_is_spelled(api: Api) -> None:
    details(api, REQUEST)
    again = post(api, REQUEST | {"regionId": "eastus2", "accountId": SUBSCRIPTION.upper()})
    assert again.status_code == 409


FOREIGN: dict[str, dict[str, Any]] = {
    "onboarded for another organization": {"organization": OTHER_ID},
    "onboarded without a tag": {"organization": None},
    "an identity from elsewhere that may read the group": {
        "client_ids": CLIENT_IDS | {"provision": OTHER_ID}
    },
    "an identity that may not read the group": {"status": 403},
    "no group": {"status": 404},
}


@pytest.mark.parametrize("state", FOREIGN.values(), ids=FOREIGN.keys())
def test_identities_of_others_are_used_for_nothing_but_the_proof(
    api: Api, account: FakeAccount, state: dict[str, Any]
) -> None:
    vars(account.subscription).update(state)
    refused = post(api, REQUEST | OWN)
    assert refused.status_code == 400
    assert "created for this organization" in refused.json()["error"]
    assert OTHER_ID not in refused.text
    found = result(post(api, REQUEST | OWN, "/validate"))
    assert [(each["name"], each["allowed"]) for each in found["checks"]] == [
        ("Access for this organization", False)
    ]
    assert {path.rpartition("/")[2] for path in account.subscription.asked} == {
        "userAssignedIdentities"
    }
    assert not hasattr(account, "checked_stack")


def test_another_error_of_azure_is_passed_on(api: Api, account: FakeAccount) -> None:
    account.subscription.status = 400
    [check] = result(post(api, REQUEST, "/validate"))["checks"]
    assert "The identity cannot be used: 400" in check["reason"]


WRONG = {
    "no tenant": ({"tenantId": None}, "tenantId: is required"),
    "no client ID": ({"servicePrincipalClientId": None}, "servicePrincipalClientId: is required"),
    "a tenant's name": ({"tenantId": "acme.example"}, "tenantId: 'acme.example' is not a valid"),
    "a subscription's name": ({"accountId": "Production"}, "accountId: 'Production' is not"),
    "a network's name": (OWN | {"vpcId": "hub"}, "vpcId: 'hub' is not the resource ID"),
    "a network elsewhere": (OWN | {"vpcId": NETWORK.replace(SUBSCRIPTION, OTHER_ID)}, "vpcId: "),
    "a subnet's range": (OWN | {"privateSubnetIds": ["nodes", "10.0.0.0/28?"]}, "privateSubnetIds"),
    "an external ID": ({"externalId": OTHER_ID}, "externalId does not apply"),
    "zones": ({"availabilityZoneSuffixes": ["a"]}, "availabilityZoneSuffixes does not apply"),
}


@pytest.mark.parametrize(("fields", "said"), WRONG.values(), ids=WRONG.keys())
def test_a_wrong_value_is_named_before_azure_is_asked(
    api: Api, account: FakeAccount, fields: dict[str, Any], said: str
) -> None:
    answer = post(api, REQUEST | fields)
    assert (answer.status_code, account.subscription.asked) == (400, [])
    assert said in answer.json()["error"]


def test_the_template_trusts_the_operator_and_names_the_organization(api: Api) -> None:
    body = SITE | OWN | {"tool": "terraform", "tags": {"team": "data"}}
    template = result(post(api, body, "/onboardingTemplate"))
    resources = template["resource"]
    tags = resources["azurerm_user_assigned_identity"]["provision"]["tags"]
    organization = api.organization.rpartition("/")[2]
    assert tags.items() >= {"byoc-external-id": organization, "team": "data"}.items()
    assert OPERATOR.oidc is not None
    assert OPERATOR.oidc.subject in json.dumps(resources["azurerm_federated_identity_credential"])
    assert f"{NETWORK}/subnets/api" in json.dumps(resources["azurerm_role_assignment"])
    assert {"tenant_id", "service_principal_client_id"} <= template["output"].keys()


def projects_with(api: Api, **provisioning: Any) -> Projects:
    changed = OPERATOR.model_copy(update=provisioning)
    return Projects(settings=api.plane.settings.model_copy(update={"provisioning": changed}))


def test_without_a_token_the_server_uses_its_own_credentials(api: Api) -> None:
    projects = projects_with(api, oidc=None)
    assert "clientIds" not in planned_stack_file(ASKED, projects)
    with pytest.raises(InvalidRequestError, match="uses its own credentials"):
        planned_stack_file(replace(ASKED, client_id=CLIENT_IDS["provision"]), projects)
    with pytest.raises(InvalidRequestError, match=r"provisioning\.oidc"):
        onboarding_template(ASKED, "terraform", projects.settings.provisioning)


def test_runs_sign_in_with_the_token_file(api: Api) -> None:
    environment = projects_with(api).new_environment()
    assert environment["ARM_OIDC_TOKEN_FILE_PATH"] == "/var/run/secrets/azure/token"


def test_defaults_of_the_onboarding_reach_only_the_template(api: Api) -> None:
    registry = NETWORK.replace("Network/virtualNetworks/hub", "ContainerRegistry/registries/images")
    access = {"registry": registry, "phase": "provision"}
    projects = projects_with(api, cloud_defaults={"azure": {"access": access}})
    template = onboarding_template(ASKED, "terraform", projects.settings.provisioning)
    assert registry in json.dumps(template)
    text = planned_stack_file(
        ASKED, projects_with(api, oidc=None, cloud_defaults={"azure": {"access": access}})
    )
    assert yaml.safe_load(text)["config"]["byoc:access"] == {"phase": "provision"}


def test_private_link_is_for_the_own_subscription(api: Api) -> None:
    endpoints = {"domain": "clickhouse.example.com", "tlsSecret": "certificate"}
    projects = projects_with(api, oidc=None, cloud_defaults={"azure": {"endpoints": endpoints}})
    text, form = planned_stack_file(ASKED, projects), stack_form_of("azure").FORM
    on = changed_stack_file(text, Changes(private_link=True), {}, form)
    offered = yaml.safe_load(on)["config"]["byoc:endpoints"]["privateLink"]
    assert offered["allowedSubscriptions"] == [SUBSCRIPTION]
    assert facts_of(on).private_link_domain == "privatelink.clickhouse.example.com"
