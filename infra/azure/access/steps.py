"""The steps in a subscription that reduce or restore the operator's access; taken by its owner.

Without its federated credentials an identity gets no new token, and without its role assignments
the tokens that it has are refused. Identities and roles stay.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.access.values import PHASES_BY_LEVEL, Level, Step
from clickhouse_byoc.infra.azure.access.onboarding_settings import desired_access
from clickhouse_byoc.infra.azure.arm import Arm, ArmError, Document, arm_in
from clickhouse_byoc.infra.azure.scope import scope
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.permissions.azure import conditions, deployment
from clickhouse_byoc.permissions.azure.names import Scope, assignment_name
from clickhouse_byoc.permissions.azure.onboarding.plan import (
    AUDIENCE,
    DUTIES,
    OPERATORS,
    AccessPlan,
    access_plan,
    duties,
    role_id,
    role_key,
)
from clickhouse_byoc.permissions.azure.roles import Role
from clickhouse_byoc.permissions.azure.rows import Reach

IDENTITIES = "providers/Microsoft.ManagedIdentity/userAssignedIdentities"
ASSIGNMENTS = f"providers/{conditions.ASSIGNMENTS}"
VOLUMES_KEY = re.compile(r"https://(?P<vault>[\w-]+)\.[^/]+/keys/volumes(/.*)?")
POD = "system:serviceaccount"


@dataclass(frozen=True, kw_only=True)
class Holder:
    """An identity as it exists."""

    id: str
    name: str
    principal: str
    credentials: tuple[Document, ...]


@dataclass(frozen=True, kw_only=True)
class Change:
    text: str
    id: str
    properties: Document | None = None
    """None deletes the resource."""


def access_steps(
    config: AzureStackConfig, level: Level, environment: Environment
) -> tuple[Step, ...]:
    """Reducing also works with the deployment's stack, which cannot restore anything."""
    of, restores = scope(config), config.is_onboarding or level is Level.ALL
    plan = access_plan(desired_access(config, level)) if restores else None
    arm = arm_in(environment, tenant=config.tenant)
    with explain_errors():
        holders = find_operators(arm, of)
        assigned = find_assignments(arm, config, holders)
        changes = list(removals(of, level, holders, assigned))
        if level is not Level.ALL:
            changes += find_side_doors(arm, of, holders)
        changes += find_lost_disk_role(arm, of)
    if plan is not None:
        changes += additions(plan, holders, assigned)
    return tuple(Step(text=each.text, make=partial(make, arm, each)) for each in changes)


def find_operators(arm: Arm, of: Scope) -> dict[str, Holder]:
    """Returns the operator's identities, keyed by suffix."""
    found = {each.name: each for each in find_holders(arm, of.access_group_id)}
    return {s: found[of.identity_name(s)] for s in DUTIES if of.identity_name(s) in found}


def find_holders(arm: Arm, group_id: str) -> Iterator[Holder]:
    for each in arm.items(f"{group_id}/{IDENTITIES}"):
        yield Holder(
            id=each["id"],
            name=each["name"],
            principal=each["properties"]["principalId"],
            credentials=tuple(arm.items(f"{each['id']}/federatedIdentityCredentials")),
        )


def find_assignments(
    arm: Arm, config: AzureStackConfig, holders: dict[str, Holder]
) -> dict[str, list[Document]]:
    """Returns role assignments by identity suffix, from all subscriptions that the stack names."""
    named = (
        *config.access.peer_networks,
        *config.access.workspaces,
        *config.access.keys,
        *config.encryption.own_keys.values(),
        *(each.network for each in config.peering),
        config.access.dns_zone,
        config.endpoints.dns_zone,
    )
    if jobs := config.pipelines:
        named += (jobs.state_container, jobs.secrets_key)
    subscriptions = {config.subscription, *(each.split("/")[2] for each in named if each)}
    return {
        suffix: [
            each
            for subscription in sorted(subscriptions)
            for each in arm.items(
                f"/subscriptions/{subscription}/{ASSIGNMENTS}",
                {"$filter": f"principalId eq '{holder.principal}'"},
            )
        ]
        for suffix, holder in holders.items()
    }


def removals(
    of: Scope, level: Level, holders: dict[str, Holder], assigned: dict[str, list[Document]]
) -> Iterator[Change]:
    kept = duties(PHASES_BY_LEVEL[level])
    ended = {role_id(of, role_key(d, reach)) for d in OPERATORS if d not in kept for reach in Reach}
    for suffix, holder in holders.items():
        stays = kept.intersection(DUTIES[suffix])
        if not stays:
            yield from (distrust(holder, each) for each in holder.credentials)
        for each in assigned[suffix]:
            if not stays or each["properties"]["roleDefinitionId"].rpartition("/")[2] in ended:
                yield unassign(holder.name, each)


def find_side_doors(arm: Arm, of: Scope, operators: dict[str, Holder]) -> Iterator[Change]:
    """Access that provisioning can give to others, and that would outlast it: a credential of the
    deployment's identities that is not for their pods, and a role for another principal."""
    issuer = find_cluster_properties(arm, of).get("oidcIssuerProfile", {}).get("issuerURL")
    own = list(find_holders(arm, of.group_id))
    # Other identities belong to warehouses, or to a release that this one may not know.
    pods = {
        of.identity_name(each.suffix): {f"{POD}:{a.namespace}:{a.name}" for a in each.used_by}
        for each in deployment.IDENTITIES
        if each.is_onboarded
    }
    for holder in own:
        for each in holder.credentials:
            subject = each["properties"].get("subject")
            is_expected = holder.name not in pods or subject in pods[holder.name]
            if each["properties"]["issuer"] != issuer or not is_expected:
                yield distrust(holder, each)
    authors = {each.principal for each in operators.values()}
    known = {each.principal for each in own} | find_resource_principals(arm, of)
    for each in arm.items(f"{of.group_id}/{ASSIGNMENTS}"):
        properties = each["properties"]
        if properties.get("createdBy") in authors and properties["principalId"] not in known:
            yield unassign(f"the unknown principal {properties['principalId']}", each)


def find_cluster_properties(arm: Arm, of: Scope) -> Document:
    cluster_id = of.resource_id("Microsoft.ContainerService/managedClusters", of.cluster_name)
    return dict((arm.find(cluster_id) or {}).get("properties", {}))


def find_resource_principals(arm: Arm, of: Scope) -> set[str]:
    """Returns the system-assigned identities of all resources in the group, of whatever type.
    Nobody can sign in as those. The list may lag, so the disk encryption set is also read."""
    resources = (*arm.items(f"{of.group_id}/resources"), find_encryption_set(arm, of))
    return {principal for each in resources if (principal := own_principal(each))}


def find_encryption_set(arm: Arm, of: Scope) -> Document:
    set_id = of.resource_id("Microsoft.Compute/diskEncryptionSets", of.encryption_set_name)
    return arm.find(set_id) or {}


def own_principal(resource: Document) -> str | None:
    return (resource.get("identity") or {}).get("principalId")


def find_lost_disk_role(arm: Arm, of: Scope) -> Iterator[Change]:
    """Gives the disks their key back, with the same assignment that the stack's state records.

    The operator can point the set at any key, so only the deployment's own key is granted. Before
    the cluster exists, the deployment has yet to create the assignment."""
    disks = find_encryption_set(arm, of)
    if not (principal := own_principal(disks)) or not find_cluster_properties(arm, of):
        return
    url = VOLUMES_KEY.fullmatch(disks["properties"]["activeKey"]["keyUrl"])
    vault = url and of.resource_id("Microsoft.KeyVault/vaults", url["vault"])
    if not vault or arm.find(vault) is None:
        return
    key, role = f"{vault}/keys/volumes", Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER
    held = arm.items(f"{of.group_id}/{ASSIGNMENTS}", {"$filter": f"principalId eq '{principal}'"})
    if not any(each["properties"]["roleDefinitionId"].endswith(role) for each in held):
        yield Change(
            text=f"assign the disk encryption set {disks['name']} its missing role on {key}",
            id=f"{key}/{ASSIGNMENTS}/{assignment_name((key, role, principal))}",
            properties={
                "roleDefinitionId": role.definition_id(of.subscription),
                "principalId": principal,
                "principalType": "ServicePrincipal",
                "description": of.assignment_description,
            },
        )


def additions(
    plan: AccessPlan, holders: dict[str, Holder], assigned: dict[str, list[Document]]
) -> Iterator[Change]:
    for identity in plan.identities:
        if identity.trusts and identity.suffix not in holders:
            name = plan.scope.identity_name(identity.suffix)
            raise OperationError(f"The identity {name} does not exist.", "Apply the onboarding.")
    principals = [holders[suffix].principal for suffix in plan.operators if suffix in holders]
    for each in plan.assignments:
        holder = holders.get(each.holder)
        if holder is None or each.name in {found["name"] for found in assigned[each.holder]}:
            continue
        properties = {
            "roleDefinitionId": each.definition_id,
            "principalId": holder.principal,
            "principalType": "ServicePrincipal",
        }
        if each.condition is not None:
            properties["condition"] = conditions.with_principals(each.condition, principals)
            properties["conditionVersion"] = conditions.VERSION
        yield Change(
            text=f"assign {holder.name} its role on {each.target}",
            id=f"{each.target}/{ASSIGNMENTS}/{each.name}",
            properties=properties,
        )
    for identity in plan.identities:
        for trust in identity.trusts:
            holder = holders[identity.suffix]
            if trust.name not in {found["name"] for found in holder.credentials}:
                yield Change(
                    text=f"let {trust.subject} of {trust.issuer} sign in as {holder.name}",
                    id=f"{holder.id}/federatedIdentityCredentials/{trust.name}",
                    properties={
                        "issuer": trust.issuer,
                        "subject": trust.subject,
                        "audiences": [AUDIENCE],
                    },
                )


def distrust(holder: Holder, credential: Document) -> Change:
    who = f"{credential['properties'].get('subject')!r} of {credential['properties']['issuer']!r}"
    command = (
        f"az identity federated-credential delete --resource-group {holder.id.split('/')[4]}"
        f" --identity-name {holder.name} --name {credential['name']}"
    )
    return Change(
        text=f"stop {who} from signing in as {holder.name} ({command})", id=credential["id"]
    )


def unassign(who: str, assignment: Document) -> Change:
    command = f"az role assignment delete --ids {assignment['id']}"
    return Change(text=f"remove a role of {who} ({command})", id=assignment["id"])


def make(arm: Arm, change: Change) -> None:
    with explain_errors():
        if change.properties is None:
            arm.call("DELETE", change.id)
        else:
            arm.call("PUT", change.id, {"properties": change.properties})


@contextmanager
def explain_errors() -> Iterator[None]:
    try:
        yield
    except ArmError as error:
        remedies = {
            None: "Log in with `az login`.",
            404: "Check byoc:name and byoc:subscription, and that the onboarding was applied.",
        }
        remedy = remedies.get(error.status, "Use credentials of the subscription's owner.")
        raise OperationError(f"Azure refused: {error}.", remedy) from error
