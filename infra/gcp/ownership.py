"""Proves that the owner of a project onboarded it for the organization that asks.

The service accounts of all customers admit the operator's principals, and their addresses follow
from the project's ID. So the template writes the organization into the description of one of them.
"""

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.valid import explain_errors
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.gcp.google import GoogleError, google_in
from clickhouse_byoc.infra.gcp.stack_form import onboarding_keys
from clickhouse_byoc.infra.site import NotOnboardedError, Site, refuse_own_credentials
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.gcp.onboarding.plan import owner_mark
from clickhouse_byoc.permissions.phases import Phase

NOT_VISIBLE = (403, 404)
REMEDY = (
    "Apply this organization's access template in the project. New permissions can take a few"
    " minutes to work."
)


def claim_site(site: Site, environment: Environment) -> Site:
    """Until ownership of the project is proven, its service account is used only for this
    request."""
    if not site.operators:
        refuse_own_credentials(site, "provisioning.operators")
    if not site.is_shared:
        return site
    with explain_errors():  # the project's ID becomes part of a URL
        parse(onboarding_keys(site, {}))
    scope = Scope(name=site.name, region=site.region, project=site.account)
    email = scope.account_email(Phase.PROVISION.value)
    try:
        google = google_in(environment, email)
        account = google.get("iam", f"projects/{site.account}/serviceAccounts/{email}")
    except GoogleError as error:
        if error.status not in NOT_VISIBLE:
            raise NotOnboardedError(f"{email} cannot be used: {error}", REMEDY) from error
        account = {}  # Google's message would describe a project that may be somebody else's
    if not site.organization or account.get("description") != owner_mark(site.organization):
        raise NotOnboardedError(
            f"The project has no service account {email} that was created for this organization.",
            REMEDY,
        )
    return site
