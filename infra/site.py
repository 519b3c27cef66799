"""The site of a new deployment: its account, region and network."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.common.clouds import DEFAULT_CLOUD
from clickhouse_byoc.errors import InvalidRequestError


class NotOnboardedError(InvalidRequestError):
    """The account's owner has not given access to the organization that asks."""


@dataclass(frozen=True, kw_only=True)
class NewVpc:
    cidr: str | None = None
    """Defaults to the configuration's default range."""
    zones: tuple[str, ...] = ()
    """Three or more, such as us-east-1a. Default: the first three that the account can use."""


@dataclass(frozen=True, kw_only=True)
class OwnVpc:
    """An existing VPC. On AWS, it has one private subnet in each of three zones or more; on Google
    Cloud, one subnetwork. On Azure, `id` is the resource ID of a virtual network, and the private
    subnets are those for nodes and for the API server, in this order."""

    id: str
    private_subnets: tuple[str, ...]
    public_subnets: tuple[str, ...] = ()
    zones: tuple[str, ...] = ()
    """On AWS, the zones of the subnets are used instead."""
    pod_ranges: tuple[str, ...] = ()
    """The secondary range for pods on Google Cloud. Default: the largest one."""
    host_project: str | None = None
    """The project of a shared VPC on Google Cloud."""


@dataclass(frozen=True, kw_only=True)
class Site:
    name: str
    """The deployment's name, which is the prefix of its resources' names."""
    region: str
    account: str
    cloud: str = DEFAULT_CLOUD.value
    network: NewVpc | OwnVpc = field(default_factory=NewVpc)
    external_id: str | None = None
    """The external ID of the access role that onboarding created. Without it, the environment's
    own credentials must belong to the account."""
    role_arn: str | None = None
    """The access role, if its name differs from the one that onboarding uses."""
    role_name: str | None = None
    """The name that onboarding gave to the access roles on AWS, if it is not the default."""
    operator_account: str | None = None
    """The account from which the access role is assumed."""
    operators: tuple[str, ...] = ()
    """Principals on Google Cloud for whom onboarding created access accounts. Without them, the
    environment's own credentials must belong to the project."""
    tenant: str | None = None
    """The Entra ID tenant of a subscription on Azure."""
    client_ids: Mapping[str, str] = field(default_factory=dict)
    """The identities that onboarding created on Azure, by phase. Without them, the environment's
    own credentials must belong to the subscription."""
    issuer: str | None = None
    subject: str | None = None
    """The issuer and subject of the operator's OIDC token, which those identities accept."""
    organization: str | None = None
    """The control plane's organization that asks. Onboarding records it in the account."""
    is_shared: bool = False
    """Whether the control plane has other organizations, which must not use the account."""
    tags: Mapping[str, str] = field(default_factory=dict)


def refuse_own_credentials(site: Site, setting: str) -> None:
    """Nothing shows which organization may use what the server's own credentials can reach."""
    if site.is_shared:
        raise NotOnboardedError(
            "This control plane has several organizations, so it does not build with its own"
            " credentials.",
            f"Ask its operator to set {setting}, then apply the access template.",
        )


def foreign_external_id(given: str | None, own: str | None) -> InvalidRequestError:
    return InvalidRequestError(
        f"externalId: {given!r} is not the external ID of this organization.",
        f"Leave it out, or use {own}. If the roles have another one, apply the access template.",
    )
