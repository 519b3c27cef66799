"""Stack files for AWS, as programs write them."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.aws.ownership import with_roles
from clickhouse_byoc.infra.aws.preflight.site import provisioning_role
from clickhouse_byoc.infra.config.aws.regions import REGION_ZONES, zone_names, zones_per_account
from clickhouse_byoc.infra.config.aws.zones import MIN_ZONES
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.site import Site
from clickhouse_byoc.infra.stack_form import StackForm


def with_existing_access(site: Site, config: AwsStackConfig) -> Site:
    """A template with other names or another external ID would lock the operator out."""
    access = config.access
    if access.external_id is None:
        return site
    if site.external_id not in (None, access.external_id):
        raise InvalidRequestError(
            f"externalId: {site.external_id!r} is not the external ID of the infrastructure in"
            f" {site.region}.",
            "Leave it out.",
        )
    return replace(
        site, external_id=access.external_id, role_name=access.role_name, is_shared=False
    )


FORM = StackForm(
    account="account",
    tags="tags",
    zone="{region}{letter}",
    regions={
        region: letters
        for region, letters in REGION_ZONES.items()
        if zones_per_account(region) >= MIN_ZONES
    },
    tools=("cloudformation", "terraform"),
    private_link="privateLink",
    own_clients={
        "allowedPrincipals": ["arn:aws:iam::{account}:root"],
        "acceptanceRequired": False,
    },
    with_existing_access=with_existing_access,
)


def onboarding_keys(site: Site, usual: Mapping[str, Any]) -> dict[str, Any]:
    """No role depends on the zones, but a deployment needs some. `byoc access restore` needs
    `roleArn` to admit the roles to the cluster again."""
    site = with_roles(site)
    access = {
        **(usual.get("access") or {}),
        "externalId": site.external_id,
        "roleName": site.role_name,
        "roleArn": provisioning_role(site),
    }
    zones = {"zones": list(zone_names(site.region)[:MIN_ZONES])}
    return {
        **usual,
        "name": site.name,
        "region": site.region,
        "account": site.account,
        "access": access,
        "network": {**(usual.get("network") or {}), **zones},
    }
