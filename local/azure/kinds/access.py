"""Managed identities, roles and locks."""

from __future__ import annotations

import time
import uuid

from clickhouse_byoc.local.azure.conditions import GUID, invalid, parse_condition
from clickhouse_byoc.local.azure.documents import at, is_within, parse, require, same, timestamp
from clickhouse_byoc.local.azure.entra import CREDENTIALS, IDENTITIES
from clickhouse_byoc.local.azure.kinds.kind import Change, Kind
from clickhouse_byoc.local.azure.rights import ASSIGNMENTS, DEFINITIONS, find_role
from clickhouse_byoc.local.azure.store import Entry, Store

LOCKS = "Microsoft.Authorization/locks"
MAX_CREDENTIALS = 20
MAX_CONDITION_LENGTH = 8192


def write_identity(change: Change) -> None:
    tenant = change.store.settings.tenant
    change.keep(tenantId=tenant, clientId=str(uuid.uuid4()), principalId=str(uuid.uuid4()))


def complete_identity(change: Change) -> None:
    """Fills in `identity`, which any resource may have."""
    identity = change.new.body.get("identity") or {}
    if "systemassigned" in identity.get("type", "").lower():
        before = at(change.old and change.old.body, "identity.principalId", str(uuid.uuid4()))
        identity.update(principalId=before, tenantId=change.store.settings.tenant)
    assigned = identity.get("userAssignedIdentities") or {}
    for id_ in assigned:
        found = change.store.get(id_).properties
        assigned[id_] = {key: found[key] for key in ("principalId", "clientId")}


def principal_of(entry: Entry) -> str:
    """Returns the principal ID of the resource's managed identity, or an empty string."""
    assigned = at(entry.body, "identity.userAssignedIdentities", {}).values()
    own = at(entry.body, "identity.principalId", "")
    return str(own or next((each["principalId"] for each in assigned), ""))


def write_credential(change: Change) -> None:
    own = change.properties
    require(
        own.get("issuer", "").startswith("https://") and own.get("subject"),
        "BadRequest",
        "A federated identity credential needs an HTTPS issuer and a subject.",
    )
    require(len(own.get("audiences", ())) == 1, "BadRequest", "Exactly one audience is allowed.")
    require(
        len(change.siblings) < MAX_CREDENTIALS,
        "BadRequest",
        f"An identity can have at most {MAX_CREDENTIALS} federated identity credentials.",
    )
    pairs = [(each.properties["issuer"], each.properties["subject"]) for each in change.siblings]
    is_new = (own["issuer"], own["subject"]) not in pairs
    require(is_new, "Conflict", "Issuer and subject combination already exists.", 409)


def write_definition(change: Change) -> None:
    own = change.properties
    require(own.get("assignableScopes"), "MissingAssignableScopes", "No assignable scope is given.")
    for block in own.get("permissions", ()):
        for key in ("actions", "notActions", "dataActions", "notDataActions"):
            for action in block.get(key) or ():
                require(
                    action.count("*") <= 1 and (action[:1] == "*" or "/" in action),
                    "InvalidActionOrNotAction",
                    f"'{action}' is not a valid action.",
                )
    others = [each for each in change.store.of_type(DEFINITIONS) if each is not change.old]
    require(
        not any(same(each.properties["roleName"], own["roleName"]) for each in others),
        "RoleDefinitionWithSameNameExists",
        f"A custom role with the name '{own['roleName']}' already exists in this directory.",
        409,
    )
    own.update(type="CustomRole", updatedOn=timestamp())
    change.keep(createdOn=own["updatedOn"])


def delete_definition(store: Store, entry: Entry) -> None:
    roles = (parse(each.properties["roleDefinitionId"]) for each in store.of_type(ASSIGNMENTS))
    require(
        not any(same(role.name, entry.path.name) for role in roles),
        "RoleDefinitionHasAssignments",
        "There are existing role assignments referencing the role.",
        409,
    )


def write_assignment(change: Change) -> None:
    own, scope = change.properties, change.new.path.parent
    guid = parse(own.get("roleDefinitionId", "")).name
    role = find_role(change.store, own.get("roleDefinitionId", ""))
    require(role, "RoleDefinitionDoesNotExist", f"The role definition '{guid}' does not exist.")
    require(
        any(is_within(scope, each) for each in at(role, "assignableScopes")),
        "RoleNotAvailableForAssignment",
        f"The role {guid} is not available for assignment at the requested scope.",
    )
    own["roleDefinitionId"] = f"{change.new.path.subscription}/providers/{DEFINITIONS}/{guid}"
    own.update(scope=scope, principalType=principal_type(change))
    if condition := own.get("condition"):
        if own.get("conditionVersion") != "2.0" or len(condition) > MAX_CONDITION_LENGTH:
            raise invalid(f"its version must be 2.0, and its length {MAX_CONDITION_LENGTH} at most")
        parse_condition(condition)
    keys = ("scope", "roleDefinitionId", "principalId")
    require(
        not any(all(same(each.properties[k], own[k]) for k in keys) for each in change.siblings),
        "RoleAssignmentExists",
        "The role assignment already exists.",
        409,
    )
    namesake = change.store.named(ASSIGNMENTS, change.new.path.name)
    require(
        not namesake or all(same(namesake.properties[key], own[key]) for key in keys),
        "RoleAssignmentUpdateNotPermitted",
        "Tenant ID, application ID, principal ID, and scope are not allowed to be updated.",
    )
    own["createdBy"] = change.old.properties.get("createdBy") if change.old else change.caller
    change.new.effective_at = time.monotonic() + change.store.settings.assignment_delay_s


def principal_type(change: Change) -> str:
    """The directory's users are not emulated, so an unknown ID is taken for one of them."""
    settings, principal = change.store.settings, change.properties.get("principalId", "")
    require(GUID.fullmatch(principal), "InvalidPrincipalId", f"'{principal}' is not a GUID.")
    clients = settings.applications | {
        each.properties["clientId"]: each.properties["principalId"]
        for each in change.store.of_type(IDENTITIES)
    }
    is_client = principal in clients
    require(not is_client, "PrincipalTypeNotSupported", f"{principal} is a client ID.")
    known = dict.fromkeys(clients.values(), "ServicePrincipal")
    known |= dict.fromkeys(settings.groups, "Group")
    given = change.properties.get("principalType")
    actual = known.get(principal, given or "User")
    require(
        not given or same(given, actual),
        "UnmatchedPrincipalType",
        f"The PrincipalId '{principal}' has type '{actual}', not the specified '{given}'.",
    )
    return actual


KINDS = (
    Kind(
        type=IDENTITIES,
        name=r"[a-zA-Z0-9][\w-]{2,127}",
        has_location=True,
        linked_action="assign/action",
        write=write_identity,
    ),
    Kind(type=CREDENTIALS, name=r"[a-zA-Z0-9][\w-]{2,119}", write=write_credential),
    Kind(
        type=DEFINITIONS,
        name=GUID.pattern,
        links=None,
        write=write_definition,
        delete=delete_definition,
    ),
    Kind(
        type=ASSIGNMENTS,
        name=GUID.pattern,
        statuses=(201, 201, 200),
        links=None,
        write=write_assignment,
    ),
    Kind(type=LOCKS, name=r"[\w.()-]{1,90}"),
    Kind(type="Microsoft.Authorization/policyAssignments", links=None),
)
