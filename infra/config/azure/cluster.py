"""The AKS cluster: its version, who reaches it, when it is maintained, and its nodes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date
from enum import StrEnum
from ipaddress import IPv4Network
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.azure.identifiers import RegistryId
from clickhouse_byoc.infra.config.azure.node_pools import DEFAULT_POOLS, NodePoolConfig
from clickhouse_byoc.infra.config.cidr import Cidr, is_private
from clickhouse_byoc.infra.config.minor_versions import MinorVersion
from clickhouse_byoc.infra.config.section import Finding, Section, wrong
from clickhouse_byoc.infra.config.warehouses import Day

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

IN_CONTAINER_REGISTRY = re.compile(r"[a-z0-9-]+\.azurecr\.io/")


class KubernetesVersion(MinorVersion):
    V1_35 = "1.35"
    V1_36 = "1.36"
    V1_37 = "1.37"


class Tier(StrEnum):
    FREE = "free"
    STANDARD = "standard"


class DiskType(StrEnum):
    PREMIUM_V2 = "PremiumV2_LRS"
    PREMIUM = "Premium_LRS"


def _public_network(network: IPv4Network) -> IPv4Network:
    if network.prefixlen == 0:
        raise wrong("is the whole internet", "List only the networks that may connect")
    if is_private(network):
        raise wrong(
            "is private, and Azure accepts only public networks here",
            "Use the public address from which that network reaches the internet",
        )
    return network


PublicCidr = Annotated[Cidr, AfterValidator(_public_network)]


class MaintenanceExclusionConfig(Section):
    first_day: date = Field(description="First day, in UTC", examples=["2026-12-15"])
    last_day: date = Field(description="Last day, in UTC", examples=["2027-01-05"])


class MaintenanceWindowConfig(Section):
    weekday: Day = Field(description="Day on which the window opens, in UTC", examples=["Sun"])
    start_hour_utc: int = Field(
        ge=0, le=23, description="Hour at which the window opens", examples=[2]
    )
    hours: int = Field(6, ge=4, le=24, description="Length of the window in hours")


class ClusterConfig(Section):
    version: KubernetesVersion = Field(
        KubernetesVersion.V1_36,
        description="Kubernetes version of the control plane and nodes. If not set, an existing"
        " cluster keeps its version. A newer version is accepted with a warning",
    )
    tier: Tier = Field(Tier.STANDARD, description="Pricing tier of AKS; free has no SLA")
    automatic_upgrades: bool = Field(
        True, description="Let AKS install patch versions of Kubernetes and new node images"
    )
    maintenance_window: MaintenanceWindowConfig | None = Field(
        None, description="When AKS may start these upgrades; at any time if not set"
    )
    maintenance_exclusions: tuple[MaintenanceExclusionConfig, ...] = Field(
        (), description="Days on which the window stays closed"
    )
    api_allowed_cidrs: tuple[PublicCidr, ...] = Field(
        (),
        max_length=180,
        description="Public networks that may reach the API server. If empty, it has only a"
        " private address, for the virtual network and its peers; that choice cannot change after"
        " creation",
    )
    registry: RegistryId | None = Field(
        None, description="Resource ID of a container registry that nodes may pull from"
    )
    disk_type: DiskType = Field(
        DiskType.PREMIUM_V2,
        description="Type of the volumes of pods. Use Premium_LRS where a zone has no Premium SSD"
        " v2. Cannot change after creation",
    )
    node_pools: tuple[NodePoolConfig, ...] = Field(
        DEFAULT_POOLS,
        description="Node pools; at least one system and one workload pool. The first system pool"
        " cannot be removed or renamed",
    )

    @property
    def wanted_version(self) -> str:
        return self.version.value

    @property
    def names_version(self) -> bool:
        return "version" in self.model_fields_set

    @property
    def is_private(self) -> bool:
        return not self.api_allowed_cidrs

    @property
    def autoscaler_for(self) -> str | None:
        """AKS has its own autoscaler."""
        return None


def check_maintenance(config: AzureStackConfig) -> Iterator[Finding]:
    cluster, path = config.cluster, ("cluster", "maintenanceExclusions")
    if cluster.maintenance_window is not None and not cluster.automatic_upgrades:
        yield Finding(
            ("cluster", "maintenanceWindow"),
            "has no effect without automatic upgrades",
            "Remove it, or set cluster.automaticUpgrades: true",
            also=(("cluster", "automaticUpgrades"),),
        )
    if cluster.maintenance_exclusions and cluster.maintenance_window is None:
        yield Finding(
            path,
            "has no effect without a maintenance window",
            "Set cluster.maintenanceWindow",
            also=(("cluster", "maintenanceWindow"),),
        )
    for index, exclusion in enumerate(cluster.maintenance_exclusions):
        if exclusion.last_day < exclusion.first_day:
            yield Finding(
                (*path, index, "lastDay"),
                "is before firstDay",
                f"Use {exclusion.first_day} or later",
                also=((*path, index, "firstDay"),),
            )


def check_registry(config: AzureStackConfig) -> Iterator[Finding]:
    """With an operator, the onboarding gives the nodes their role."""
    if config.cluster.registry or config.access.is_operated:
        return
    for name, reference in config.platform.images.items():
        if IN_CONTAINER_REGISTRY.match(reference):
            yield Finding(
                ("platform", "images", name),
                "is in a registry that the nodes may not pull from",
                "Set cluster.registry to the registry's resource ID",
                also=(("cluster", "registry"), ("access",)),
            )
            return
