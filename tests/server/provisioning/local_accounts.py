"""A customer's account on each local cloud, which enforces what its owner has granted."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import httpx2

from clickhouse_byoc.infra.access.values import Level
from clickhouse_byoc.infra.accounts import access_listing_of, access_steps_of
from clickhouse_byoc.infra.azure.access.onboarding_settings import desired_access
from clickhouse_byoc.infra.gcp.access.onboarding_settings import plan_access
from clickhouse_byoc.infra.gcp.google import google_in
from clickhouse_byoc.local.azure.environment import SUBSCRIPTION, TENANT
from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from clickhouse_byoc.permissions.azure.onboarding.plan import access_plan
from clickhouse_byoc.permissions.gcp.onboarding.plan import APIS
from clickhouse_byoc.server.provisioning.projects import config_of
from clickhouse_byoc.server.settings import OperatorToken
from tests.access_proof.record import operator_session
from tests.infra.azure.onboarding import OPERATOR as TOKEN
from tests.local.aws.cloud import CUSTOMER, OPERATOR, REGION, Key, LocalAws, started_local_aws
from tests.local.aws.iam.control import control
from tests.local.azure.server import RunningAzure, started_local_azure
from tests.local.gcp.server import ADDRESS, started_local_gcp
from tests.server.conftest import Api
from tests.server.identity.holders import result

WORKER = "tests.server.provisioning.layers_only_worker"


@dataclass(frozen=True, kw_only=True)
class LocalAccount:
    cloud: str
    emulator: Any
    site: dict[str, str]
    """The fields of a request that name the account and its region."""
    owner: Mapping[str, str]
    operator: Mapping[str, str]
    """The environments with their credentials."""
    settings: dict[str, Any]
    """The control plane's settings that name it in a template."""
    create_access: Callable[[Any], dict[str, str]]
    """Takes the owner's stack, and returns the fields that a request then needs."""

    def onboard(self, api: Api, **fields: str) -> dict[str, str]:
        """Returns the request for an infrastructure."""
        return self.site | fields | self.create_access(owners_stack(api, self.site | fields))

    def grant(self, api: Api, level: Level) -> None:
        change_access(owners_stack(api, self.site), level, self.owner)


def owners_stack(api: Api, site: dict[str, str]) -> Any:
    path = f"{api.organization}/byocInfrastructure/onboardingTemplate"
    return config_of(json.dumps(result(api.client.post(path, json=site | {"tool": "byoc"}))))


def change_access(config: Any, level: Level, owner: Mapping[str, str]) -> None:
    for step in access_steps_of(config.cloud).access_steps(config, level, owner):
        step.make()


@contextmanager
def on_aws(folder: Path) -> Iterator[LocalAccount]:
    with started_local_aws(folder) as aws:
        roles = ["arn:aws:iam::*:role/ClickHouseManagementRole*"]
        control(aws, "enforcement", "PUT", {"principals": roles, "refuse": True})
        yield LocalAccount(
            cloud="aws",
            emulator=aws,
            site={"regionId": REGION, "accountId": CUSTOMER},
            owner=aws_variables(aws, aws.user_key("owner")),
            operator=aws_variables(aws, operator_session(aws)),
            settings={"defaults": {"access": {"operatorAccount": OPERATOR}}},
            create_access=partial(create_roles, aws),
        )


def aws_variables(aws: LocalAws, key: Key) -> dict[str, str]:
    return {
        "AWS_ENDPOINT_URL": aws.url,
        "AWS_ACCESS_KEY_ID": key.id,
        "AWS_SECRET_ACCESS_KEY": key.secret,
        "AWS_SESSION_TOKEN": key.token or "",
        "AWS_EC2_METADATA_DISABLED": "true",
    }


def create_roles(aws: LocalAws, config: Any) -> dict[str, str]:
    """Applies the template for CloudFormation. IAM refuses a name that is taken."""
    iam, arns = aws.client("iam", account=config.account), {}
    template = access_listing_of("aws").onboarding_template(config, "cloudformation")
    for id_, resource in template["Resources"].items():
        given = resource["Properties"]
        if name := given.get("ManagedPolicyName"):
            text = json.dumps(given["PolicyDocument"], separators=(",", ":"))
            arns[id_] = iam.create_policy(PolicyName=name, PolicyDocument=text)["Policy"]["Arn"]
            continue
        iam.create_role(
            RoleName=given["RoleName"],
            AssumeRolePolicyDocument=json.dumps(given["AssumeRolePolicyDocument"]),
            PermissionsBoundary=arns[given["PermissionsBoundary"]["Ref"]],
        )
        for policy in given["ManagedPolicyArns"]:
            iam.attach_role_policy(RoleName=given["RoleName"], PolicyArn=arns[policy["Ref"]])
    return {}


@contextmanager
def on_gcp(folder: Path) -> Iterator[LocalAccount]:
    nobody = f"--gke-dns-endpoint={ADDRESS}:1"  # no cluster answers, and no other host is asked
    with started_local_gcp(folder, nobody) as gcp:
        enforced = {"principals": ["serviceAccount:*"]}
        httpx2.put(
            f"{gcp.url}/local/enforcement", json=enforced, trust_env=False
        ).raise_for_status()
        variables = environment(gcp.url, DEFAULT_PROJECT, "europe-west4")
        yield LocalAccount(
            cloud="gcp",
            emulator=gcp,
            site={"regionId": "europe-west4", "accountId": DEFAULT_PROJECT},
            owner=variables,
            operator=variables,
            settings={"operators": ("user:deployer@operator.example",)},
            create_access=partial(create_service_accounts, variables),
        )


def create_service_accounts(owner: Mapping[str, str], config: Any) -> dict[str, str]:
    google, project = google_in(owner), f"projects/{config.project}"
    for api in APIS:
        google.post("serviceusage", f"{project}/services/{api}:enable", {})
    policy = dict(google.post("cloudresourcemanager", f"{project}:getIamPolicy", {}), version=3)
    for account in plan_access(config):
        body = {
            "accountId": account.id,
            "serviceAccount": {"description": account.description or ""},
        }
        email = google.post("iam", f"{project}/serviceAccounts", body)["email"]
        for role in account.roles:
            content = {"roleId": role.id, "role": {"includedPermissions": role.permissions}}
            name = google.post("iam", f"{project}/roles", content)["name"]
            condition = {"condition": role.condition.document} if role.condition else {}
            binding = {"role": name, "members": [f"serviceAccount:{email}"], **condition}
            policy.setdefault("bindings", []).append(binding)
    google.post("cloudresourcemanager", f"{project}:setIamPolicy", {"policy": policy})
    return {}


@contextmanager
def on_azure(folder: Path) -> Iterator[LocalAccount]:
    with started_local_azure(folder) as azure:
        (folder / "token").write_text(azure.assertion(**TOKEN))
        yield LocalAccount(
            cloud="azure",
            emulator=azure,
            site={"regionId": "eastus2", "accountId": SUBSCRIPTION, "tenantId": TENANT},
            owner=azure.addresses.owner(),
            operator=azure.addresses.endpoints(),
            settings={"oidc": OperatorToken(**TOKEN, token_file=folder / "token")},
            create_access=partial(create_identities, azure),
        )


def create_identities(azure: RunningAzure, config: Any) -> dict[str, str]:
    """Creates groups, identities and roles; `byoc access restore` adds the rest."""
    plan, here, client_ids = access_plan(desired_access(config)), {"location": config.region}, {}
    for each in plan.identities:
        group = azure.put(f"{plan.scope.subscription_id}/resourceGroups/{each.group}", here)["id"]
        identities = f"{group}/providers/Microsoft.ManagedIdentity/userAssignedIdentities"
        name = plan.scope.identity_name(each.suffix)
        identity = azure.put(f"{identities}/{name}", here | {"tags": dict(each.tags)})
        client_ids[each.suffix] = identity["properties"]["clientId"]
    for role in plan.roles:
        properties = {
            "roleName": role.name,
            "assignableScopes": role.assignable_scopes,
            "permissions": [{"actions": role.actions, "dataActions": role.data_actions}],
        }
        definitions = f"{plan.scope.group_id}/providers/Microsoft.Authorization/roleDefinitions"
        azure.put(f"{definitions}/{role.id}", {"properties": properties})
    change_access(config, Level.ALL, azure.addresses.owner())
    return {"servicePrincipalClientId": client_ids["provision"]}


ACCOUNTS = {"aws": on_aws, "gcp": on_gcp, "azure": on_azure}
