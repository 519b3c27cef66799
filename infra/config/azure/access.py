"""Access to the customer's subscription."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field
from pydantic.alias_generators import to_camel

from clickhouse_byoc.infra.access.values import Level
from clickhouse_byoc.infra.config.azure.identifiers import (
    DnsZoneId,
    Guid,
    KeyId,
    NetworkId,
    Principal,
    RegistryId,
    ResourceId,
    SubnetId,
    WorkspaceId,
)
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator
from clickhouse_byoc.permissions.azure.names import MAX_CREDENTIALS

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig


Issuer = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"(?!https://(login\.microsoftonline\.com|sts\.windows\.net)\b)https://[^\s*]{4,592}",
            "is not an issuer that Azure can trust",
            "Use the claim iss of the tokens: an https URL, and not one of Entra ID itself",
        )
    ),
]
Subject = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[^\s*]{1,600}",
            "is not a valid subject",
            "Use the claim sub of the tokens exactly; patterns are not allowed",
        )
    ),
]
OF_DEPLOYMENTS = frozenset({"client_ids", "phase", "pipelines", "reader_id", "admins"})
"""All other fields belong to an onboarding stack."""


class TrustConfig(Section):
    issuer: Issuer = Field(
        description="OIDC issuer of the tokens, whose audience must be api://AzureADTokenExchange",
        examples=["https://oidc.operator.example.com"],
    )
    subject: Subject = Field(
        description="Their subject", examples=["system:serviceaccount:byoc:provisioner"]
    )


class ApplyPhase(StrEnum):
    PROVISION = "provision"
    OPERATE = "operate"
    READ = "read"


class ClientIdsConfig(Section):
    provision: Guid = Field(description="Identity that creates the deployment")
    operate: Guid = Field(description="Identity that changes it")
    deprovision: Guid = Field(description="Identity that deletes it")
    read: Guid | None = Field(None, description="Identity that plans and detects drift")


class AccessConfig(Section):
    operators: tuple[TrustConfig, ...] = Field(
        (),
        max_length=MAX_CREDENTIALS,
        description="Tokens that may sign in as the identities of the phases. This key and those"
        " up to peerNetworks belong to an onboarding stack",
    )
    readers: tuple[TrustConfig, ...] = Field(
        (),
        max_length=MAX_CREDENTIALS,
        description="Tokens that may sign in as the read-only identity, to plan and detect drift",
    )
    granted: Level = Field(
        Level.ALL,
        description="Phases in which the operator has access: all; operate, after the deployment is"
        " created; none, which also ends the access of readers and pipelines",
    )
    existing_deployment: bool = Field(
        False,
        description="Whether the deployment was created without an onboarding. It then keeps its"
        " resource group and identities, and this stack only adds pipelines",
    )
    external_id: str | None = Field(
        None,
        min_length=1,
        max_length=256,
        description="Tag of the identities, by which the operator checks whose subscription it is",
    )
    network_write: bool = Field(
        True, description="Allow the operator to create and delete networks in the resource group"
    )
    key_write: bool = Field(True, description="Allow the operator to create a vault and keys")
    data_removal: bool = Field(
        False,
        description="Allow the identity that deletes the deployment to delete storage accounts and"
        " containers, with their data. Otherwise their owner has to delete them",
    )
    subnets: tuple[SubnetId, ...] = Field(
        (), description="Resource IDs of your subnets that the deployment may use"
    )
    keys: tuple[KeyId, ...] = Field(
        (), description="Resource IDs of your keys that may encrypt storage accounts and disks"
    )
    registry: RegistryId | None = Field(
        None, description="Resource ID of your container registry, from which nodes may pull"
    )
    dns_zone: DnsZoneId | None = Field(
        None, description="Resource ID of your DNS zone, whose records the deployment may change"
    )
    workspaces: tuple[WorkspaceId, ...] = Field(
        (),
        description="Resource IDs of the Log Analytics workspaces to which Defender for Containers"
        " or Container Insights links the cluster. The operator cannot update it without them",
    )
    peer_networks: tuple[NetworkId, ...] = Field(
        (), description="Resource IDs of your networks that the deployment may peer with"
    )
    client_ids: ClientIdsConfig | None = Field(
        None,
        description="Client IDs of the identities from the onboarding. If not set, the caller's own"
        " permissions are used",
    )
    phase: ApplyPhase = Field(
        ApplyPhase.PROVISION,
        description="Which of these identities is used; read can only plan",
    )
    pipelines: bool = Field(
        False,
        description="Whether pipelines plan and apply this deployment. Then the credentials of the"
        " environment are used as they are, so that one identity can plan and another one apply",
    )
    reader_id: Guid | None = Field(
        None, description="Object ID of the identity that plans, which may then read the cluster"
    )
    admins: tuple[Principal, ...] = Field(
        (),
        description="Administrators of cluster and keys, as user:, group: or servicePrincipal:"
        " and an object ID. Include all who run `byoc up`; the caller by default. With an operator,"
        " only groups, and only for the cluster",
    )

    @property
    def is_operated(self) -> bool:
        """Whether an onboarding has created the resource group."""
        return self.client_ids is not None or self.pipelines

    @property
    def client_id(self) -> str | None:
        """The identity that applies; None for the caller's credentials as they are."""
        if self.client_ids is None or self.pipelines:
            return None
        return str(getattr(self.client_ids, self.phase.value))


def check_access(config: AzureStackConfig) -> Iterator[Finding]:
    yield from misplaced_keys(config)
    ids = config.access.client_ids
    if config.access.phase is ApplyPhase.READ and ids is not None and ids.read is None:
        yield Finding(
            ("access", "phase"),
            "has no identity",
            "Set access.clientIds.read",
            also=(("access", "clientIds"),),
        )
    if config.is_onboarding:
        yield from check_onboarding(config)
    for index, peering in enumerate(config.peering):
        if config.access.is_operated and peering.both_sides:
            yield Finding(
                ("peering", index, "bothSides"),
                "needs the right to change all peerings of that network, which the operator lacks",
                "Remove it, and create the other side yourself",
                also=(("access", "clientIds"), ("access", "pipelines")),
            )
    for index, admin in enumerate(config.access.admins):
        if config.access.is_operated and not admin.startswith("group:"):
            yield Finding(
                ("access", "admins", index),
                "needs a role, which the operator cannot assign to people",
                "Use a group, or assign the role on the resource group yourself",
                also=(("access", "clientIds"), ("access", "pipelines")),
            )


def misplaced_keys(config: AzureStackConfig) -> Iterator[Finding]:
    here, there = "a deployment", "the stack with kind: onboarding"
    if config.is_onboarding:
        here, there = "an onboarding stack", "the deployment's stack"
    for name, field in AccessConfig.model_fields.items():
        is_set = getattr(config.access, name) != field.default
        if is_set and (name in OF_DEPLOYMENTS) == config.is_onboarding:
            path = ("access", to_camel(name))
            yield Finding(path, f"has no effect in {here}", f"Move it to {there}", (("kind",),))


def check_onboarding(config: AzureStackConfig) -> Iterator[Finding]:
    access = config.access
    if not access.operators and config.pipelines is None:
        yield Finding(
            ("access", "operators"),
            "although this stack onboards an operator",
            "List issuer and subject of the operator's tokens, or set byoc:pipelines",
            also=(("pipelines",),),
        )
    if access.existing_deployment and access.operators:
        yield Finding(
            ("access", "operators"),
            "cannot take over a deployment that was created without an onboarding",
            "Remove them, or existingDeployment",
            also=(("access", "existingDeployment"),),
        )
    for name in ("operators", "readers", "subnets", "keys", "workspaces", "peer_networks"):
        values = [each.lower() if isinstance(each, str) else each for each in getattr(access, name)]
        for index, value in enumerate(values):
            if value in values[:index]:
                yield Finding(("access", to_camel(name), index), "is listed twice", "Remove it")
    for index, subnet in enumerate(access.subnets):
        if ResourceId.parse(subnet).subscription != config.subscription:
            yield Finding(
                ("access", "subnets", index),
                "is in another subscription",
                f"Use a subnet in {config.subscription}: AKS cannot use others",
                also=(("subscription",),),
            )
    if not access.network_write and not access.subnets:
        yield Finding(
            ("access", "networkWrite"),
            "leaves the deployment without a network",
            "List your subnets in access.subnets, or remove this key",
            also=(("access", "subnets"),),
        )
