"""EKS add-on versions that a stack overrides."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from clickhouse_byoc.components.aws.addon_fit import chosen_misfits
from clickhouse_byoc.components.aws.eks_releases import ADDON_VERSIONS, Addon
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

ADDON_VERSION = re.compile(r"v\d+\.\d+\.\d+-eksbuild\.\d+")


def check_addons(config: AwsStackConfig) -> Iterator[Finding]:
    """Checks each name and version, then whether all versions work together."""
    known = [addon.value for addon in Addon]
    right: dict[Addon, str] = {}
    for name, version in config.cluster.addon_versions.items():
        path = ("cluster", "addonVersions", name)
        if name not in known:
            near = difflib.get_close_matches(name, known, n=1)
            listed = f"Did you mean {near[0]}?" if near else f"Use one of {', '.join(known)}"
            yield Finding(path, "is a version for an add-on that is not installed", listed)
        elif not ADDON_VERSION.fullmatch(version):
            yield Finding(
                path, "is not a valid add-on version", "Use a version such as v1.12.4-eksbuild.1"
            )
        else:
            right[Addon(name)] = version
    kubernetes = config.cluster.version.value
    if not config.cluster.names_version and any(fit(each, right) for each in ADDON_VERSIONS):
        return  # an existing cluster may run the version that they fit
    for misfit in chosen_misfits(kubernetes, right):
        yield Finding(
            ("cluster", "addonVersions", misfit.addon.value),
            f"does not work with Kubernetes {kubernetes}: {misfit.why}",
            misfit.right,
            also=(("cluster", "version"),),
        )


def fit(kubernetes: str, chosen: dict[Addon, str]) -> bool:
    return not any(chosen_misfits(kubernetes, chosen))
