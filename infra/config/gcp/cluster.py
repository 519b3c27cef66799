"""The GKE cluster: its version, when it is maintained, and its nodes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.gcp.node_pools import DEFAULT_POOLS, NodePoolConfig
from clickhouse_byoc.infra.config.node_pools import Architecture
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator
from clickhouse_byoc.infra.config.warehouses import Day

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

MAX_EXCLUSIONS = 20
FIRST_FOR_ARM = (1, 35, 0, 2141000)
"""Earlier versions taint every Arm node, so that the deployment's pods cannot run there."""


class ReleaseChannel(StrEnum):
    RAPID = "rapid"
    REGULAR = "regular"
    STABLE = "stable"
    EXTENDED = "extended"


class ExclusionScope(StrEnum):
    NO_UPGRADES = "noUpgrades"
    NO_MINOR_UPGRADES = "noMinorUpgrades"
    NO_MINOR_OR_NODE_UPGRADES = "noMinorOrNodeUpgrades"


GkeVersion = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"1\.\d{2}(\.\d+(-gke\.\d+)?)?",
            "is not a GKE version",
            'Use a version such as "1.35" or "1.35.1-gke.1396002"',
        )
    ),
]

ExclusionName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z]([a-z0-9-]{0,61}[a-z0-9])?",
            "is not a valid name",
            "Use lower-case letters, digits and hyphens, such as year-end",
        )
    ),
]


class MaintenanceWindowConfig(Section):
    weekdays: tuple[Day, ...] = Field(
        min_length=1, description="Days on which the window opens, in UTC", examples=[["Sun"]]
    )
    start_hour_utc: int = Field(
        ge=0, le=23, description="Hour at which the window opens", examples=[2]
    )
    hours: int = Field(6, ge=4, le=24, description="Length of the window in hours")


class MaintenanceExclusionConfig(Section):
    name: ExclusionName = Field(description="Name of the exclusion", examples=["year-end"])
    first_day: date = Field(description="First day, in UTC", examples=["2026-12-15"])
    last_day: date = Field(description="Last day, in UTC", examples=["2027-01-05"])
    scope: ExclusionScope = Field(
        ExclusionScope.NO_UPGRADES, description="Upgrades that GKE skips on these days"
    )


class ClusterConfig(Section):
    version: GkeVersion | None = Field(
        None,
        description="Lowest Kubernetes version of the control plane; the release channel's default"
        " if not set. GKE upgrades the cluster automatically",
    )
    release_channel: ReleaseChannel = Field(
        ReleaseChannel.REGULAR, description="How early the cluster gets new versions"
    )
    maintenance_window: MaintenanceWindowConfig | None = Field(
        None,
        description="When GKE may upgrade the cluster; at any time if not set. GKE may refuse less"
        " than 12 hours a week",
    )
    maintenance_exclusions: tuple[MaintenanceExclusionConfig, ...] = Field(
        (),
        max_length=MAX_EXCLUSIONS,
        description="Days without upgrades. With another scope than noUpgrades, they must end"
        " before the support of the cluster's version does",
    )
    max_pods_per_node: int = Field(
        32,
        ge=8,
        le=110,
        description="Maximum pods per node; see network.podsCidr. Cannot change after creation",
    )
    api_accepts_kubernetes_tokens: bool = Field(
        False,
        description="Let the API server's public name accept tokens of Kubernetes service accounts,"
        " without a check by IAM. The kubeconfig of an access request needs this",
    )
    deletion_protection: bool = Field(
        True,
        description="Make Pulumi refuse to delete the cluster; the console and gcloud still can. To"
        " delete the deployment, set it to false and run `byoc up --no-policies` before"
        " `byoc destroy`",
    )
    node_pools: tuple[NodePoolConfig, ...] = Field(
        DEFAULT_POOLS, description="Node pools; at least one system and one workload pool"
    )

    @property
    def wanted_version(self) -> str:
        """Returns an empty string to select the release channel's default."""
        return self.version or ""

    @property
    def autoscaler_for(self) -> str | None:
        """GKE has its own autoscaler."""
        return None


def check_arm_version(config: GcpStackConfig) -> Iterator[Finding]:
    cluster = config.cluster
    if all(pool.shape.family.architecture is Architecture.X86 for pool in cluster.node_pools):
        return
    if cluster.version is None:
        too_old = cluster.release_channel is ReleaseChannel.STABLE
        why = "must be set for Arm nodes, because the stable channel's default may be too old"
    else:
        numbers = tuple(map(int, re.findall(r"\d+", cluster.version)))
        too_old = numbers < FIRST_FOR_ARM[: len(numbers)]
        why = "is too old for Arm nodes: GKE would keep the deployment's pods off them"
    if too_old:
        yield Finding(
            ("cluster", "version"),
            why,
            'Use "1.35" or later, or x86 machine types such as n4',
            also=(("cluster", "nodePools"), ("cluster", "releaseChannel")),
        )


def check_maintenance(config: GcpStackConfig) -> Iterator[Finding]:
    path = ("cluster", "maintenanceExclusions")
    names = [each.name for each in config.cluster.maintenance_exclusions]
    for index, exclusion in enumerate(config.cluster.maintenance_exclusions):
        if exclusion.last_day < exclusion.first_day:
            yield Finding(
                (*path, index, "lastDay"),
                "is before firstDay",
                f"Use {exclusion.first_day} or later",
                also=((*path, index, "firstDay"),),
            )
        if exclusion.name in names[:index]:
            yield Finding((*path, index, "name"), "is used twice", "Use a unique name")
