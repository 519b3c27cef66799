"""Proves that the owner of a subscription onboarded it for the organization that asks.

The identities of all customers accept the operator's one token, and client IDs are not secret. Only
the owner can tag those identities, and only Azure assigns their client IDs.
"""

import re
from collections.abc import Mapping
from dataclasses import replace

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.azure.arm import ArmError, Document, arm_in
from clickhouse_byoc.infra.config.azure.identifiers import EXAMPLE_GUID, GUID, NAME
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.site import NotOnboardedError, OwnVpc, Site, refuse_own_credentials
from clickhouse_byoc.permissions.azure.names import Scope
from clickhouse_byoc.permissions.azure.onboarding.plan import EXTERNAL_ID_TAG

PHASES = ("provision", "operate", "deprovision", "read")
NETWORKS = "Microsoft.Network/virtualNetworks"
NOT_VISIBLE = (401, 403, 404)
REMEDY = (
    "Apply this organization's access template in the subscription, and use its output"
    " service_principal_client_id. New identities can take five minutes to work."
)


def claim_site(site: Site, environment: Environment) -> Site:
    """Completes the client IDs from that of the phase provision. Until they are proven, that
    identity is used for this one request."""
    client_id = site.client_ids.get("provision")
    check_ids(site)
    if site.issuer is None:
        if client_id:
            raise InvalidRequestError(
                "servicePrincipalClientId: this control plane uses its own credentials.",
                "Leave it out, or ask the operator to set provisioning.oidc.",
            )
        refuse_own_credentials(site, "provisioning.oidc")
        return site
    require_id("servicePrincipalClientId", client_id)
    scope = Scope(name=site.name, region=site.region, subscription=site.account)
    group = f"{scope.subscription_id}/resourceGroups/{scope.access_group}"
    arm = arm_in(environment, tenant=site.tenant, client_id=client_id)
    try:
        listed = [*arm.items(f"{group}/providers/Microsoft.ManagedIdentity/userAssignedIdentities")]
    except ArmError as error:
        if error.status not in NOT_VISIBLE:
            raise NotOnboardedError(f"The identity cannot be used: {error}", REMEDY) from error
        listed = []  # Azure's message would describe an identity that may be somebody else's
    found = client_ids_of(site, scope, listed)
    if len(found) < len(PHASES) or found["provision"] != client_id:
        raise NotOnboardedError(
            f"The resource group {scope.access_group} has no identity {client_id} that was created"
            " for this organization.",
            REMEDY,
        )
    return replace(site, client_ids=found)


def client_ids_of(site: Site, scope: Scope, identities: list[Document]) -> Mapping[str, str]:
    """Returns, by phase, the client IDs of the identities tagged for the site's organization."""
    tagged = {
        each["name"]: each["properties"]["clientId"]
        for each in identities
        if site.organization and (each.get("tags") or {}).get(EXTERNAL_ID_TAG) == site.organization
    }
    names = {phase: scope.identity_name(phase) for phase in PHASES}
    return {phase: tagged[name] for phase, name in names.items() if name in tagged}


def check_ids(site: Site) -> None:
    """These values become parts of URLs before a stack file validates them."""
    require_id("accountId", site.account)
    require_id("tenantId", site.tenant)
    if not isinstance(own := site.network, OwnVpc):
        return
    form = f"/subscriptions/{site.account}/resourceGroups/NAME/providers/{NETWORKS}/NAME"
    if not re.fullmatch(form.replace("NAME", NAME), own.id, re.IGNORECASE):
        raise InvalidRequestError(
            f"vpcId: {own.id!r} is not the resource ID of a virtual network in the subscription.",
            f"Use the form {form}.",
        )
    for subnet in own.private_subnets:
        if not re.fullmatch(NAME, subnet.removeprefix(f"{own.id}/subnets/")):
            raise InvalidRequestError(
                f"privateSubnetIds: {subnet!r} is not a subnet of vpcId.", "Use its name."
            )


def require_id(field: str, value: str | None) -> None:
    if not re.fullmatch(GUID, value or ""):
        wrong = f"{value!r} is not a valid ID" if value else "is required on Azure"
        raise InvalidRequestError(f"{field}: {wrong}.", f"Use an ID such as {EXAMPLE_GUID}.")
