"""The onboarding stack on Azure, and what `byoc access` says about it."""

import json
import re
from typing import Any

import pytest
from pydantic.alias_generators import to_camel

from clickhouse_byoc.common.folders import CODE
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.access.versions import is_row, read_rows
from clickhouse_byoc.infra.azure import support
from clickhouse_byoc.infra.azure.access.listing import onboarding_template, operator_access
from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.infra.config.stack import Cloud
from clickhouse_byoc.local.plugins.terraform.azure import has_login
from clickhouse_byoc.operations.deployments import engine
from clickhouse_byoc.permissions.azure.operator import OPERATOR_ROWS
from tests.engine import run
from tests.engine_azure_outputs import LOOKUPS
from tests.infra.azure.onboarding import (
    ONBOARDING,
    OPERATOR,
    PEER,
    SHARED,
    SITE,
    SUBNET,
    TENANT,
    ZONE,
)
from tests.infra.config.documents import Document, changed


def access(key: str, value: Any, base: Document = ONBOARDING) -> Document:
    return base | {"access": base.get("access", {}) | {key: value}}


def operator(**fields: str) -> Document:
    return access("operators", [OPERATOR | fields])


PEERED = SITE | {
    "peering": [{"name": "apps", "network": PEER, "cidrs": ["192.168.0.0/20"], "bothSides": True}]
}
PHASES = ("provision", "operate", "deprovision")
MANY = [OPERATOR | {"subject": f"operator-{number}"} for number in range(21)]
PROBLEMS = {
    "nobody": (SITE | {"kind": "onboarding"}, "access.operators", "List issuer and subject"),
    "pattern": (operator(subject="repo:acme/*"), "subject", "patterns are not allowed"),
    "host alone": (operator(issuer="oidc.example.com"), "issuer", "an https URL"),
    "Entra ID": (
        operator(issuer=f"https://login.microsoftonline.com/{TENANT}/v2.0"),
        "issuer",
        "not one of Entra ID itself",
    ),
    "too many": (access("operators", MANY), "access.operators", "20"),
    "twice": (access("readers", [OPERATOR] * 2), "access.readers", "is listed twice"),
    "far subnet": (
        access("subnets", [SUBNET.replace("22222222-", "33333333-")]),
        "access.subnets",
        "is in another subscription",
    ),
    "no network": (
        access("networkWrite", False, access("subnets", [])),
        "access.networkWrite",
        "List your subnets",
    ),
    "phase of an onboarding": (access("phase", "operate"), "access.phase", "deployment's stack"),
    "no reader": (
        access("phase", "read", access("clientIds", dict.fromkeys(PHASES, TENANT), SITE)),
        "access.phase",
        "Set access.clientIds.read",
    ),
    "zone of a deployment": (access("dnsZone", ZONE, SITE), "access.dnsZone", "kind: onboarding"),
    "peering of the owner": (access("pipelines", True, PEERED), "bothSides", "other side yourself"),
    "container by name": (
        changed("pipelines.stateContainer", "acmestate.stacks", ONBOARDING),
        "pipelines.stateContainer",
        "Use the form /subscriptions/",
    ),
}


@pytest.mark.parametrize(("document", "field", "said"), PROBLEMS.values(), ids=PROBLEMS.keys())
def test_a_bad_field_is_named_with_what_would_be_right(
    document: Document, field: str, said: str
) -> None:
    with pytest.raises(ConfigError) as refused:
        parse(document)
    [problem] = refused.value.problems
    assert field in problem.field
    assert said in str(problem)


def test_pipelines_need_no_operator_and_twenty_operators_fit() -> None:
    assert parse(access("operators", []))
    assert parse(access("operators", MANY[:20]))


def test_show_lists_what_is_granted_with_its_resource_and_condition() -> None:
    whole = operator_access(parse(ONBOARDING))
    assert {each.action for each in whole.permissions} == {row.title for row in OPERATOR_ROWS}
    assert {SUBNET, ZONE, PEER} < {each.resource for each in whole.permissions}
    assert {each.action for each in whole.permissions if each.conditions} == {
        f"Microsoft.Authorization/roleAssignments/{verb}" for verb in ("write", "delete")
    }
    assert json.loads(json.dumps(whole.policies))["roles"]["acme-read"]["trusts"] == [OPERATOR]
    shrunk = operator_access(parse(access("granted", "operate")))
    assert {each.phases for each in shrunk.permissions} == {("operate",)}
    assert "acme-provision" not in {role.name for role in shrunk.roles}


def test_diff_reads_the_rows_of_the_operator_and_of_the_deployment() -> None:
    rows = read_rows(CODE, Cloud.AZURE)
    assert all(map(is_row, rows))
    assert sum(row["role"] == "operator" for row in rows) == len(OPERATOR_ROWS)
    assert "STORAGE_BLOB_DATA_CONTRIBUTOR" in {r["action"] for r in rows if r["role"] == "server"}


def test_only_an_onboarding_stack_has_a_template_and_only_for_terraform() -> None:
    with pytest.raises(InvalidRequestError, match="kind: onboarding"):
        onboarding_template(parse(SITE), "terraform")
    with pytest.raises(InvalidRequestError, match="use terraform"):
        onboarding_template(parse(ONBOARDING), "gcloud")


TYPES = {
    "azurerm_resource_group": "core/resourceGroup:ResourceGroup",
    "azurerm_user_assigned_identity": "authorization/userAssignedIdentity:UserAssignedIdentity",
    "azurerm_federated_identity_credential": (
        "armmsi/federatedIdentityCredential:FederatedIdentityCredential"
    ),
    "azurerm_role_definition": "authorization/roleDefinition:RoleDefinition",
    "azurerm_role_assignment": "authorization/assignment:Assignment",
}
IDENTITIES = "providers/Microsoft.ManagedIdentity/userAssignedIdentities"
OPTIONS = ("depends_on", "lifecycle")
REFERENCES = {
    r"resource_group\.([\w-]+)\.name": r"\1",
    r"user_assigned_identity\.([\w-]+)\.(principal|client)_id": r"\2-of-acme-\1",
    r"user_assigned_identity\.([\w-]+)\.id": (
        rf"/subscriptions/{SITE['subscription']}/resourceGroups/clickhouse-byoc-acme-access"
        rf"/{IDENTITIES}/acme-\1"
    ),
}
"""Terraform's references, and what the mocks answer for them."""


def in_pulumis_form(resource: Document) -> Document:
    inputs = {to_camel(key): value for key, value in resource.items() if key not in OPTIONS}
    if block := inputs.get("permissions"):
        inputs["permissions"] = [{to_camel(key): value for key, value in block.items()}]
    if "audience" in inputs:
        [inputs["audience"]] = inputs["audience"]
    return inputs


def test_the_stack_creates_and_exports_what_the_template_does() -> None:
    config = parse(ONBOARDING)
    text = json.dumps(onboarding_template(config, "terraform"))
    for reference, value in REFERENCES.items():
        text = re.sub(rf"\$\{{azurerm_{reference}\}}", value, text)
    template, stack = json.loads(text), run(lambda: support.onboard(config), lookups=LOOKUPS)
    assert template["resource"].keys() == TYPES.keys()
    for kind, type_ in TYPES.items():
        expected = [in_pulumis_form(each) for each in template["resource"][kind].values()]
        made = [each.inputs for each in stack.all(f"azure:{type_}")]
        assert len(made) == len(expected)
        assert [each for each in made if each not in expected] == []
    for name in ("clientIds", "readerId", "ciClientIds"):
        assert stack.outputs[name] == template["output"][name]["value"]


def test_the_identities_that_data_depends_on_cannot_be_destroyed() -> None:
    key = f"{SHARED}/providers/Microsoft.KeyVault/vaults/acme-keys/keys/storage"
    config = parse(access("keys", [key]))
    template = onboarding_template(config, "terraform")["resource"]
    identities = template["azurerm_user_assigned_identity"].values()
    kept = {each["name"] for each in identities if each["lifecycle"]["prevent_destroy"]}
    assert kept == {"acme-cluster", "acme-node", "acme-dns", "acme-keys"}
    stack = run(lambda: support.onboard(config), lookups=LOOKUPS)
    protected = [each.inputs for each in stack.resources if each.protect]
    assert {each.get("scope", each["name"]) for each in protected} == {*kept, key}


def test_the_engine_gets_what_the_plugin_needs_to_accept_a_token_file(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(engine, "version_of", lambda command, environment: "3.255.0")
    given = {"ARM_USE_OIDC": "true", "ARM_TENANT_ID": TENANT, "ARM_CLIENT_ID": TENANT}
    assert engine.Engine(given).environment == given
    given["ARM_OIDC_TOKEN_FILE_PATH"] = "token"
    assert not has_login({}, given)
    assert has_login({}, engine.Engine(given).environment)
