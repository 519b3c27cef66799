"""Proves that the owner of an account onboarded it for the organization that asks.

The roles of all customers trust the operator's one account, and an external ID is not secret. So
the control plane sends the ID of the organization, and AWS compares it with the trust policy.
"""

from dataclasses import replace

from clickhouse_byoc.infra.aws.clients import assume_role, clients
from clickhouse_byoc.infra.aws.preflight.site import document, network, provisioning_role
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.aws.regions import zone_names
from clickhouse_byoc.infra.config.valid import explain_errors
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.site import (
    NewVpc,
    NotOnboardedError,
    Site,
    foreign_external_id,
    refuse_own_credentials,
)
from clickhouse_byoc.permissions.aws.names import Scope

REMEDY = "Apply this organization's access template for the region in the account."


def claim_site(site: Site, environment: Environment) -> Site:
    """Finds the name of the roles. Those of an onboarding stack have no region in it."""
    if not site.external_id and not site.operator_account:
        refuse_own_credentials(site, "access.operatorAccount in provisioning.defaults")
        return site
    site = with_roles(site)
    with explain_errors():  # the values become parts of a URL and an ARN
        parse(document(site, network(NewVpc(), zone_names(site.region), {})))
    for candidate in (site, replace(site, role_name=Scope.access_role)):
        if not can_assume(candidate, site.external_id, environment):
            continue
        if site.is_shared and can_assume(candidate, None, environment):
            raise NotOnboardedError(
                f"The role {provisioning_role(candidate)} requires no external ID, so every"
                " organization could use it.",
                REMEDY,
            )
        return candidate
    if site.is_shared:
        raise NotOnboardedError(
            f"The account has no role {provisioning_role(site)} that was created for this"
            " organization.",
            REMEDY,
        )
    return site  # the preflight reports why


def with_roles(site: Site) -> Site:
    """Adds the external ID and the name of new roles. IAM's names are global, but the permissions
    of these roles are for one region."""
    if site.is_shared and site.external_id not in (None, site.organization):
        raise foreign_external_id(site.external_id, site.organization)
    return replace(
        site,
        external_id=site.external_id or site.organization,
        role_name=site.role_name or f"{Scope.access_role}-{site.region}",
    )


def can_assume(site: Site, external_id: str | None, environment: Environment) -> bool:
    """Only a denial counts as no: an outage must not be mistaken for a protected role."""
    from botocore.exceptions import BotoCoreError, ClientError

    try:
        assume_role(clients(site.region, environment), provisioning_role(site), external_id)
    except (BotoCoreError, ClientError) as error:
        if isinstance(error, ClientError) and error.response["Error"]["Code"] == "AccessDenied":
            return False
        raise NotOnboardedError(
            f"The role cannot be checked: {error}",
            "Try again, or ask the operator to check the control plane's credentials.",
        ) from error
    return True
