"""Tags of every resource: the product, the deployment and the customer's own tags."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG, PROVENANCE_TAG

DRIVER_KEYS = re.compile(r"kubernetes\.io|KubernetesCluster$|ebs\.csi\.aws\.com/|CSIVolume")
"""The volume driver does not start with such a key among its extra tags, or sets it itself."""


@dataclass(frozen=True, kw_only=True)
class Tags:
    deployment: str
    """The name of the deployment, as in the `Scope`."""
    owner: Mapping[str, str] = field(default_factory=dict)
    """Your own tags."""

    def common(self) -> dict[str, str]:
        """The operator's permissions depend on the first tag."""
        return {**self.owner, PROVENANCE_TAG: "true", DEPLOYMENT_TAG: self.deployment}

    def named(self, name: str, more: Mapping[str, str] | None = None) -> dict[str, str]:
        return {**self.common(), **(more or {}), "Name": name}


def tags_for_cluster(owner: Mapping[str, object]) -> dict[str, str]:
    """Returns the tags that the cluster can give to volumes and load balancers. It gets them as
    one line of key=value pairs."""
    return {
        key: str(value)
        for key, value in sorted(owner.items())
        if not DRIVER_KEYS.match(key) and "=" not in key and f"{key}{value}".isprintable()
    }
