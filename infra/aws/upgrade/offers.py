"""Asks AWS for what this release cannot know: builds of add-ons, and the newest node image."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from clickhouse_byoc.components.aws.addon_fit import release
from clickhouse_byoc.components.aws.eks_releases import Addon, minor

IMAGE_PARAMETER = (
    "/aws/service/eks/optimized-ami/{}/amazon-linux-2023/x86_64/standard"
    "/recommended/release_version"
)
"""It is public. A release has images for both architectures."""


def find_newest_image(ssm: Any, kubernetes: str) -> str | None:
    """Returns None if AWS refuses or does not answer."""
    from botocore.exceptions import BotoCoreError, ClientError

    try:
        found = ssm.get_parameter(Name=IMAGE_PARAMETER.format(kubernetes))
    except ClientError, BotoCoreError:  # the plan shows the image as unknown
        return None
    return str(found["Parameter"]["Value"])


def find_replacements(
    eks: Any, kubernetes: str, builds: Mapping[Addon, str], installed: Iterable[Addon]
) -> dict[Addon, str]:
    """Returns the default of EKS for each build that it does not offer for this version, and for a
    kube-proxy that would fall behind."""
    replacements = {}
    for addon in installed:
        offered, build = find_builds(eks, addon, kubernetes), builds[addon]
        is_behind = addon is Addon.KUBE_PROXY and release(build)[1] < minor(kubernetes)
        fits = not is_behind and any(each["addonVersion"] == build for each in offered)
        if not fits and (default := default_build(offered)):
            replacements[addon] = default
    return replacements


def find_builds(eks: Any, addon: Addon, kubernetes: str) -> list[Mapping[str, Any]]:
    pages = eks.get_paginator("describe_addon_versions")
    found = pages.paginate(kubernetesVersion=kubernetes, addonName=addon.value)
    return [build for page in found for each in page["addons"] for build in each["addonVersions"]]


def default_build(offered: Sequence[Mapping[str, Any]]) -> str | None:
    """Returns the default, or else the newest; None if nothing is offered."""
    defaults = [
        each
        for each in offered
        if any(fit.get("defaultVersion") for fit in each["compatibilities"])
    ]
    return next((str(each["addonVersion"]) for each in (*defaults, *offered)), None)
