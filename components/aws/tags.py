"""Tags of every resource: the product, the deployment and the customer's own tags."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG, PROVENANCE_TAG


@dataclass(frozen=True, kw_only=True)
class Tags:
    deployment: str
    owner: Mapping[str, str] = field(default_factory=dict)

    def common(self) -> dict[str, str]:
        """The operator's permissions depend on the first tag."""
        return {**self.owner, PROVENANCE_TAG: "true", DEPLOYMENT_TAG: self.deployment}

    def named(self, name: str, more: Mapping[str, str] | None = None) -> dict[str, str]:
        return {**self.common(), **(more or {}), "Name": name}
