"""Services as JSON, rendered once for each change of their objects."""

from __future__ import annotations

import threading
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from uuid import UUID

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.server.api.answers import services as answers
from clickhouse_byoc.server.api.responses import json_text
from clickhouse_byoc.server.clusters.cluster_state import ClusterState
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.service_document import service_document


@dataclass(frozen=True, eq=False)
class RenderedService:
    spec: Service
    service: Document
    warehouse: Document | None
    answer: answers.Service

    @cached_property
    def id(self) -> UUID:
        return UUID(self.service["metadata"]["uid"])

    @cached_property
    def text(self) -> bytes:
        return json_text(self.answer)

    @cached_property
    def tags(self) -> dict[str, str]:
        return dict(self.spec.tags)


@dataclass(frozen=True, eq=False)
class RenderedCluster:
    """All services of one cluster at one point in time."""

    documents: object
    place: tuple[str, str]
    services: Sequence[RenderedService]

    @cached_property
    def by_id(self) -> dict[UUID, RenderedService]:
        return {each.id: each for each in self.services}

    @cached_property
    def text(self) -> bytes:
        return b",".join(each.text for each in self.services)


class RenderedServices:
    """Objects in a state are never changed in place, so the same object means the same text."""

    def __init__(self) -> None:
        self._clusters: dict[UUID, RenderedCluster] = {}
        self._lock = threading.Lock()

    def of(self, infrastructure: Infrastructure, state: ClusterState) -> RenderedCluster:
        place = (infrastructure.cloud_provider, infrastructure.region_id)
        known = self._clusters.get(infrastructure.id)
        if known is not None and known.documents is state.documents and known.place == place:
            return known
        with self._lock:
            reusable = known if known is not None and known.place == place else None
            found = render_cluster(infrastructure, state, place, reusable)
            self._clusters[infrastructure.id] = found
            return found


def render_cluster(
    infrastructure: Infrastructure,
    state: ClusterState,
    place: tuple[str, str],
    before: RenderedCluster | None,
) -> RenderedCluster:
    known = before.by_id if before else {}

    def reuse_or_render(service: Document) -> RenderedService:
        same = known.get(UUID(service["metadata"]["uid"]))
        unchanged = same is not None and same.service is service
        if (
            same
            and unchanged
            and same.warehouse is state.find_by_name(WAREHOUSE, same.spec.warehouse)
        ):
            return same
        return render_service(infrastructure, state, service)

    services = parse_readable(reuse_or_render, sorted(state.all(SERVICE), key=age))
    return RenderedCluster(state.documents, place, services)


def render_service(
    infrastructure: Infrastructure, state: ClusterState, service: Document
) -> RenderedService:
    spec = service_from(service)
    warehouse = state.find_by_name(WAREHOUSE, spec.warehouse)
    document = service_document(infrastructure, service, warehouse)
    return RenderedService(spec, service, warehouse, document)


def age(service: Document) -> tuple[str, str]:
    return service["metadata"]["creationTimestamp"], service["metadata"]["name"]
