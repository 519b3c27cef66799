"""What the visitor may do, so that pages offer nothing that the API would refuse."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from clickhouse_byoc.server.identity.permissions import Permission


@dataclass(frozen=True, kw_only=True)
class Grants:
    """The answer of the API's `permissions`."""

    organization: Sequence[str] = ()
    services: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def include(self, permission: Permission, service_id: str | None = None) -> bool:
        if not permission.is_of_services:
            return permission in self.organization
        return permission in self.services.get(str(service_id), self.services.get("*", ()))
