"""Which services a caller sees, for the answers that are about more than one service."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import ColumnElement
from sqlalchemy.orm import InstrumentedAttribute

from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.operations.backups.drills import origin_of
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.server.api.access import OrganizationAccess
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.clusters.cluster_state import ClusterState, uid_of
from clickhouse_byoc.server.identity.permissions import UNNAMED_SERVICE, Permission, named_services


@dataclass(frozen=True, kw_only=True)
class Visibility:
    by_default: bool
    exceptions: frozenset[UUID]
    """The services that differ from the default, including deleted ones."""

    @property
    def is_complete(self) -> bool:
        return self.by_default and not self.exceptions

    def shows(self, service_id: UUID) -> bool:
        return self.by_default != (service_id in self.exceptions)

    def condition(self, column: InstrumentedAttribute[UUID | None]) -> ColumnElement[bool]:
        """Selects the rows that name a visible service."""
        is_listed = column.in_(self.exceptions)
        return column.is_not(None) & (~is_listed if self.by_default else is_listed)

    def names(self, state: ClusterState) -> dict[str, str]:
        """Maps the name of each visible service of a cluster to that of its warehouse."""
        visible = (each for each in state.all(SERVICE) if self.shows(uid_of(each)))
        return {each["metadata"]["name"]: warehouse_name_of(each) for each in visible}


def visibility_of(access: OrganizationAccess) -> Visibility:
    """The copy of a drill is hidden with its original."""
    by_default = access.may(Permission.VIEW_SERVICE, UNNAMED_SERVICE)
    named = named_services(access.caller.policies[access.organization_id])
    exceptions = {each for each in named if access.may(Permission.VIEW_SERVICE, each) != by_default}
    if by_default and exceptions:
        clusters = access.plane.clusters
        for infrastructure in clusters.recent_infrastructures(access.organization_id):
            exceptions.update(drill_copies(clusters.state(infrastructure), exceptions))
    return Visibility(by_default=by_default, exceptions=frozenset(exceptions))


def drill_copies(state: ClusterState, originals: set[UUID]) -> Iterable[UUID]:
    copies = {
        each["metadata"]["name"]
        for each in state.all(WAREHOUSE)
        if (origin := origin_of(each)) and state.primary_id(origin) in originals
    }
    return [uid_of(each) for each in state.all(SERVICE) if warehouse_name_of(each) in copies]


def require_all_services(access: OrganizationAccess) -> None:
    """Guards an answer that may name any service, even a deleted one."""
    if not visibility_of(access).is_complete:
        raise ApiError(Problem.FORBIDDEN, "This needs permission to view all services.")


def without_hidden_names(access: OrganizationAccess, text: str) -> str:
    """Masks hidden services and their warehouses, which a refusal may name as its reason."""
    visibility, clusters = visibility_of(access), access.plane.clusters
    if visibility.is_complete:
        return text
    hidden, shown = set[str](), set[str]()
    for each in clusters.services(access.organization_id):
        names = shown if visibility.shows(uid_of(each.document)) else hidden
        names.update((each.name, each.warehouse_name))
    hidden -= shown
    return re.sub(r"[\w-]+", lambda word: "(hidden)" if word[0] in hidden else word[0], text)
