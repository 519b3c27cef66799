"""The choices in a draft of an infrastructure, and what is wrong with them. Nothing here reads an
account."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from typing import Annotated, Literal

from pydantic import Field

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.accounts import new_site_of, stack_form_of
from clickhouse_byoc.infra.config import ConfigError, parse
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.provisioning.clouds import CLOUD_FIELDS, GUID
from clickhouse_byoc.server.provisioning.new_infrastructure import NewInfrastructure
from clickhouse_byoc.server.settings import Provisioning

Text = Annotated[str, Field(max_length=1224)]
"""The limit is the maximum length of an external ID."""
Texts = Annotated[tuple[Text, ...], Field(max_length=20)]
REQUIRED = "is required."
USUAL_ZONES = 3
FIELDS_BY_KEY = {
    "account|project|subscription": "accountId",
    "tenant": "tenantId",
    "region": "regionId",
    "tags|labels": "tags",
    r"access\.externalId": "externalId",
    r"network\.zones": "availabilityZoneSuffixes",
    r"network\.\w*[cC]idr": "vpcCidrRange",
}
"""The choice behind each key of a stack file."""


class Choices(Body):
    """The fields of a new infrastructure. A draft also keeps values that are not valid."""

    cloud_provider: Cloud | None = None
    display_name: Text | None = None
    account_id: Text | None = None
    region_id: Text | None = None
    tags: Annotated[dict[Text, Text], Field(max_length=50)] | None = None
    network: Literal["new", "existing"] | None = None
    """Decides whether `vpcCidrRange` applies, or `vpcId` with the subnets."""
    availability_zone_suffixes: Texts | None = None
    vpc_cidr_range: Text | None = None
    vpc_id: Text | None = None
    private_subnet_ids: Texts | None = None
    public_subnet_ids: Texts | None = None
    gcp_pod_cidr_range_names: Texts | None = None
    gcp_shared_vpc_host_project_id: Text | None = None
    external_id: Text | None = None
    """AWS: the organization's ID. If the control plane has no other organization, you can replace
    it by that of existing access roles."""
    tenant_id: Text | None = None
    service_principal_client_id: Text | None = None
    """Azure: an output of the access template."""


def request_of(choices: Choices) -> NewInfrastructure:
    """Uses only the choices that belong to the chosen kind of network."""
    request = NewInfrastructure(
        region=choices.region_id or "",
        account=choices.account_id or "",
        zone_letters=choices.availability_zone_suffixes or (),
        external_id=choices.external_id or None,
        tenant=choices.tenant_id or None,
        client_id=choices.service_principal_client_id or None,
        tags=choices.tags or {},
    )
    if choices.network != "existing":
        return replace(request, vpc_cidr=choices.vpc_cidr_range or None)
    return replace(
        request,
        vpc=choices.vpc_id or None,
        private_subnets=choices.private_subnet_ids or (),
        public_subnets=choices.public_subnet_ids or (),
        pod_ranges=choices.gcp_pod_cidr_range_names or (),
        host_project=choices.gcp_shared_vpc_host_project_id or None,
    )


def problems_of(choices: Choices, settings: Provisioning) -> dict[str, str]:
    """The first problem of each field, by its name in the API."""
    assert choices.cloud_provider is not None
    required = {
        "displayName": choices.display_name,
        "accountId": choices.account_id,
        "regionId": choices.region_id,
        "network": choices.network,
    }
    if choices.network == "existing":
        required |= {
            "vpcId": choices.vpc_id,
            "privateSubnetIds": " ".join(choices.private_subnet_ids or ()),
        }
    if choices.cloud_provider in CLOUD_FIELDS["tenant_id"]:
        required["tenantId"] = choices.tenant_id
        if settings.oidc:
            required["servicePrincipalClientId"] = choices.service_principal_client_id
    found = {name: REQUIRED for name, value in required.items() if not value}
    if (client_id := choices.service_principal_client_id) and not GUID.fullmatch(client_id):
        found["servicePrincipalClientId"] = "is not a client ID. Copy the template's output."
    regions = stack_form_of(choices.cloud_provider).FORM.regions
    if choices.region_id and choices.region_id not in regions:
        found["regionId"] = f"{choices.region_id!r} is not in the list of regions."
    elif choices.region_id and choices.account_id:
        for name, text in invalid_values(choices, regions[choices.region_id], settings):
            found.setdefault(name, text)
    return found


def invalid_values(
    choices: Choices, letters: str, settings: Provisioning
) -> Iterator[tuple[str, str]]:
    """Applies the rules of stack files. With a new network and its zones, the account is not read;
    an existing network is left to the check of the account."""
    asked = request_of(choices)
    request = NewInfrastructure(
        region=asked.region,
        account=asked.account,
        zone_letters=asked.zone_letters or tuple(letters[:USUAL_ZONES]),
        vpc_cidr=asked.vpc_cidr,
        external_id=asked.external_id,
        tenant=asked.tenant,
        tags=asked.tags,
    )
    try:
        parse(new_site_of(request.cloud).configuration(request.site(settings), {}))
        if asked.vpc and asked.private_subnets:
            stack_form_of(request.cloud).FORM.check_ids(asked.site(settings))
    except InvalidRequestError as error:
        name, _, text = error.problem.partition(": ")
        yield name, f"{text} {error.remedy}".strip()
    except ConfigError as error:
        for problem in error.problems:
            for key, name in FIELDS_BY_KEY.items():
                if found := re.match(rf"byoc:(?:{key})\b(?:\.(.+))?", problem.field):
                    tag = f"{found[1]}=" if found[1] else ""
                    text = str(problem).removeprefix(f"{problem.field}: ")
                    yield name, tag + text.replace(" in quotes", "")  # only YAML needs them
