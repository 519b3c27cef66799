"""Stack files for AWS, as programs write them."""

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config.aws.regions import REGION_ZONES, zone_names, zones_per_account
from clickhouse_byoc.infra.config.aws.zones import FEWEST_ZONES
from clickhouse_byoc.infra.site import Site
from clickhouse_byoc.infra.stack_form import StackForm

FORM = StackForm(
    account="account",
    tags="tags",
    zone="{region}{letter}",
    regions={
        region: letters
        for region, letters in REGION_ZONES.items()
        if zones_per_account(region) >= FEWEST_ZONES
    },
    tools=("cloudformation", "terraform"),
    private_link="privateLink",
    own_clients={
        "allowedPrincipals": ["arn:aws:iam::{account}:root"],
        "acceptanceRequired": False,
    },
)


def onboarding_keys(site: Site, usual: Mapping[str, Any]) -> dict[str, Any]:
    """No role depends on the zones, but a deployment needs some."""
    if not site.external_id:
        raise InvalidRequestError(
            "externalId: is missing.", "Choose any value. It is required to assume the roles."
        )
    access = {**(usual.get("access") or {}), "externalId": site.external_id}
    zones = {"zones": list(zone_names(site.region)[:FEWEST_ZONES])}
    return {
        **usual,
        "name": site.name,
        "region": site.region,
        "account": site.account,
        "access": access,
        "network": {**(usual.get("network") or {}), **zones},
    }
