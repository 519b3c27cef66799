"""Kubernetes versions, support dates and add-ons of EKS: everything that changes with AWS's
release calendar.

`byoc preflight` asks AWS, whose answer takes precedence. docs/decisions/0044-dated-facts.md
lists the sources and how to update the rows.
"""

import os
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from enum import StrEnum

CHECKED = date(2026, 10, 12)
"""Date on which the rows were compared with AWS's release calendar."""
OTHER_DAY = "BYOC_SUPPORT_DAY"
"""A variable with the date to use instead of today's, so that tests do not age."""
CALENDAR = "https://docs.aws.amazon.com/eks/latest/userguide/kubernetes-versions.html"
ROLLBACK = (
    "EKS can roll an upgrade back by one version within 7 days: see docs/kubernetes-upgrades.md"
)

CLOSED_ZONE_IDS = frozenset({"use1-az3", "usw1-az2", "cac1-az3"})
"""Zones in which EKS does not support cluster subnets.
https://docs.aws.amazon.com/eks/latest/userguide/network-reqs.html"""


class Addon(StrEnum):
    VPC_CNI = "vpc-cni"
    KUBE_PROXY = "kube-proxy"
    COREDNS = "coredns"
    POD_IDENTITY_AGENT = "eks-pod-identity-agent"
    EBS_CSI_DRIVER = "aws-ebs-csi-driver"
    METRICS_SERVER = "metrics-server"
    CERT_MANAGER = "cert-manager"
    EXTERNAL_DNS = "external-dns"


class Support(StrEnum):
    """The support type of a cluster, as AWS names it."""

    STANDARD = "STANDARD"
    """AWS upgrades the control plane when standard support ends."""
    EXTENDED = "EXTENDED"
    """The version is supported for another year, at a higher hourly price."""


@dataclass(frozen=True, kw_only=True)
class Release:
    """A Kubernetes version on EKS."""

    version: str
    offered: date
    standard_ends: date
    """First day on which new clusters need extended support."""
    extended_ends: date
    """First day on which AWS creates no clusters with it, and upgrades existing ones."""
    addons: Mapping[Addon, str] = field(default_factory=dict)
    """Add-on versions that were tested together; empty if this program does not offer the
    Kubernetes version."""


RELEASES = (
    Release(version="1.31", offered=date(2024, 9, 26),
            standard_ends=date(2025, 11, 26), extended_ends=date(2026, 11, 26)),
    Release(version="1.32", offered=date(2025, 1, 23),
            standard_ends=date(2026, 3, 23), extended_ends=date(2027, 3, 23)),
    Release(
        version="1.33", offered=date(2025, 5, 29),
        standard_ends=date(2026, 7, 29), extended_ends=date(2027, 7, 29),
        addons={
            Addon.VPC_CNI: "v1.21.1-eksbuild.1",
            Addon.KUBE_PROXY: "v1.33.5-eksbuild.2",
            Addon.COREDNS: "v1.12.4-eksbuild.1",
            Addon.POD_IDENTITY_AGENT: "v1.3.10-eksbuild.2",
            Addon.EBS_CSI_DRIVER: "v1.54.0-eksbuild.1",
            Addon.METRICS_SERVER: "v0.8.0-eksbuild.5",
            Addon.CERT_MANAGER: "v1.20.2-eksbuild.3",
            Addon.EXTERNAL_DNS: "v0.20.0-eksbuild.3",
        },
    ),
    Release(
        version="1.34", offered=date(2025, 10, 2),
        standard_ends=date(2026, 12, 2), extended_ends=date(2027, 12, 2),
        addons={
            Addon.VPC_CNI: "v1.21.1-eksbuild.1",
            Addon.KUBE_PROXY: "v1.34.1-eksbuild.2",
            Addon.COREDNS: "v1.12.4-eksbuild.1",
            Addon.POD_IDENTITY_AGENT: "v1.3.10-eksbuild.2",
            Addon.EBS_CSI_DRIVER: "v1.54.0-eksbuild.1",
            Addon.METRICS_SERVER: "v0.8.0-eksbuild.5",
            Addon.CERT_MANAGER: "v1.20.2-eksbuild.3",
            Addon.EXTERNAL_DNS: "v0.20.0-eksbuild.3",
        },
    ),
    Release(
        version="1.35", offered=date(2026, 1, 27),
        standard_ends=date(2027, 3, 27), extended_ends=date(2028, 3, 27),
        addons={
            Addon.VPC_CNI: "v1.21.1-eksbuild.5",
            Addon.KUBE_PROXY: "v1.35.2-eksbuild.4",
            Addon.COREDNS: "v1.13.2-eksbuild.4",
            Addon.POD_IDENTITY_AGENT: "v1.3.10-eksbuild.2",
            Addon.EBS_CSI_DRIVER: "v1.57.1-eksbuild.1",
            Addon.METRICS_SERVER: "v0.8.1-eksbuild.4",
            Addon.CERT_MANAGER: "v1.20.2-eksbuild.3",
            Addon.EXTERNAL_DNS: "v0.20.0-eksbuild.3",
        },
    ),
    Release(
        version="1.36", offered=date(2026, 6, 2),
        standard_ends=date(2027, 8, 2), extended_ends=date(2028, 8, 2),
        addons={
            Addon.VPC_CNI: "v1.21.2-eksbuild.2",
            Addon.KUBE_PROXY: "v1.36.0-eksbuild.7",
            Addon.COREDNS: "v1.14.2-eksbuild.4",
            Addon.POD_IDENTITY_AGENT: "v1.3.10-eksbuild.3",
            Addon.EBS_CSI_DRIVER: "v1.62.0-eksbuild.1",
            Addon.METRICS_SERVER: "v0.8.1-eksbuild.11",
            Addon.CERT_MANAGER: "v1.21.3-eksbuild.1",
            Addon.EXTERNAL_DNS: "v0.21.0-eksbuild.8",
        },
    ),
    Release(
        version="1.37", offered=date(2026, 10, 1),
        standard_ends=date(2027, 12, 1), extended_ends=date(2028, 12, 1),
        addons={
            Addon.VPC_CNI: "v1.22.4-eksbuild.14",
            Addon.KUBE_PROXY: "v1.37.0-eksbuild.39",
            Addon.COREDNS: "v1.14.7-eksbuild.35",
            Addon.POD_IDENTITY_AGENT: "v1.3.10-eksbuild.3",
            Addon.EBS_CSI_DRIVER: "v1.62.0-eksbuild.1",
            Addon.METRICS_SERVER: "v0.8.1-eksbuild.11",
            Addon.CERT_MANAGER: "v1.21.3-eksbuild.1",
            Addon.EXTERNAL_DNS: "v0.21.0-eksbuild.8",
        },
    ),
)  # fmt: skip

ADDON_VERSIONS = {release.version: release.addons for release in RELEASES if release.addons}
"""Tested add-on versions for each Kubernetes version that this program offers."""


def tested_addons(version: str) -> Mapping[Addon, str]:
    """Returns the add-on versions for this version or the nearest older one, because AWS may have
    upgraded a cluster beyond the versions in this program."""
    known = [each for each in ADDON_VERSIONS if minor(each) <= minor(version)]
    return ADDON_VERSIONS[max(known or ADDON_VERSIONS, key=minor)]


def minor(version: str) -> int:
    return int(version.split(".")[1])


def is_newer_than_table(version: str) -> bool:
    return minor(version) > minor(RELEASES[-1].version)


def oldest_supported(day: date) -> str:
    """Returns the oldest version that this program offers and that is still supported on `day`."""
    return next(each.version for each in RELEASES if each.addons and day < each.extended_ends)


def today() -> date:
    """Today's date; if the clock is behind the table, the date of the table."""
    if chosen := os.environ.get(OTHER_DAY):
        return date.fromisoformat(chosen)
    return max(datetime.now(UTC).date(), CHECKED)


def release_of(version: str) -> Release | None:
    return next((release for release in RELEASES if release.version == version), None)


def support_of(version: str, day: date) -> Support | None:
    """The support type for creating a cluster with this version; None if that is not possible."""
    release = release_of(version)
    if release is None or day < release.offered or day >= release.extended_ends:
        return None
    return Support.STANDARD if day < release.standard_ends else Support.EXTENDED


def support_to_request(version: str, day: date) -> Support:
    """A version without dates never gets extended support, so nobody pays for it by surprise."""
    if is_newer_than_table(version):
        return Support.STANDARD
    return support_of(version, day) or Support.EXTENDED
