"""Labels of every resource: the product, the deployment and the customer's own labels."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG, PROVENANCE_TAG


@dataclass(frozen=True, kw_only=True)
class Labels:
    deployment: str
    """The name of the deployment, as in the `Scope`."""
    owner: Mapping[str, str] = field(default_factory=dict)
    """Your own labels."""

    def common(self) -> dict[str, str]:
        return {**self.owner, PROVENANCE_TAG: "true", DEPLOYMENT_TAG: self.deployment}
