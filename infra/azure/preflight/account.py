"""Whether the subscription can have a deployment, and permits what is needed."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase

from clickhouse_byoc.infra.azure.arm import ArmError, Document, api_version
from clickhouse_byoc.infra.azure.scope import outside_scopes, tags
from clickhouse_byoc.infra.azure.subscription import Subscription
from clickhouse_byoc.infra.config.azure.identifiers import WORKSPACES
from clickhouse_byoc.infra.config.azure.regions import CLOSED_TO_NEW_TENANTS
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown
from clickhouse_byoc.permissions.azure.onboarding.plan import RESOURCE_PROVIDERS
from clickhouse_byoc.permissions.azure.operator import OPERATOR_ROWS
from clickhouse_byoc.permissions.azure.rows import Feature, Reach

AREA = "account"
GROUPS = "Microsoft.Resources/subscriptions/resourceGroups"
ASSIGN = "Microsoft.Authorization/roleAssignments/write"
READ_KEY = "Microsoft.KeyVault/vaults/keys/read"


def check_subscription(seen: Subscription) -> Iterator[CheckResult]:
    config, group = seen.config, seen.scope.group
    try:
        if config.access.is_operated:
            seen.arm.get(seen.scope.group_id)
            yield ok(AREA, group, "created by the onboarding")
            return
        found = seen.arm.get(seen.scope.subscription_id)
    except ArmError as error:
        if error.status not in (401, 403, 404):
            raise
        own = "compare byoc:subscription and byoc:tenant with `az account list`"
        remedy = "ask the owner to apply the onboarding" if config.access.is_operated else own
        yield problem(AREA, config.subscription, str(error), remedy)
        return
    if found.get("state") in ("Enabled", "PastDue"):
        yield ok(AREA, config.subscription, str(found.get("displayName")))
    else:
        remedy = "reactivate it, or use another subscription"
        yield problem(AREA, config.subscription, f"its state is {found.get('state')}", remedy)


def check_region(seen: Subscription) -> Iterator[CheckResult]:
    """Azure decides by the whole tenant. An onboarding has already created identities there."""
    region = seen.config.region
    if region not in CLOSED_TO_NEW_TENANTS or seen.config.access.is_operated:
        return
    path, query = f"{seen.scope.subscription_id}/resources", {"$filter": f"location eq '{region}'"}
    if any(each.get("location") == region for each in seen.arm.items(path, query)):
        yield ok(AREA, region, "the subscription already has resources there")
    else:
        found = "is closed to tenants without resources there, and this subscription has none"
        remedy = "choose another byoc:region, unless another subscription of the tenant uses it"
        yield unknown(AREA, region, found, remedy)


def check_providers(seen: Subscription) -> Iterator[CheckResult]:
    """A provider that is still registering already works in some regions."""
    missing = [
        name
        for name in RESOURCE_PROVIDERS
        if name != "Microsoft.KeyVault" or seen.config.encryption.created_keys
        if seen.arm.get(f"{seen.scope.subscription_id}/providers/{name}").get("registrationState")
        not in ("Registered", "Registering")
    ]
    if not missing:
        yield ok(AREA, "resource providers", "all are registered")
    for name in missing:
        command = f"az provider register --wait --namespace {name}"
        remedy = f"run `{command} --subscription {seen.config.subscription}`"
        yield problem(AREA, name, "is not registered", remedy)


def check_policies(seen: Subscription) -> Iterator[CheckResult]:
    """Azure evaluates resources whose whole content is known here. AKS gives the same tags to its
    node group and to everything in it."""
    config = seen.config
    placed = {"location": config.region, "tags": tags(config)}
    samples: dict[str, Document] = {
        "the node group": {"type": GROUPS, "name": seen.scope.node_group},
        "identities": {"type": "Microsoft.ManagedIdentity/userAssignedIdentities"},
    }
    if config.network.vpc is None or config.endpoints.public_source_ranges:
        samples["public addresses"] = {
            "type": "Microsoft.Network/publicIPAddresses",
            "sku": {"name": "Standard"},
            "properties": {"publicIPAllocationMethod": "Static"},
        }
    path = seen.of_provider("PolicyInsights", "checkPolicyRestrictions")
    for subject, sample in samples.items():
        details = {
            "resourceContent": {"name": config.name, **placed, **sample},
            "apiVersion": api_version(f"/providers/{sample['type']}"),
        }
        if denying := denying_policies(seen.arm.post(path, {"resourceDetails": details})):
            remedy = "add the tags that it demands to byoc:tags, or ask for an exemption"
            yield problem(AREA, subject, f"Azure Policy denies it: {', '.join(denying)}", remedy)
        else:
            yield ok(AREA, subject, "no Azure Policy denies it")


def denying_policies(answer: Document) -> list[str]:
    evaluations = (answer.get("contentEvaluationResult") or {}).get("policyEvaluations") or ()
    return sorted(
        {
            each["policyInfo"]["policyAssignmentId"]
            for each in evaluations
            if each["evaluationResult"] == "NonCompliant"
            and (each.get("effectDetails") or {}).get("policyEffect", "Deny").lower() == "deny"
        }
    )


def check_permissions(seen: Subscription) -> Iterator[CheckResult]:
    """Conditions and deny assignments are not evaluated, because they depend on the request."""
    config, of = seen.config, seen.scope
    if config.access.is_operated:
        needs = {of.group_id: needed_actions(config)}
        remedy = "ask the owner to apply the onboarding with the features that the stack uses"
    else:
        needs = {of.subscription_id: {*needed_actions(config), f"{GROUPS}/write"}}
        needs |= {each: {ASSIGN} for each in outside_scopes(config)}
        remedy = (
            "ask for the role Owner, or Contributor and Role Based Access Control Administrator"
        )
    yield from check_scopes(seen, needs, f"{remedy} on")


def check_workspaces(seen: Subscription) -> Iterator[CheckResult]:
    """Whoever updates a cluster needs rights on the workspaces that others have linked to it."""
    access = seen.config.access
    linked = re.findall(
        rf'(?i)"(/subscriptions/[^"]+/{WORKSPACES}/[^"/]+)"', json.dumps(seen.cluster)
    )
    rows = (row for row in OPERATOR_ROWS if row.reach is Reach.WORKSPACES)
    actions = {row.action for row in rows if access.phase.value in row.phases}
    remedy = "to update the cluster, ask for the role Log Analytics Contributor on"
    if access.is_operated:
        remedy = "to update the cluster, byoc:access.workspaces of the onboarding must include"
    return check_scopes(seen, dict.fromkeys(linked, actions), remedy)


def check_scopes(
    seen: Subscription, needs: Mapping[str, set[str]], remedy: str
) -> Iterator[CheckResult]:
    """The scope that lacks an action is appended to `remedy`."""
    config = seen.config
    for scope, actions in needs.items():
        subject = scope.rpartition("/")[2]
        try:
            held = list(seen.arm.items(f"{scope}/providers/Microsoft.Authorization/permissions"))
        except ArmError as error:
            if error.status == 404:
                continue  # the resource's own check reports it
            if error.status != 403:
                raise
            held = []
        if missing := sorted(action for action in actions if not is_allowed(action, held)):
            yield problem("iam", subject, f"missing: {', '.join(missing)}", f"{remedy} {scope}")
        elif scope == config.encryption.volumes_key and not is_allowed(READ_KEY, held, data=True):
            found = f"missing: the data action {READ_KEY}, which an Owner does not have"
            yield problem("iam", subject, found, "ask for the role Key Vault Reader on its vault")
        else:
            yield ok("iam", subject, f"all {len(actions)} actions are allowed")


def needed_actions(config: AzureStackConfig) -> set[str]:
    features = {
        Feature.CORE: True,
        Feature.NETWORK_WRITE: config.network.vpc is None,
        Feature.KEY_WRITE: bool(config.encryption.created_keys),
        Feature.PEERING: bool(config.peering),
    }
    return {
        row.action
        for row in OPERATOR_ROWS
        if features.get(row.feature) and row.reach is Reach.GROUP and not row.is_data_action
        if config.access.phase.value in row.phases
    }


def is_allowed(action: str, permissions: Iterable[Document], *, data: bool = False) -> bool:
    def matches(patterns: Iterable[str] | None) -> bool:
        return any(fnmatchcase(action.lower(), each.lower()) for each in patterns or ())

    allowed, excepted = ("dataActions", "notDataActions") if data else ("actions", "notActions")
    return any(matches(p.get(allowed)) and not matches(p.get(excepted)) for p in permissions)
