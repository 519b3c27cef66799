"""Which Kubernetes and add-on versions EKS accepts: by the same table as the product.

BYOC_LOCAL_AWS_DAY (2026-11-15) sets another day than today's: tests do not depend on the calendar,
and an older release of the product meets the EKS of its time.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from datetime import UTC, date, datetime, time

from clickhouse_byoc.components.aws.eks_releases import (
    ADDON_VERSIONS,
    RELEASES,
    Release,
    Support,
    minor,
    release_of,
    support_of,
    tested_addons,
    today,
)
from clickhouse_byoc.local.aws.eks.errors import invalid
from clickhouse_byoc.local.aws.eks.updates import Document

DAY = "BYOC_LOCAL_AWS_DAY"
DEFAULT_VERSION = "1.35"
STATUS = {
    Support.STANDARD: "STANDARD_SUPPORT",
    Support.EXTENDED: "EXTENDED_SUPPORT",
    None: "UNSUPPORTED",
}


def current_day() -> date:
    return date.fromisoformat(os.environ[DAY]) if DAY in os.environ else today()


def checked_version(version: str, day: date | None = None) -> str:
    if support_of(version, day or current_day()) is None:
        raise invalid(f"unsupported Kubernetes version {version}")
    return version


def checked_support(version: str, support: str, day: date | None = None) -> str:
    """AWS documents the refusal and not its words: standard support is not offered for a version
    that has left it.
    https://docs.aws.amazon.com/eks/latest/userguide/disable-extended-support.html
    """
    offered = support_of(version, day or current_day())
    if support == Support.STANDARD and offered is not Support.STANDARD:
        raise invalid(
            f"The support type STANDARD is not available for Kubernetes version {version}, which is"
            " in extended support"
        )
    return support


def next_version(running: str, wanted: str) -> str:
    if minor(checked_version(wanted)) - minor(running) != 1:
        raise invalid(f"Unsupported Kubernetes minor version update from {running} to {wanted}")
    return wanted


def cluster_versions(request: Document, day: date | None = None) -> Iterator[Document]:
    """Yields the newest first. Versions that can no longer be created appear only on request."""
    day = day or current_day()
    wanted = request.get("clusterVersions")
    for release in reversed(RELEASES):
        status = STATUS[support_of(release.version, day)]
        if wanted and release.version not in wanted:
            continue
        if not (wanted or request.get("includeAll")) and status == STATUS[None]:
            continue
        if request.get("versionStatus", status) != status:
            continue
        if request.get("defaultOnly") and release.version != DEFAULT_VERSION:
            continue
        yield version_document(release, status)


def version_document(release: Release, status: str) -> Document:
    return {
        "clusterVersion": release.version,
        "clusterType": "eks",
        "defaultPlatformVersion": "eks.1",
        "defaultVersion": release.version == DEFAULT_VERSION,
        "releaseDate": at_midnight(release.offered),
        "endOfStandardSupportDate": at_midnight(release.standard_ends),
        "endOfExtendedSupportDate": at_midnight(release.extended_ends),
        "status": status.lower().replace("_", "-"),
        "versionStatus": status,
        "kubernetesPatchVersion": f"{release.version}.0",
    }


def at_midnight(day: date) -> datetime:
    return datetime.combine(day, time(), UTC)


def addon_versions(request: Document) -> Iterator[Document]:
    """Yields a subset of the builds that AWS offers."""
    kubernetes, name = request.get("kubernetesVersion"), request.get("addonName")
    if kubernetes and release_of(kubernetes) is None:
        raise invalid(f"unsupported Kubernetes version {kubernetes}")
    sets = {kubernetes: tested_addons(kubernetes)} if kubernetes else ADDON_VERSIONS
    for addon in sorted({addon for each in sets.values() for addon in each}):
        if name not in (None, addon.value):
            continue
        builds: dict[str, list[str]] = {}
        for version, each in sets.items():
            builds.setdefault(each[addon], []).append(version)
        yield {
            "addonName": addon.value,
            "type": "networking",
            "owner": "aws",
            "publisher": "eks",
            "addonVersions": [
                addon_version_document(build, versions) for build, versions in builds.items()
            ],
        }


def addon_version_document(build: str, versions: list[str]) -> Document:
    return {
        "addonVersion": build,
        "architecture": ["amd64", "arm64"],
        "compatibilities": [
            {"clusterVersion": version, "platformVersions": ["*"], "defaultVersion": True}
            for version in versions
        ],
        "requiresConfiguration": False,
    }
