"""Who makes a request, and what they may do."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from uuid import UUID

from clickhouse_byoc.server.database.tables.organization import ActorKind
from clickhouse_byoc.server.identity.permissions import Permission, Policy, is_granted


@dataclass(frozen=True, kw_only=True)
class Caller:
    kind: ActorKind
    id: UUID
    name: str
    email: str = ""
    policies: Mapping[UUID, tuple[Policy, ...]]
    """Policies by organization. A key has exactly one organization."""
    address: str | None
    user_agent: str | None

    def may(
        self, permission: Permission, organization_id: UUID, service_id: UUID | None = None
    ) -> bool:
        policies = self.policies.get(organization_id, ())
        return is_granted(policies, permission, organization_id, service_id)
